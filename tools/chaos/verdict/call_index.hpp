#pragma once
// CallIndex summarizes the calls of a run in the order in which they were sent. It also relates
// revisions to the runner's clock: a write is committed after it was sent, so all newer revisions
// are committed after that time too. Pure.

#include <optional>
#include <vector>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// Returns whether the cluster has failed to serve the call. 404, 409 and 410 are regular answers.
bool has_failed(const Call& call);
// Returns whether the answer claims that the call has written or deleted its object.
bool is_acknowledged_write(const Call& call);

class CallIndex {
 public:
  struct Entry {
    Duration asked{0};
    Duration answered{0};
    // The oldest revision that this call or a later one has written; 0 if there is none.
    Revision next_written;
    uint32_t place = 0;  // in Run::calls
    bool failed = false;
    bool wrote = false;
    bool deletes = false;
  };

  explicit CallIndex(const PackedList<Call>& calls);

  const std::vector<Entry>& entries() const { return entries_; }
  // Returns the first entry that was sent after this time.
  std::vector<Entry>::const_iterator sent_after(Duration time) const;
  // Returns a revision that is at least as new as all that existed at this time.
  std::optional<Revision> newest_at(Duration time) const;
  // Returns a time at which the revision did not exist yet.
  Duration time_before(Revision revision) const;

 private:
  std::vector<Entry> entries_;
};

}  // namespace shoal::chaos
