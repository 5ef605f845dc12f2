#pragma once
// HistoryWindows turns the recorded history into the ApiHistory that the checkers need. To limit
// memory, it builds one window at a time. The windows of a span overlap, so that a call near the
// end of one window is still completely in it. Pure.

#include <map>
#include <vector>

#include "tools/chaos/verdict/call_index.hpp"

namespace shoal::chaos {

// Both are numbers of changes. Larger windows are slower, because they exceed the CPU's caches.
struct WindowSize {
  size_t step = 12'000;
  size_t margin = 2'000;
};

struct HistoryWindow {
  ApiHistory history;
  // All states from `from` to `through` are known.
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
  const HistoryWindow& window() const { return window_; }

 private:
  struct Recorded {
    Revision revision;
    size_t place = 0;  // in History::changes
  };
  struct Bounds {
    const HistorySpan* begins = nullptr;  // the span that begins with this window, if any
    size_t first = 0, end = 0;            // in changes_
    Revision from, through, responsible_from;
  };
  struct Deletion {
    Revision revision;
    Revision before;  // of the deleted version
    std::string name;
    uint64_t by = 0;
    bool explained = false;  // a call that may have taken effect asked for it
  };

  void read_changes(Violations& violations);
  void plan_windows(const HistorySpan& span, WindowSize size);
  void find_deleters(const CallIndex& calls);
  void report_unexplained_deletions(Violations& violations) const;
  void add_change(Change change);

  const Run& run_;
  std::vector<Recorded> changes_;
  std::map<Uid, Deletion> deletions_;
  std::vector<Bounds> bounds_;
  size_t built_ = 0;
  HistoryWindow window_;
};

}  // namespace shoal::chaos
