#include "tools/chaos/verdict/history_windows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "schema/base/invariant.hpp"
#include "storage/store/key.hpp"

namespace shoal::chaos {
namespace {

// Returns the ID of the call that has written this version, or 0.
uint64_t writer_of(const ApiObject& object) {
  const auto writer = object.data.find(writer_field);
  if (writer == object.data.end()) return 0;

  const std::string& text = writer->second;
  uint64_t id = 0;
  std::from_chars(text.data(), text.data() + text.size(), id);
  return id;
}

Violation history_went_back(const ApiObject& first, const ApiObject& second) {
  return {.checker = "api_watch_ordered",
          .what = "the watch that records the history went back to an older revision",
          .witness = {{.text = "it received " + print(first)},
                      {.text = "then it received " + print(second)}}};
}

}  // namespace

HistoryWindows::HistoryWindows(const Run& run, const CallIndex& calls, Violations& violations,
                               WindowSize size)
    : run_(run) {
  SHOAL_INVARIANT(size.step > 0, "each window must advance in the history");
  read_changes(violations);
  for (const HistorySpan& span : run.history.spans) plan_windows(span, size);
  find_deleters(calls);
  // Until the history is complete, the call that deleted an object may still be open.
  if (run.history.complete_at) report_unexplained_deletions(violations);
}

void HistoryWindows::read_changes(Violations& violations) {
  const History& history = run_.history;
  std::map<std::string, Revision> current;  // the newest revision of each name
  auto next_span = history.spans.begin();
  for (size_t index = 0; index < history.changes.size(); ++index) {
    const Change change = history.changes[index];
    const ApiObject& object = change.object;
    if (!changes_.empty() && object.revision <= changes_.back().revision) {
      violations.add(history_went_back(history.changes[changes_.back().index].object, object));
      continue;
    }
    changes_.push_back({object.revision, index});

    // The list of a span shows the versions that were written during the gap before it.
    while (next_span != history.spans.end() && next_span->from < object.revision) {
      for (const ApiObject& listed : next_span->state) current[listed.name] = listed.revision;
      ++next_span;
    }

    if (change.deleted)
      deletions_[object.uid] = {.revision = object.revision,
                                .deleted_version = current[object.name],
                                .name = object.name};
    current[object.name] = object.revision;
  }
}

void HistoryWindows::plan_windows(const HistorySpan& span, WindowSize size) {
  const auto first_after = [&](Revision revision) -> size_t {
    const auto entry = std::ranges::upper_bound(changes_, revision, {}, &ChangeEntry::revision);
    return entry - changes_.begin();
  };
  // The span has the entries [begin, end) of changes_.
  const size_t begin = first_after(span.from);
  const size_t end = std::max(begin, first_after(span.through));
  const auto revision_before = [&](size_t index) {
    return index == begin ? span.from : changes_[index - 1].revision;
  };

  // A span without changes needs a window too, for its reads.
  for (size_t core = begin; core == begin || core < end; core += size.step) {
    Bounds bounds;
    if (core == begin) bounds.new_span = &span;
    bounds.first = core - std::min(size.margin, core - begin);
    bounds.end = std::min(end, core + size.step + size.margin);
    bounds.from = revision_before(bounds.first);
    bounds.through = bounds.end == end ? span.through : revision_before(bounds.end);
    bounds.core_from = revision_before(core);
    bounds_.push_back(bounds);
  }
}

// A deletion does not show who caused it. But a precondition names one object, which is deleted
// only once, so the first acknowledged call with that precondition is the cause.
void HistoryWindows::find_deleters(const CallIndex& calls) {
  std::map<Revision, const Uid*> uid_of_version;
  for (const auto& [uid, deletion] : deletions_) uid_of_version[deletion.deleted_version] = &uid;

  const auto deletion_named_by = [&](const ApiRequest& request) {
    const auto version = uid_of_version.find(request.expected);
    const bool by_version = request.expected_uid.empty() && version != uid_of_version.end();
    return deletions_.find(by_version ? *version->second : request.expected_uid);
  };

  for (const CallIndex::Entry& entry : calls.entries()) {
    if (!entry.asks_deletion) continue;
    const Call call = run_.calls[entry.index];
    const ApiRequest& request = call.request;
    const auto found = deletion_named_by(request);
    if (found == deletions_.end()) continue;

    Deletion& deletion = found->second;
    const bool version_matches = !request.expected || request.expected == deletion.deleted_version;
    if (deletion.name != request.name || !version_matches) continue;

    if (entry.wrote && deletion.by == 0) deletion.by = call.id;
    if (entry.wrote || !is_final(call.answer)) deletion.explained = true;
  }
}

void HistoryWindows::report_unexplained_deletions(Violations& violations) const {
  for (const auto& [uid, deletion] : deletions_) {
    if (deletion.explained) continue;

    const std::string what = fmt::format(
        "{} was deleted at revision {}, but no call asked for that without being refused",
        deletion.name, deletion.revision.value);
    const std::string written = fmt::format("revision {}: {} is written, with the uid {}",
                                            deletion.deleted_version.value, deletion.name, uid);
    const std::string deleted =
        fmt::format("revision {}: {} is deleted", deletion.revision.value, deletion.name);
    violations.checked("api_answers");
    violations.add({.checker = "api_writes_happen",
                    .what = what,
                    .witness = {{.text = written}, {.text = deleted}}});
  }
}

bool HistoryWindows::advance() {
  if (built_ == bounds_.size()) return false;
  const bool is_first = built_ == 0;
  const Bounds& bounds = bounds_[built_];
  ++built_;

  const std::string& namespace_ = run_.history.namespace_;
  auto state = bounds.new_span ? bounds.new_span->state
                               : window_.history.list(config_maps_prefix(namespace_), bounds.from);
  std::ranges::sort(state, {}, &ApiObject::revision);

  window_ = {.history = ApiHistory(), .from = bounds.from, .through = bounds.through};
  // The namespace is new, so it was also empty before an empty first list.
  if (is_first && state.empty()) window_.from = Revision{};
  if (built_ < bounds_.size()) window_.next = bounds_[built_].core_from;

  window_.history.changed(store::namespace_key(namespace_), {Revision{}, ApiObject{}});
  for (const ApiObject& object : state)
    window_.history.changed(config_map_key(namespace_, object.name), {object.revision, object});
  for (size_t i = bounds.first; i < bounds.end; ++i)
    add_change(run_.history.changes[changes_[i].index]);
  return true;
}

void HistoryWindows::add_change(Change change) {
  const std::string key = config_map_key(run_.history.namespace_, change.object.name);
  ApiHistory::Version version{change.object.revision};
  if (change.deleted) {
    const Deletion& deletion = deletions_.at(change.object.uid);
    if (deletion.revision == version.revision) version.by = deletion.by;
  } else {
    version.by = writer_of(change.object);
    version.object = std::move(change.object);
  }
  window_.history.changed(key, std::move(version));
}

}  // namespace shoal::chaos
