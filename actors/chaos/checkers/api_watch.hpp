#pragma once
// ApiWatch checks the events of one client's watch against the guarantees of Kubernetes, also when
// the client reconnects to other nodes. Pure. It reports these violations:
//
//   api_watch_ordered    the revision of an event does not increase
//   api_watch_reliable   a selected change is missing before an event
//   api_watch_bookmarks  a selected change is missing before a bookmark
//   api_watch_filters    an event has the wrong type for the selector, or the wrong object
//   api_watch_initial    the initial events differ from the state at their closing bookmark
//   api_watch_resumable  a watch is refused as expired although its history still exists

#include <string>
#include <vector>

#include "actors/chaos/checkers/api_history.hpp"
#include "actors/chaos/checkers/violations.hpp"

namespace shoal::chaos {

struct ApiEvent {
  std::string type;  // ADDED, MODIFIED, DELETED or BOOKMARK
  ApiObject object;
  bool initial_end = false;  // the bookmark that ends the initial events
};

class ApiWatch {
 public:
  // Only the namespace and the color of `selection` are used.
  ApiWatch(std::string name, ApiRequest selection)
      : name_(std::move(name)),
        selection_(std::move(selection)),
        prefix_(config_maps_prefix(selection_.namespace_)) {}

  const ApiRequest& selection() const { return selection_; }
  Revision position() const { return position_; }  // the revision at which it resumes
  uint64_t events() const { return events_; }

  void resumes_after_list(Revision revision) {
    position_ = revision;
    initial_ = false;
  }
  // Announces initial events, whose state must include the revision `at_least`.
  void begins_with_state(Revision at_least);
  void saw(const ApiEvent& event, const ApiHistory& history, Violations& violations);
  // Takes an event for which the history is not complete, and checks only its order.
  void skip(const ApiEvent& event, Violations& violations);
  bool awaits_state() const { return initial_; }
  void expired(Revision horizon, Violations& violations) const;
  // Returns whether the watch has received all selected changes.
  bool caught_up(const ApiHistory& history) const;

 private:
  // Returns the event that a watch with this selection gets for a change. An empty type means none.
  ApiEvent event_of(const ApiHistory::Change& change) const;
  // Returns the first selected change in (after, through].
  std::optional<Revision> missed(Revision after, Revision through, const ApiHistory& history) const;
  bool in_order(const ApiEvent& event, Violations& violations) const;
  void initial(const ApiEvent& event, const ApiHistory& history, Violations& violations);
  void wrong(const char* checker, const ApiEvent& event, const std::string& why,
             Violations& violations, const std::string& fact = "") const;

  std::string name_;
  ApiRequest selection_;
  std::string prefix_;
  Revision position_;
  bool initial_ = false;  // initial events are still arriving
  Revision at_least_;
  std::vector<ApiObject> state_;  // the objects of the initial events
  uint64_t events_ = 0;
};

}  // namespace shoal::chaos
