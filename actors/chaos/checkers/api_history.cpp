#include "actors/chaos/checkers/api_history.hpp"

#include <algorithm>

#include "storage/store/key.hpp"

namespace shoal::chaos {

void ApiHistory::changed(const std::string& key, Version version) {
  auto& [own_key, versions] = *keys_.try_emplace(key).first;
  const Change change{own_key, versions, versions.size()};
  if (version.by) made_.try_emplace(made_.end(), version.by)->second.push_back(change);
  changes_.emplace_hint(changes_.end(), version.revision, change);
  versions.push_back(std::move(version));
}

const ApiHistory::Versions& ApiHistory::of(const std::string& key) const {
  static const Versions none;
  auto found = keys_.find(key);
  return found == keys_.end() ? none : found->second;
}

ApiHistory::Versions::const_iterator ApiHistory::after(const std::string& key,
                                                       Revision revision) const {
  const auto& versions = of(key);
  return std::upper_bound(versions.begin(), versions.end(), revision,
                          [](Revision r, const Version& v) { return r < v.revision; });
}

std::optional<Revision> ApiHistory::next(const std::string& key, const std::string& other,
                                         Revision at) const {
  std::optional<Revision> first;
  for (const auto* one : {&key, &other})
    if (auto found = after(*one, at); found != of(*one).end())
      first = first ? std::min(*first, found->revision) : found->revision;
  return first;
}

const std::optional<ApiObject>& ApiHistory::at(const std::string& key, Revision revision) const {
  static const std::optional<ApiObject> none;
  auto next = after(key, revision);
  return next == of(key).begin() ? none : std::prev(next)->object;
}

std::vector<std::string> ApiHistory::keys(std::string_view prefix) const {
  std::vector<std::string> out;
  for (auto it = keys_.lower_bound(prefix); it != keys_.end() && it->first.starts_with(prefix);
       ++it)
    out.push_back(it->first);
  return out;
}

std::vector<ApiObject> ApiHistory::list(std::string_view prefix, Revision revision) const {
  std::vector<ApiObject> out;
  for (const auto& key : keys(prefix))
    if (const auto& object = at(key, revision)) out.push_back(*object);
  return out;
}

const std::vector<ApiHistory::Change>& ApiHistory::made_by(uint64_t request) const {
  static const std::vector<Change> none;
  auto found = made_.find(request);
  return found == made_.end() ? none : found->second;
}

std::string config_map_key(const std::string& namespace_, const std::string& name) {
  return store::object_key("", "configmaps", namespace_, name);
}

std::string config_maps_prefix(const std::string& namespace_) {
  return store::key_prefix("", "configmaps", namespace_);
}

}  // namespace shoal::chaos
