#pragma once
// HistoryWindows turns the recorded history into the ApiHistory that the checkers need. To limit
// memory, it builds one window at a time. The windows of a span overlap, so that a call near the
// end of one window is still completely in it. Pure.

#include <map>
#include <vector>

#include "tools/chaos/verdict/call_index.hpp"

namespace shoal::chaos {

// Both sizes are numbers of changes. Larger windows are slower, because they exceed the CPU's
// caches.
struct WindowSize {
  size_t step = 12'000;   // the core of a window, for which it is responsible; above 0
  size_t margin = 2'000;  // how far a window reaches beyond its core, on each side
};

struct HistoryWindow {
  ApiHistory history;
  // `history` has all states from the revision `from` up to and including `through`.
  Revision from;
  Revision through;
  // The next window checks the calls from this revision on. Empty for the last window.
  std::optional<Revision> next;
};

class HistoryWindows {
 public:
  // Reports changes that are out of order as api_watch_ordered, and deletions that no call explains
  // as api_writes_happen. `run` must outlive this object.
  HistoryWindows(const Run& run, const CallIndex& calls, Violations& violations, WindowSize size);

  // Builds the first or the next window. Returns false after the last one.
  bool advance();
  // Its content is valid from one call of advance() to the next.
  const HistoryWindow& window() const { return window_; }

 private:
  struct ChangeEntry {
    Revision revision;
    size_t index = 0;  // in History::changes
  };

  // The plan for one window.
  struct Bounds {
    // Set for the first window of a span, whose list is then the initial state. The other windows
    // take their initial state from the window before them.
    const HistorySpan* new_span = nullptr;
    size_t first = 0, end = 0;  // the window has the entries [first, end) of changes_
    Revision from, through;     // as in HistoryWindow
    Revision core_from;         // the window checks the calls from this revision on
  };

  struct Deletion {
    Revision revision;         // at which the object was deleted
    Revision deleted_version;  // the last revision at which it was written
    std::string name;
    uint64_t by = 0;         // the ID of the acknowledged call that deleted it; 0 if there is none
    bool explained = false;  // a call that may have taken effect asked for it
  };

  void read_changes(Violations& violations);
  void plan_windows(const HistorySpan& span, WindowSize size);
  void find_deleters(const CallIndex& calls);
  void report_unexplained_deletions(Violations& violations) const;
  void add_change(Change change);

  const Run& run_;
  // By strictly ascending revision. Changes that were recorded out of order are left out.
  std::vector<ChangeEntry> changes_;
  std::map<Uid, Deletion> deletions_;  // of every object that changes_ deletes
  std::vector<Bounds> bounds_;         // of all windows, in order; at least one for each span
  size_t built_ = 0;                   // how many of these windows advance() has built
  HistoryWindow window_;               // the last of them
};

}  // namespace shoal::chaos
