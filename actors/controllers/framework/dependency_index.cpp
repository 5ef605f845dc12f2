#include "actors/controllers/framework/dependency_index.hpp"

#include <algorithm>

#include "storage/store/key.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t dependency_entry_bytes = 200;  // estimates the nodes of the maps

size_t dependency_bytes(const std::pair<std::string, std::string>& group) {
  return dependency_entry_bytes + group.first.size() + 4 * group.second.size();
}

}  // namespace

void DependencyIndex::set(const ObjectName& name, Revision revision,
                          const std::vector<RecordedRead>& reads) {
  erase(name);
  if (reads.empty()) return;
  auto& reader = *readers_.emplace(name, Reader{revision, {}}).first;
  for (const auto& read : reads) {
    const auto group = group_for(bytes_ < bounds_.bytes_max ? read : read.widened());
    if (!group->second.readers.insert(&reader).second) continue;
    reader.second.groups.push_back(group);
    bytes_ += dependency_bytes(group->first);
  }
}

void DependencyIndex::erase(const ObjectName& name) {
  const auto reader = readers_.find(name);
  if (reader == readers_.end()) return;
  for (const auto group : reader->second.groups) {
    bytes_ -= dependency_bytes(group->first);
    group->second.readers.erase(&*reader);
    if (group->second.readers.empty()) groups_.erase(group);
  }
  readers_.erase(reader);
}

size_t DependencyIndex::groups_in(const std::string& bucket) const {
  size_t count = 0;
  for (auto at = groups_.lower_bound({bucket, ""}); at != groups_.end(); ++at, ++count)
    if (at->first.first != bucket) break;
  return count;
}

// Chooses the emptiest bucket, because many selectors may share some of their labels.
DependencyIndex::Groups::iterator DependencyIndex::group_for(const RecordedRead& read) {
  const auto unselected = [&] { return groups_.try_emplace({read.key, ""}).first; };
  if (read.selector.empty()) return unselected();
  auto selector = schema::LabelSelector::parse(read.selector);
  if (!selector.ok()) return unselected();
  std::vector<std::string> buckets;
  for (const auto& each : selector->requirements())
    if (each.op == schema::LabelRequirement::Operator::in && each.values.size() == 1)
      buckets.push_back(read.key + "\n" + each.key + "=" + each.values.front());
  if (buckets.empty()) buckets.push_back(read.key + "\n");
  const std::string* best = nullptr;
  size_t least = bounds_.selectors_max;
  for (const auto& bucket : buckets) {
    if (const auto same = groups_.find({bucket, read.selector}); same != groups_.end()) return same;
    if (const size_t count = groups_in(bucket); count < least) {
      best = &bucket;
      least = count;
    }
  }
  if (!best) return unselected();
  return groups_.emplace(std::pair(*best, read.selector), Group{std::move(*selector), {}}).first;
}

void DependencyIndex::find_selected(const std::string& prefix, const store::Change& change,
                                    const LabelsOf& labels_of, Found& found) const {
  const std::string start = prefix + "\n";
  const auto first = groups_.lower_bound({start, ""});
  const auto has_selector = [&](auto at) {
    return at != groups_.end() && at->first.first.starts_with(start);
  };
  if (!has_selector(first)) return;
  for (const auto& object : {change.before, change.after}) {
    if (!object) continue;
    const auto labels = labels_of(object);
    if (!labels) {
      for (auto at = first; has_selector(at); ++at) found.insert(&at->second);
      return;
    }
    const auto search = [&](const std::string& bucket) {
      for (auto at = groups_.lower_bound({bucket, ""});
           at != groups_.end() && at->first.first == bucket; ++at)
        if (at->second.selector.matches(*labels)) found.insert(&at->second);
    };
    search(start);
    for (const auto& [key, value] : *labels) search(start + key + "=" + value);
  }
}

std::vector<ObjectName> DependencyIndex::take_affected(const store::Change& change,
                                                       const LabelsOf& labels_of) {
  if (groups_.empty()) return {};
  Found found;
  const auto find = [&](const std::string& bucket) {
    if (const auto at = groups_.find({bucket, ""}); at != groups_.end()) found.insert(&at->second);
  };
  const auto find_lists = [&](const std::string& prefix) {
    find(prefix);
    find_selected(prefix, change, labels_of, found);
  };
  const auto parts = store::split_key(change.key());
  find(change.key());
  find_lists(store::key_prefix(parts.group, parts.plural));
  if (!parts.namespace_.empty())
    find_lists(store::key_prefix(parts.group, parts.plural, parts.namespace_));
  std::vector<ObjectName> names;
  for (const Group* group : found)
    for (const auto* reader : group->readers)
      if (reader->second.revision < change.revision) names.push_back(reader->first);
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  for (const auto& name : names) erase(name);
  return names;
}

}  // namespace shoal::controllers
