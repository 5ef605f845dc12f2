#pragma once
// Retention: how long the cluster keeps the history of changes and its Events, and what the leader
// proposes to remove. Every replica remembers which revision it had reached when, by its own
// monotonic clock: no age is a difference between the wall clocks of two machines. Pure.

#include <deque>
#include <vector>

#include "schema/base/time.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/snapshot.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::cluster {

struct Retention {
  Duration history = std::chrono::minutes(5);  // how far back watches and paged lists can begin
  size_t history_bytes_max = 256u << 20;       // keys and bodies, whatever their age
  Duration events = std::chrono::hours(1);     // since an Event was last written
};

// Tells which changes are older than `age`. It remembers a bounded number of moments: a change
// counts as old up to a sixteenth of `age` too late, and never too early.
class RevisionAge {
 public:
  static constexpr int age_samples_max = 16;
  explicit RevisionAge(Duration age) : age_(age) {}
  // This replica has applied everything up to `revision`.
  void note(MonoTime now, Revision revision);
  // Changes at and below are older than `age`; 0: none is known to be.
  Revision old(MonoTime now) const;

 private:
  struct Sample {
    MonoTime at;
    Revision revision;
  };
  Duration age_;
  std::deque<Sample> samples_;  // ascending; at most one is older than `age`
};

struct Aged {
  Revision history;  // changes at and below are older than Retention::history
  Revision events;   // the same for Retention::events
};

// The records that bring this state back within its bounds; none: it is within them. An expiry
// removes a bounded number of Events, so the caller asks again once these are applied.
std::vector<log::Record> decide_removal(const store::Snapshot& state,
                                        const store::WatchWindow& window, const Aged& aged,
                                        size_t history_bytes_max);

}  // namespace shoal::cluster
