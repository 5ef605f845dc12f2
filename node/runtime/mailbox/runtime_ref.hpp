#pragma once
// A node's agent reaches the software that runs containers only through the actor "runtime", whose
// messages are in schema/messages/runtime.capnp. It is served by cri/ (containerd), process/
// (programs of the host, with one shim for each pod) or simulated/ (no processes).
//
// Every message can be repeated: if it has already taken effect for the same pod uid, container
// name and attempt, it succeeds. Every reply is answered, so a caller needs no deadline of its own.
// The answer may come from any thread. Killing the actor affects no container and loses no exit.
//
// Errors: not_found (no such pod or container), invalid (the spec cannot be run as requested; the
// message is for the user), unavailable (try again), timeout, internal.

#include "node/runtime/mailbox/runtime.capnp.hpp"
#include "schema/actor/actor_spec.hpp"

namespace shoal::runtime {

using RuntimeRef = Ref<RuntimeMail>;

// All pods share it, but the actor only passes messages on, so no pod can make it wait.
inline constexpr size_t runtime_mailbox_max = 64 << 10;

// A runtime that has been opened. It serves messages once its actor is in a supervision tree.
struct Runtime {
  RuntimeRef ref;
  ActorSpec actor;
  // The capabilities when the runtime was opened. They change only for a runtime with images, and
  // only in name, version, problem and features.
  Capabilities capabilities;
};

// Sends a message. If the mailbox refuses it, this answers its reply with `unavailable`.
template <class Message>
void ask(const RuntimeRef& runtime, Message message) {
  const auto reply = message.reply;
  if (runtime.send(std::move(message)) != Delivery::accepted)
    reply.answer(Status(Code::unavailable, "the container runtime is overloaded or has stopped"));
}

}  // namespace shoal::runtime
