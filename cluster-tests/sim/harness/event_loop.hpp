#pragma once
// EventLoop keeps the simulated time and the scheduled events. Events for the same moment run in
// the order in which they were scheduled. Its trace is a hash of all events, and is equal for equal
// seeds. One thread.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "schema/base/time.hpp"

namespace shoal::sim {

class EventLoop {
 public:
  Duration now() const { return now_; }  // since the start of the run
  void at(Duration when, std::function<void()> event);
  void after(Duration delay, std::function<void()> event) { at(now_ + delay, std::move(event)); }

  std::optional<Duration> next() const;
  void advance(Duration to);  // time never goes back
  size_t run_due();           // also runs events that these add for now

  void trace(uint64_t word);
  uint64_t trace_hash() const { return trace_; }

 private:
  Duration now_{0};
  uint64_t sequence_ = 0;
  uint64_t trace_ = 0xcbf29ce484222325;
  std::map<std::pair<Duration, uint64_t>, std::function<void()>> events_;
};

}  // namespace shoal::sim
