@0xd41f6b8a92c7e035;
# The actor that serves the connection of an external controller's program (node/api/sessions).

using Mail = import "mail.capnp";
using External = import "external.capnp";
$Mail.folder("actors/controllers/runner");
$Mail.namespace("controllers");
$Mail.includes(["actors/controllers/runner/program_link.hpp"]);

struct SessionMail $Mail.mailbox {
  union {
    connectionChanged @0 :Void;
    # The connection has input or room for output, or is closed. It may be lost.
    send @1 :SendToProgram;  # Write a message to the connection.
    setLink @2 :SetLink;  # Sent at each change, and repeated every second.
    end @3 :EndSession;  # If it is lost, the connection is closed without a goodbye.
    delivered @4 :Delivered;  # The actor's own message: the answer to ProgramSent.
    review @5 :SendReview;  # Ask the program, and wait for its answer.
  }
}

struct SendToProgram {
  message @0 :External.ToProgram;  # It is dropped if the session has ended.
  link @1 :Link;  # If it is set, the message is also dropped once this link is closed.
}

struct SendReview {
  review @0 :External.Review;  # The session chooses its id.
  reply @1 :Mail.Reply(External.Reviewed);  # unavailable if the session ends first.
}

struct Delivered {
  status @0 :Mail.Status;  # See ProgramSent.
}

struct SetLink {
  link @0 :Link;  # Receives the messages of the program. Null: the program is a standby.
}

struct EndSession {
  why @0 :External.Goodbye;  # The program gets this as its last message.
}

struct Link $Mail.handle("std::shared_ptr<controllers::ProgramLink>") { id @0 :UInt64; }
# It leads to the shard of a controller.
