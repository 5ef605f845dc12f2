@0x8fa8c3a431ee4c13;
# The actors of the API server.

using Mail = import "mail.capnp";
using Call = import "call.capnp";
$Mail.folder("actors/api/server");
$Mail.namespace("api");
$Mail.includes(["actors/net/http/exchange.hpp"]);

struct RequestMail $Mail.mailbox {
  # For the actors that serve the requests which must wait for the cluster.
  union {
    doWrite @0 :DoWrite;  # Plan a write, propose it and answer the client.
    doRead @1 :DoRead;  # Read, or open a watch or a connection, when this replica is fresh enough.
    doUnresolved @2 :DoUnresolved;
    # Check a request again on the newest state, because this replica lacks its kind or the
    # permission.
    awaitCurrent @3 :AwaitCurrent;
    # Wait until this replica has everything that was acknowledged before.
    expireReads @4 :Void;  # Answer the reads whose deadline has passed.
  }
}

struct DoWrite {
  step @0 :Call.WriteStep;  # The write.
  exchange @1 :Exchange;  # The client that waits for the answer.
}

struct DoRead {
  call @0 :Call.Call;  # The request.
  exchange @1 :Exchange;  # The client that waits for the answer.
}

struct DoUnresolved {
  call @0 :Call.Call;  # The request.
  accept @1 :Text;  # Its header Accept.
  known @2 :Text;  # Its header If-None-Match.
  exchange @3 :Exchange;  # The client that waits for the answer.
}

struct AwaitCurrent {
  reply @0 :Mail.Reply(Mail.Done);  # An error if it takes longer than a request may.
}

struct WatchMail $Mail.mailbox {
  # For the actors that serve watches.
  union {
    openWatch @0 :OpenWatch;  # Begin a watch.
    changed @1 :Changed;
    # The local replica has applied changes. The message may be lost or repeated.
  }
}

struct OpenWatch {
  call @0 :Call.Call;  # The request.
  exchange @1 :Exchange;  # The client that gets the events.
}

struct Changed {
  revision @0 :Mail.Revision;  # The revision after the changes.
}

struct Exchange $Mail.handle("std::shared_ptr<http::Exchange>") { id @0 :UInt64; }
# A request on a connection.
