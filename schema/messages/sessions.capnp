@0xe9586cd8726126f3;
# The actors that serve the programs of external controllers.

using Mail = import "mail.capnp";
using External = import "external.capnp";
$Mail.folder("node/api/sessions");
$Mail.namespace("sessions");
$Mail.includes(["node/api/sessions/session.hpp"]);

struct LeadsMail $Mail.mailbox {
  union {
    changed @0 :Void;  # A Controller or the state of a session has changed. It may be lost.
    open @1 :OpenSession;  # A program has connected.
  }
}

struct OpenSession {
  session @0 :Session;  # Its request is authorized, but not answered yet.
}

struct SessionMail $Mail.mailbox {
  union {
    changed @0 :Void;  # The session has input or room for output, or has ended. It may be lost.
    send @1 :SendToProgram;  # Write a message to the connection.
  }
}

struct SendToProgram {
  message @0 :External.ToProgram;  # It is dropped if the session has ended.
}

struct Session $Mail.handle("std::shared_ptr<sessions::Session>") { id @0 :UInt64; }
# A connection, and the state that the two actors share about it.
