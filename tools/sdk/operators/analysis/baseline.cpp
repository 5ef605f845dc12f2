#include "tools/sdk/operators/analysis/baseline.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/parse.hpp"

namespace shoal::operators {
namespace {

constexpr size_t shown_value_bytes_max = 80;

Key without_name(const Key& key) {
  return {key.kind, key.namespace_, ""};
}

// Returns the uids of objects whose creation and deletion do not count. No operator with a cache
// can avoid them: their owner was gone already, or they only reflected an older revision.
std::set<std::string> harmless_objects(const Trace& trace, uint64_t end) {
  std::set<std::string> harmless, deleted, from_old_revision;
  for (const auto& change : trace.changes) {
    if (change.revision > end) break;
    if (change.type == Change::Type::added) {
      if (deleted.contains(change.owner_uid)) harmless.insert(change.uid);
      if (change.revision > trace.stale_begin && change.revision <= trace.stale_end)
        from_old_revision.insert(change.uid);
    } else if (change.type == Change::Type::deleted) {
      deleted.insert(change.uid);
      if (from_old_revision.contains(change.uid)) harmless.insert(change.uid);
    }
  }
  return harmless;
}

// The result does not depend on the order of the objects.
Fields combined(const std::vector<const Fields*>& objects) {
  std::map<std::string, std::multiset<std::string>> values;
  for (const Fields* object : objects)
    for (const auto& [path, value] : *object) values[path].insert(value);
  Fields fields;
  for (const auto& [path, all] : values) fields[path] = fmt::format("{}", fmt::join(all, ", "));
  return fields;
}

// Returns the longest beginning of the path, up to a separator, that one of the fields has too.
std::string shared_beginning(std::string path, const Fields& fields) {
  while (!path.empty()) {
    path.pop_back();
    path.resize(path.find_last_of(".[") + 1);
    const auto next = fields.lower_bound(path);
    if (next != fields.end() && next->first.starts_with(path)) break;
  }
  return path;
}

std::string times(size_t count) {
  return count == 1 ? "once" : fmt::format("{} times", count);
}

std::string shown_value(const Key& key, const std::string& path, const std::string& value) {
  if (key.kind == "secrets" && path.starts_with("data.")) return "<secret>";
  if (value.size() <= shown_value_bytes_max) return value;
  return json::repair_utf8(value.substr(0, shown_value_bytes_max)) + "...";
}

}  // namespace

Baseline::Baseline(const std::vector<Trace>& references) {
  std::map<Key, std::set<const Trace*>> appearances;
  for (const auto& trace : references)
    for (const auto& change : trace.changes) appearances[change.key].insert(&trace);
  for (const auto& [key, traces] : appearances) {
    if (traces.size() == references.size())
      stable_.insert(key);
    else
      groups_.insert(without_name(key));
  }
  for (size_t stage = 0; stage < references.front().stages.size(); ++stage) {
    Outcomes& known = stages_.emplace_back(outcomes_at(references.front(), stage));
    for (size_t i = 1; i < references.size(); ++i) {
      Outcomes other = outcomes_at(references[i], stage);
      for (const auto& entry : other) known.try_emplace(entry.first);
      for (auto& [key, outcome] : known) mask_differences(outcome, other[key]);
    }
  }
}

Key Baseline::group_of(const Key& key) const {
  return !stable_.contains(key) && groups_.contains(without_name(key)) ? without_name(key) : key;
}

Baseline::Outcomes Baseline::outcomes_at(const Trace& trace, size_t stage) const {
  Outcomes outcomes;
  std::map<Key, const Fields*> existing;
  const auto harmless = harmless_objects(trace, trace.end_of(stage));
  for (const auto& change : trace.changes) {
    if (change.revision > trace.end_of(stage)) break;
    if (change.fields->empty()) continue;  // the scenario ignores its kind
    Outcome& outcome = outcomes[group_of(change.key)];
    existing[change.key] = change.type == Change::Type::deleted ? nullptr : change.fields.get();
    if (harmless.contains(change.uid)) continue;
    *outcome.creates += change.type == Change::Type::added;
    *outcome.deletes += change.type == Change::Type::deleted;
  }
  std::map<Key, std::vector<const Fields*>> members;
  for (const auto& [key, fields] : existing)
    if (fields) members[group_of(key)].push_back(fields);
  for (auto& [key, outcome] : outcomes) {
    outcome.existing = members[key].size();
    outcome.fields = combined(members[key]);
    for (size_t i = 0; i <= stage; ++i) outcome.written |= trace.stages[i].objects.contains(key);
    for (const auto& write : trace.writes) {
      if (write.step > trace.stages[stage].step) break;
      if (group_of(write.key) != key && write.key != without_name(key)) continue;
      outcome.written = true;
      outcome.operator_creates |= write.creates;
      outcome.operator_deletes |= write.verb == "delete" || write.subresource == "eviction";
    }
  }
  return outcomes;
}

void Baseline::mask_differences(Outcome& known, const Outcome& other) {
  if (known.existing != other.existing) known.existing.reset();
  if (known.creates != other.creates) known.creates.reset();
  if (known.deletes != other.deletes) known.deletes.reset();
  known.written |= other.written;
  known.operator_creates |= other.operator_creates;
  known.operator_deletes |= other.operator_deletes;
  for (const auto& [path, value] : other.fields) {
    const auto found = known.fields.find(path);
    if (found == known.fields.end())
      known.open_paths.insert(shared_beginning(path, known.fields));
    else if (found->second != value)
      known.masked_values.insert(path);
  }
  std::erase_if(known.fields, [&](const auto& field) {
    if (other.fields.contains(field.first)) return false;
    known.open_paths.insert(shared_beginning(field.first, other.fields));
    return true;
  });
}

void Baseline::compare_counts(const Key& key, const Outcome& wanted, const Outcome& found,
                              bool may_skip, std::vector<Difference>& into) {
  const auto compare = [&](std::string_view verb, std::optional<size_t> usual, size_t count) {
    if (!usual || count == *usual || (may_skip && count < *usual)) return;
    into.push_back({key.title(), fmt::format("{}s", verb),
                    fmt::format("was {}d {}, not {}", verb, times(count), times(*usual)),
                    verb == "delete" && count > *usual});
  };
  if (wanted.operator_deletes || found.operator_deletes)
    compare("delete", wanted.deletes, *found.deletes);
  if (wanted.operator_creates || found.operator_creates)
    compare("create", wanted.creates, *found.creates);
}

void Baseline::compare_fields(const Key& key, const Outcome& wanted, const Outcome& found,
                              std::vector<Difference>& into) {
  for (const auto& [path, value] : wanted.fields) {
    const auto actual = found.fields.find(path);
    const bool masked = wanted.masked_values.contains(path);
    if (actual == found.fields.end())
      into.push_back({key.title(), path, fmt::format("{} is not set", path)});
    else if (!masked && actual->second != value)
      into.push_back({key.title(), path,
                      fmt::format("{} is {}, not {}", path, shown_value(key, path, actual->second),
                                  shown_value(key, path, value))});
  }
  for (const auto& field : found.fields) {
    const std::string& path = field.first;
    const auto covers = [&](const std::string& beginning) { return path.starts_with(beginning); };
    if (wanted.fields.contains(path) || std::ranges::any_of(wanted.open_paths, covers)) continue;
    into.push_back({key.title(), path,
                    fmt::format("{} is {}, but should not be set", path,
                                shown_value(key, path, field.second))});
  }
}

std::vector<Difference> Baseline::compare(const Trace& run, bool may_skip) const {
  const Outcomes& known = stages_[run.stages.size() - 1];
  Outcomes outcomes = outcomes_at(run, run.stages.size() - 1);
  for (const auto& entry : known) outcomes.try_emplace(entry.first);
  std::vector<Difference> counts, states;
  const Outcome unknown;
  for (const auto& [key, found] : outcomes) {
    const Outcome& wanted = known.contains(key) ? known.at(key) : unknown;
    if (!wanted.written && !found.written) continue;
    compare_counts(key, wanted, found, may_skip, counts);
    // For example the claim of a pod that a StatefulSet never needed.
    const bool skipped = may_skip && !wanted.operator_creates && found.creates < wanted.creates &&
                         found.existing < wanted.existing;
    if (!wanted.existing || skipped) continue;
    if (wanted.existing == found.existing) {
      compare_fields(key, wanted, found, states);
      continue;
    }
    const std::string text =
        key.name.empty() ? fmt::format("there are {}, not {}", *found.existing, *wanted.existing)
        : *found.existing > 0 ? "exists, but should not"
                              : "does not exist";
    states.push_back({key.title(), "exists", text});
  }
  counts.insert(counts.end(), states.begin(), states.end());
  return counts;
}

Confirmation confirm(const RunEnd& first, const std::vector<RunEnd>& repetitions,
                     const RunEnd& without_fault) {
  const auto shows = [](const RunEnd& run, const Difference& one) {
    return std::ranges::count(run.differences, one.id(), &Difference::id) > 0;
  };
  auto kept = first.differences;
  for (const RunEnd& run : repetitions)
    std::erase_if(kept, [&](const Difference& one) { return !run.injected || !shows(run, one); });
  if (kept.empty()) return {{}, "did not repeat"};
  if (without_fault.step < first.step) return {{}, "a run without the fault differs earlier"};
  std::erase_if(kept, [&](const Difference& one) { return shows(without_fault, one); });
  if (kept.empty()) return {{}, "also appears without the fault"};
  return {std::move(kept), ""};
}

}  // namespace shoal::operators
