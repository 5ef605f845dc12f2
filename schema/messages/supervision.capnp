@0xb5ba526190b93c32;
# Supervisors (actors/runtime/supervision/supervisor.hpp).

using Mail = import "mail.capnp";
$Mail.folder("actors/runtime/supervision");
$Mail.includes(["actors/runtime/supervision/spawner.hpp"]);

struct SupervisorMail $Mail.mailbox {
  union {
    startChild @0 :StartChild;  # Add a child and start it.
    stopChild @1 :StopChild;  # Stop a child and remove it.
    childEvent @2 :ChildEvent $Mail.shared;  # Only the actor system sends this.
  }
}

struct StartChild {
  id @0 :Text;  # The last part of the child's path.
  spec @1 :UInt64;  # The number under which SupervisorRef has registered the child's ActorSpec.
  reply @2 :Mail.Reply(Mail.Done);
  # Answered when the child has started for the first time; alreadyExists if its id is in use.
}

struct StopChild {
  id @0 :Text;  # The last part of the child's path.
  reply @1 :Mail.Reply(Mail.Done);  # Answered when the child has ended; notFound for an unknown id.
}

struct ChildEvent $Mail.cpp("ChildEvent") {
  what @0 :Transition;  # A child has started or ended, or the supervisor itself must end.
  id @1 :Text;  # The child.
  parentGeneration @2 :UInt64;  # An event for an earlier incarnation of the supervisor is ignored.
  run @3 :UInt64;  # The number that the supervisor has given to this start of the child.
  exit @4 :Exit;  # How the child has ended.
}

enum Transition $Mail.cpp("ChildEvent::What") {
  started @0;
  ended @1;
  endYourself @2;
}

enum Exit $Mail.cpp("Exit") {
  normal @0;
  shutdown @1;
  failure @2;
}
