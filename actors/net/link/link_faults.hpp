#pragma once
// Injected faults that hold back the messages of links, as a slow or cut network does to TCP:
// messages arrive late and in order, unless their connection is closed first. All times are those
// of system_clock().

#include <atomic>
#include <map>

#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal::link {

enum class Direction : uint8_t { incoming, outgoing };

struct LinkFault {
  MonoTime began, ends;
  bool incoming = true, outgoing = true;
  Duration delay = {};   // zero: the link is cut
  Duration period = {};  // not zero: it is cut only for the first half of each period

  // Returns when a message that has waited since `arrived` may pass. Pure.
  MonoTime release_time(Direction direction, MonoTime arrived, MonoTime now) const;
};

// Holds at most one fault for each peer. Thread safe.
class LinkFaults {
 public:
  void set(const NodeName& peer, const LinkFault& fault);
  void clear(const NodeName& peer);
  // Returns the number of messages that were held back since the previous call.
  int64_t take_count(const NodeName& peer);

  bool any() const { return any_.load(std::memory_order_relaxed); }
  // Returns whether a new message must wait, and counts it if so.
  bool holds(const NodeName& peer, Direction direction, MonoTime now);
  MonoTime release_time(const NodeName& peer, Direction direction, MonoTime arrived,
                        MonoTime now) const;

 private:
  struct Counted {
    LinkFault fault;
    int64_t held = 0;
  };
  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  std::map<NodeName, Counted> faults_ GUARDED_BY(mutex_);
};

}  // namespace shoal::link
