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
  // What the verdicts need to know about a call without decoding it.
  struct Entry {
    Duration asked{0};
    Duration answered{0};  // never before `asked`
    // The oldest revision that this call or a later one has written. It never decreases from one
    // entry to the next, except that it is 0 after the last call that has written an object.
    Revision next_written;
    uint32_t index = 0;          // in Run::calls
    bool failed = false;         // has_failed()
    bool wrote = false;          // is_acknowledged_write()
    bool asks_deletion = false;  // it is a delete and no dry run, whatever its answer
  };

  explicit CallIndex(const PackedList<Call>& calls);

  // One entry for each call, by ascending `asked`.
  const std::vector<Entry>& entries() const { return entries_; }
  // Returns the first entry that was sent after this time, or the end of entries().
  std::vector<Entry>::const_iterator sent_after(Duration time) const;
  // Returns an upper bound for the revisions that existed at this time. There is none if no later
  // call has written an object.
  std::optional<Revision> newest_at(Duration time) const;
  // Returns a time at which the revision did not exist yet: when the last call was sent that is
  // known to precede it, or else the start of the run.
  Duration time_before(Revision revision) const;

 private:
  std::vector<Entry> entries_;
};

}  // namespace shoal::chaos
