@0xe9586cd8726126f3;
# The actors that serve the programs of external controllers.

using Mail = import "mail.capnp";
using Api = import "apiserver.capnp";
using Call = import "call.capnp";
using External = import "external.capnp";
using Peers = import "peers.capnp";
$Mail.folder("node/api/sessions");
$Mail.namespace("sessions");
$Mail.includes(["node/api/sessions/rules/access.hpp"]);

struct LeadsMail $Mail.mailbox {
  union {
    changed @0 :Void;  # A Controller has changed. It may be lost.
    open @1 :OpenSession;  # A program has connected.
    report @2 :SessionReport;  # Sent at each change, and repeated with each ping.
    ask @3 :Peers.AskController;  # From the ReviewsActor of any node.
  }
}

struct ReviewsMail $Mail.mailbox {
  start @0 :StartReview;  # The API needs an answer of a controller's program.
}

struct StartReview {
  url @0 :Text $Mail.secret;  # Names the Controller and the task.
  body @1 :Text $Mail.secret;  # A ConversionReview or an AdmissionReview.
  reply @2 :Mail.Reply(ReviewResponse);  # The error names the controller.
}

struct ReviewResponse {
  body @0 :Text $Mail.secret;  # As a webhook would send it.
}

struct OpenSession {
  controller @0 :Text;  # The name of the Controller.
  id @1 :UInt64;  # Identifies the session on this node.
  access @2 :Access;  # The credentials of the program.
  address @3 :Text;  # The address of the program, for the audit log.
  exchange @4 :Api.Exchange;  # Its request is authorized, but not answered yet.
}

struct Access $Mail.cpp("sessions::Access") {
  caller @0 :Call.Caller;  # The authenticated user.
  token @1 :Text $Mail.secret;  # Empty unless this cluster has signed it.
  until @2 :Mail.WallTime;  # The session ends at this time.
}

struct SessionReport {
  controller @0 :Text;  # The name of the Controller.
  id @1 :UInt64;  # The id of the session.
  state @2 :SessionState;  # Its current state.
}

struct SessionState {
  replica @0 :Text;  # Empty until the program has sent its name.
  hello @1 :External.Hello $Mail.shared;  # Not set until the program was welcomed.
  silent @2 :Bool;  # The program has not answered for some seconds.
  end @3 :External.Goodbye $Mail.optional;  # The first reason to end the session.
  token @4 :Text $Mail.secret;  # The last one that the program has sent as a renewal; unchecked.
}
