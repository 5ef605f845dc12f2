#pragma once
// Decides how long the cluster keeps the history of changes and its Events, and which of them the
// leader removes. Each replica records when it reached a revision by its own monotonic clock, so
// ages never depend on the wall clocks of two machines. Pure.

#include <deque>
#include <vector>

#include "schema/base/time.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/snapshot.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::cluster {

struct Retention {
  Duration history = std::chrono::minutes(5);  // how far back watches and paged lists can begin
  size_t history_bytes_max = 256u << 20;       // limit of keys and bodies, regardless of age
  Duration events = std::chrono::hours(1);     // since an Event was last written
};

// RevisionAge finds the changes that are older than `age`. It keeps a bounded number of samples, so
// it may report a change late by up to a sixteenth of `age`, but never early.
class RevisionAge {
 public:
  static constexpr int age_samples_max = 16;
  explicit RevisionAge(Duration age) : age_(age) {}
  // Records that this replica has applied everything up to `revision`.
  void note(MonoTime now, Revision revision);
  // Returns the newest revision that is known to be older than `age`, or 0.
  Revision old(MonoTime now) const;

 private:
  struct Sample {
    MonoTime at;
    Revision revision;
  };
  Duration age_;
  std::deque<Sample> samples_;  // ascending; at most one is older than `age`
};

struct RetentionCutoffs {
  Revision history;  // changes up to this revision are older than Retention::history
  Revision events;   // the same for Retention::events
};

// Returns the records that bring the state back within its limits, if any. One expiry removes a
// limited number of Events, so the caller must ask again after these records are applied.
std::vector<log::Record> decide_removal(const store::Snapshot& state,
                                        const store::WatchWindow& window,
                                        const RetentionCutoffs& cutoffs, size_t history_bytes_max);

}  // namespace shoal::cluster
