@0xc273c90e48f3e33b;
# The protocol between shoald and the shim of a pod (node/runtime/shim/protocol/protocol.hpp).
#
# Shims keep running when shoald is upgraded, so the two may have different versions. A reader
# ignores the fields that it does not know, and takes missing ones as zero. If a shim must not
# ignore a new field of a spec, for example a security setting, raise `spec_version`.

using Mail = import "mail.capnp";
using Spec = import "runtime_spec.capnp";
using State = import "runtime_state.capnp";
$Mail.folder("node/runtime/shim/protocol");
$Mail.namespace("shim");

struct Envelope {
  # The part of a Request and of a Response that every version can read.
  id @0 :UInt32;  # The id of the Request or Response.
}

# ---- From shoald to the shim. Every call can be repeated.

struct Request {
  id @0 :UInt32;  # The client chooses it. Never 0.
  call @1 :Call;  # The shim carries out this call.
}

struct Call {
  union {
    list @0 :Void;  # Answered with `sandbox`.
    createSandbox @1 :CreateSandbox;  # Answered with `address`.
    start @2 :Start;  # Answered when the program of the container runs.
    stop @3 :Stop;  # Answered when the signal was sent.
    remove @4 :Remove;  # Answered when the container has ended and its records are deleted.
    execute @5 :Execute;  # Answered with `executed`.
    end @6 :Void;  # Kill all containers. The shim answers when they have ended, and exits.
  }
}

struct CreateSandbox {
  specVersion @0 :UInt32;  # A shim with a lower version refuses the call.
  spec @1 :Spec.SandboxSpec;  # The namespaces, address and cgroup of the pod.
}

struct Start {
  specVersion @0 :UInt32;  # A shim with a lower version refuses the call.
  spec @1 :Spec.ContainerSpec;  # One attempt of a container.
}

struct Stop {
  name @0 :Text;  # The name of the container.
  attempt @1 :UInt32;  # Its restart count.
  grace @2 :Mail.Duration;  # The time from its stop signal until it is killed.
}

struct Remove {
  name @0 :Text;  # The name of the container. If it runs, it is killed.
  attempt @1 :UInt32;  # Its restart count.
}

struct Execute {
  name @0 :Text;  # The name of a running container.
  attempt @1 :UInt32;  # Its restart count.
  command @2 :List(Text) $Mail.secret;  # The program and its arguments.
  timeout @3 :Mail.Duration;  # The command is killed after this time.
}

# ---- From the shim to shoald

struct Response {
  id @0 :UInt32;  # The id of the request, or 0 for an event.
  code @1 :AnswerCode;  # Whether the call has succeeded.
  message @2 :Text $Mail.max(8192) $Mail.secret;  # Why it has failed.
  content @3 :Content;  # The result of the call, or the event.
}

enum AnswerCode {
  ok @0;
  notFound @1;  # The sandbox or the container does not exist.
  invalid @2;  # The spec cannot be run. The message is for the user.
  internal @3;
  unsupported @4;  # The shim cannot read the request, or its version is too low for it.
}

struct Content {
  union {
    nothing @0 :Void;  # The call has no result.
    address @1 :Text $Mail.max(64);  # The address of the pod.
    sandbox @2 :State.SandboxStatus;  # The pod and its containers.
    executed @3 :State.ExecResult;  # How a command has ended.
    exited @4 :State.ContainerStatus;  # An event for all clients: this container has ended.
  }
}
