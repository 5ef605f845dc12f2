#pragma once
// The trace of the current thread: the request for which the running code works. While an actor
// handles a message, that message's trace is current, and all messages that the actor sends inherit
// it. Other threads, such as those of the HTTP server, create a TraceScope before they send
// messages.

#include <cstdint>

#include "schema/base/ids.hpp"

namespace shoal {

struct TraceContext {
  TraceId trace;
  // The id of the message being handled; it becomes the `cause` of messages that are sent.
  uint64_t message = 0;
};

TraceContext current_trace();

class TraceScope {
 public:
  explicit TraceScope(TraceContext context);
  ~TraceScope();
  TraceScope(const TraceScope&) = delete;
  TraceScope& operator=(const TraceScope&) = delete;

 private:
  TraceContext before_;
};

}  // namespace shoal
