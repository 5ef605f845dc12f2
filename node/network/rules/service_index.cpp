#include "node/network/rules/service_index.hpp"

#include <algorithm>

#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::network {
namespace {

Slice compact(const discovery::EndpointSlice& from) {
  Slice slice;
  slice.headless = from.metadata.labels.contains("service.kubernetes.io/headless");
  for (const auto& port : from.ports) {
    const int32_t number = port.port.value_or(0);  // the API does not check its range
    if (number < 1 || number > UINT16_MAX) continue;
    slice.ports.push_back({port.name.value_or(""), protocol_name(port.protocol.value_or("")),
                           static_cast<uint16_t>(number)});
  }
  for (const auto& endpoint : from.endpoints) {
    const auto ip = endpoint.addresses.empty() ? std::nullopt : parse_ipv4(endpoint.addresses[0]);
    if (!ip) continue;
    const auto& is = endpoint.conditions;
    slice.endpoints.push_back({*ip, is.ready.value_or(true),
                               is.serving.value_or(true) && is.terminating.value_or(false),
                               endpoint.nodeName.value_or(""), endpoint.zone.value_or(""),
                               endpoint.hostname.value_or("")});
  }
  return slice;
}

}  // namespace

std::set<std::string> ServiceIndex::update(const objects::View& view,
                                           const store::WatchWindow& window) {
  std::set<std::string> changed;
  auto keys = changed_keys(view, window);
  keys.merge(std::exchange(unreadable_, {}));
  const objects::Quarantine quarantine(view, component_);
  std::ranges::set_symmetric_difference(skipped_, quarantine.skipped(),
                                        std::inserter(keys, keys.end()));
  skipped_ = quarantine.skipped();
  for (const auto& key : keys) {
    if (quarantine.skips(key)) {
      forget(key, changed);
      continue;
    }
    const WorkMark mark = quarantine.mark(key);
    const bool is_indexed = key.starts_with(services_prefix) || key.starts_with(slices_prefix);
    if (is_indexed && objects::is_unreadable(view, key)) {
      unreadable_.insert(key);
      continue;
    }
    if (key.starts_with(slices_prefix)) read_slice(view, key, changed);
    if (!key.starts_with(services_prefix)) continue;
    const auto parts = objects::split_key(key);
    const std::string id = key.substr(services_prefix.size());
    services_[id].service = view.get<core::Service>(parts.namespace_, parts.name).value;
    changed.insert(id);
  }
  for (const auto& id : changed)
    if (const auto& entry = services_[id]; !entry.service && entry.slices.empty())
      services_.erase(id);
  return changed;
}

std::set<std::string> ServiceIndex::changed_keys(const objects::View& view,
                                                 const store::WatchWindow& window) {
  if (!read_through_ || view.revision() < *read_through_) return all_keys(view);
  auto wanted = store::ResourceFilter::of(services_prefix);
  wanted.add(store::ResourceFilter::of(slices_prefix));
  std::set<std::string> keys;
  while (*read_through_ < view.revision()) {
    const auto read = window.changes_of(wanted, *read_through_);
    if (!read.ok()) return all_keys(view);
    if (read->through <= *read_through_) break;
    for (const auto& change : read->changes) keys.insert(change.key());
    read_through_ = std::min(read->through, view.revision());
  }
  return keys;
}

// Includes the keys of objects that the index has, because they may have been deleted.
std::set<std::string> ServiceIndex::all_keys(const objects::View& view) {
  std::set<std::string> keys;
  for (const auto& [id, entry] : services_) keys.insert(std::string(services_prefix) + id);
  for (const auto& [key, id] : service_of_slice_) keys.insert(key);
  for (const auto prefix : {services_prefix, slices_prefix})
    view.snapshot().scan(prefix, "", [&](const store::ObjectPtr& object) {
      keys.insert(object->key);
      return true;
    });
  read_through_ = view.revision();
  return keys;
}

WorkMark ServiceIndex::mark(const std::string& id) const {
  if (!find(id)) return WorkMark(nullptr);  // it may be quarantined
  return {component_, std::string(services_prefix) + id};
}

void ServiceIndex::forget(const std::string& key, std::set<std::string>& changed) {
  if (key.starts_with(services_prefix)) {
    const std::string id = key.substr(services_prefix.size());
    services_[id].service = nullptr;
    changed.insert(id);
  } else if (auto before = service_of_slice_.extract(key)) {
    services_[before.mapped()].slices.erase(key);
    changed.insert(before.mapped());
  }
}

void ServiceIndex::read_slice(const objects::View& view, const std::string& key,
                              std::set<std::string>& changed) {
  forget(key, changed);
  const auto parts = objects::split_key(key);
  const auto slice = view.get<discovery::EndpointSlice>(parts.namespace_, parts.name);
  const auto* name = slice ? slice->metadata.labels.get("kubernetes.io/service-name") : nullptr;
  if (!name || slice->addressType != "IPv4") return;
  const std::string id = slice->metadata.namespace_ + "/" + *name;
  services_[id].slices[key] = compact(*slice);
  service_of_slice_[key] = id;
  changed.insert(id);
}

const IndexedService* ServiceIndex::find(const std::string& id) const {
  const auto found = services_.find(id);
  return found != services_.end() && found->second.service ? &found->second : nullptr;
}

}  // namespace shoal::network
