#include "actors/chaos/checkers/api_watch.hpp"

namespace shoal::chaos {

namespace {

std::string event_text(const ApiEvent& event) {
  return event.type + " " + print(event.object);
}

}  // namespace

void ApiWatch::begins_with_state(Revision at_least) {
  initial_ = true;
  at_least_ = at_least;
  state_.clear();
}

void ApiWatch::wrong(const char* checker, const ApiEvent& event, const std::string& why,
                     Violations& violations, const std::string& fact) const {
  const std::string watch = name_ + " (" + print(selection_) + ")";
  Violation violation{checker, watch + ": " + event_text(event) + " " + why};
  violation.witness.push_back(
      {std::nullopt, watch + " is at revision " + std::to_string(position_.value)});
  if (!fact.empty()) violation.witness.push_back({std::nullopt, "the history has " + fact});
  violation.witness.push_back({std::nullopt, "the watch receives " + event_text(event)});
  violations.add(std::move(violation));
}

ApiEvent ApiWatch::event_of(const ApiHistory::Change& change) const {
  if (!change.key.starts_with(prefix_)) return {};
  const auto& versions = change.versions;
  const auto& now = versions[change.place];
  static const std::optional<ApiObject> none;
  const auto& before = change.place ? versions[change.place - 1].object : none;
  const bool was = before && selects(selection_, *before);
  if (now.object && selects(selection_, *now.object))
    return {was ? "MODIFIED" : "ADDED", *now.object};
  if (!was) return {};
  ApiEvent deleted{"DELETED", *before};
  deleted.object.revision = now.revision;
  return deleted;
}

std::optional<Revision> ApiWatch::missed(Revision after, Revision through,
                                         const ApiHistory& history) const {
  if (through <= after) return std::nullopt;
  const auto& changes = history.changes();
  for (auto it = changes.upper_bound(after); it != changes.end() && it->first <= through; ++it)
    if (!event_of(it->second).type.empty()) return it->first;
  return std::nullopt;
}

bool ApiWatch::caught_up(const ApiHistory& history) const {
  return !initial_ && (history.changes().empty() ||
                       !missed(position_, history.changes().rbegin()->first, history));
}

void ApiWatch::expired(Revision horizon, Violations& violations) const {
  if (!initial_ && position_ >= horizon)
    wrong("api_watch_resumable", {"ERROR", {}}, "arrives although the revision was not compacted",
          violations);
}

void ApiWatch::initial(const ApiEvent& event, const ApiHistory& history, Violations& violations) {
  if (event.type == "ADDED") return state_.push_back(event.object);
  const auto revision = event.object.revision;
  std::vector<ApiObject> expected;
  for (auto& object : history.list(prefix_, revision))
    if (selects(selection_, object)) expected.push_back(std::move(object));
  if (!event.initial_end)
    wrong("api_watch_initial", event, "arrives before the end of the initial events", violations);
  else if (revision < at_least_)
    wrong("api_watch_initial", event,
          "ends a state older than revision " + std::to_string(at_least_.value), violations);
  else if (state_ != expected)
    wrong("api_watch_initial", event,
          "ends initial events that differ from the state at its revision", violations);
  initial_ = false;
  position_ = revision;
}

bool ApiWatch::in_order(const ApiEvent& event, Violations& violations) const {
  const auto revision = event.object.revision;
  if (revision > position_ || (revision == position_ && event.type == "BOOKMARK")) return true;
  wrong("api_watch_ordered", event, "arrives late or twice", violations);
  return false;
}

void ApiWatch::skip(const ApiEvent& event, Violations& violations) {
  if (initial_ && event.type == "ADDED") return state_.push_back(event.object);
  if (initial_ || in_order(event, violations)) resumes_after_list(event.object.revision);
}

void ApiWatch::saw(const ApiEvent& event, const ApiHistory& history, Violations& violations) {
  violations.checked("api_watch");
  if (initial_) return initial(event, history, violations);
  if (!in_order(event, violations)) return;
  const auto revision = event.object.revision;
  const bool bookmark = event.type == "BOOKMARK";
  const Revision before = bookmark ? revision : revision.previous();
  if (const auto gap = missed(position_, before, history)) {
    const auto lost = event_text(event_of(history.changes().at(*gap)));
    wrong(bookmark ? "api_watch_bookmarks" : "api_watch_reliable", event, "arrives without " + lost,
          violations, lost);
  }
  if (!bookmark) {
    ++events_;
    const auto found = history.changes().find(revision);
    const auto expected = found == history.changes().end() ? ApiEvent{} : event_of(found->second);
    if (expected.type != event.type || !(expected.object == event.object))
      wrong("api_watch_filters", event, "is not what happened at its revision", violations,
            expected.type.empty() ? "no such change" : event_text(expected));
  }
  position_ = revision;
}

}  // namespace shoal::chaos
