#pragma once
// Calls a controller of the public interface in the terms of the protocol
// (schema/messages/external.capnp). A program gets these messages over its session; shoald makes
// them from a View for its built-in controllers. Pure, if the controller is. Thread safe.

#include <exception>
#include <functional>

#include "actors/controllers/external/external.capnp.hpp"
#include "actors/controllers/sdk/untyped_context.hpp"

namespace shoal::sdk {

external::Description describe(const Controller& controller);

// Answers a read from the snapshot of the reconcile. It may block.
using Reader = std::function<external::Objects(const external::Read&)>;

// Runs one reconcile. If the controller throws, the outcome is an error.
external::Decision decide(const Controller& controller, const external::Reconcile& reconcile,
                          const Reader& read);

// Returns the message of the exception that is being handled. It is never empty.
std::string current_failure();

}  // namespace shoal::sdk
