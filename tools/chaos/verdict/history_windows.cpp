#include "tools/chaos/verdict/history_windows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "storage/store/key.hpp"

namespace shoal::chaos {
namespace {

uint64_t writer_of(const ApiObject& object) {
  uint64_t id = 0;
  if (const auto found = object.data.find(writer_field); found != object.data.end())
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), id);
  return id;
}

}  // namespace

HistoryWindows::HistoryWindows(const Run& run, const CallIndex& calls, Violations& violations,
                               WindowSize size)
    : run_(run) {
  read_changes(violations);
  for (const HistorySpan& span : run.history.spans) plan_windows(span, size);
  find_deleters(calls);
  // Until the history is complete, the call that deleted an object may still be open.
  if (run.history.complete_at) report_unexplained_deletions(violations);
}

void HistoryWindows::read_changes(Violations& violations) {
  const History& history = run_.history;
  std::map<std::string, Revision> current;
  auto span = history.spans.begin();
  for (size_t place = 0; place < history.changes.size(); ++place) {
    const auto [deleted, object] = history.changes[place];
    if (!changes_.empty() && object.revision <= changes_.back().revision) {
      const Change before = history.changes[changes_.back().place];
      violations.add({"api_watch_ordered",
                      "the watch that records the history went back to an older revision",
                      std::nullopt,
                      {{std::nullopt, "it received " + print(before.object)},
                       {std::nullopt, "then it received " + print(object)}}});
      continue;
    }
    changes_.push_back({object.revision, place});
    for (; span != history.spans.end() && span->from < object.revision; ++span)
      for (const ApiObject& listed : span->state) current[listed.name] = listed.revision;
    if (deleted) deletions_[object.uid] = {object.revision, current[object.name], object.name};
    current[object.name] = object.revision;
  }
}

void HistoryWindows::plan_windows(const HistorySpan& span, WindowSize size) {
  const auto first_after = [&](Revision revision) -> size_t {
    return std::ranges::upper_bound(changes_, revision, {}, &Recorded::revision) - changes_.begin();
  };
  const size_t begin = first_after(span.from), end = std::max(begin, first_after(span.through));
  const auto revision_before = [&](size_t index) {
    return index == begin ? span.from : changes_[index - 1].revision;
  };
  for (size_t core = begin; core == begin || core < end; core += size.step) {
    Bounds bounds;
    if (core == begin) bounds.begins = &span;
    bounds.first = core - std::min(size.margin, core - begin);
    bounds.end = std::min(end, core + size.step + size.margin);
    bounds.from = revision_before(bounds.first);
    bounds.through = bounds.end == end ? span.through : revision_before(bounds.end);
    bounds.responsible_from = revision_before(core);
    bounds_.push_back(bounds);
  }
}

// A deletion does not show who caused it. But a precondition names one object, which is deleted
// only once, so the first acknowledged call with that precondition is the cause.
void HistoryWindows::find_deleters(const CallIndex& calls) {
  std::map<Revision, const Uid*> uids;
  for (const auto& [uid, deletion] : deletions_) uids[deletion.before] = &uid;
  for (const auto& entry : calls.entries()) {
    if (!entry.deletes) continue;
    const Call call = run_.calls[entry.place];
    const ApiRequest& request = call.request;
    const auto by_revision = uids.find(request.expected);
    const bool has_uid = !request.expected_uid.empty() || by_revision == uids.end();
    const auto found = deletions_.find(has_uid ? request.expected_uid : *by_revision->second);
    if (found == deletions_.end()) continue;
    Deletion& deletion = found->second;
    if (deletion.name != request.name || (request.expected && request.expected != deletion.before))
      continue;
    if (entry.wrote && !deletion.by) deletion.by = call.id;
    deletion.explained |= entry.wrote || !is_final(call.answer);
  }
}

void HistoryWindows::report_unexplained_deletions(Violations& violations) const {
  for (const auto& [uid, deletion] : deletions_) {
    if (deletion.explained) continue;
    violations.checked("api_answers");
    violations.add(
        {"api_writes_happen",
         fmt::format("{} was deleted at revision {}, but no call asked for that without being "
                     "refused",
                     deletion.name, deletion.revision.value),
         std::nullopt,
         {{std::nullopt, fmt::format("revision {}: {} is written, with the uid {}",
                                     deletion.before.value, deletion.name, uid)},
          {std::nullopt,
           fmt::format("revision {}: {} is deleted", deletion.revision.value, deletion.name)}}});
  }
}

bool HistoryWindows::advance() {
  if (built_ == bounds_.size()) return false;
  const Bounds& bounds = bounds_[built_++];
  const std::string& namespace_ = run_.history.namespace_;
  auto state = bounds.begins ? bounds.begins->state
                             : window_.history.list(config_maps_prefix(namespace_), bounds.from);
  std::ranges::sort(state, {}, &ApiObject::revision);
  // The namespace is new, so it was also empty before an empty first list.
  window_ = {ApiHistory(), built_ == 1 && state.empty() ? Revision{} : bounds.from, bounds.through};
  if (built_ < bounds_.size()) window_.next = bounds_[built_].responsible_from;
  window_.history.changed(store::namespace_key(namespace_), {Revision{}, ApiObject{}});
  for (const ApiObject& object : state)
    window_.history.changed(config_map_key(namespace_, object.name), {object.revision, object});
  for (size_t i = bounds.first; i < bounds.end; ++i)
    add_change(run_.history.changes[changes_[i].place]);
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
