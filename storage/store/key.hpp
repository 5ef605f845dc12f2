#pragma once
// Keys of objects: group/resource/namespace/name, or group/resource/name for cluster-scoped
// objects. The core group is empty, so its keys start with a slash. Sorted by bytes, keys are in
// the order of Kubernetes lists. Pure.

#include <string>
#include <string_view>

#include "storage/log/object_header.hpp"

namespace shoal::store {

std::string object_key(std::string_view group, std::string_view resource, std::string_view ns,
                       std::string_view name);  // ns is empty for a cluster-scoped object
// The common prefix of all objects of a resource, or of those in one namespace. For scans and
// watches.
std::string key_prefix(std::string_view group, std::string_view resource, std::string_view ns = "");
std::string namespace_key(std::string_view name);  // for log::precondition::NamespaceActive

struct KeyParts {
  std::string_view group;  // empty for core
  std::string_view plural;
  std::string_view namespace_;  // empty: cluster-scoped
  std::string_view name;
};
// The parts refer to the memory of `key`.
KeyParts split_key(std::string_view key);

// The index key of an object in the namespace `ns` for one of its owner references. Anybody can
// write any uid into a reference, so the key contains the namespace. See Snapshot::dependents().
inline constexpr std::string_view owner_index = "owned-by";
log::IndexKey owner_key(std::string_view uid, std::string_view ns);
std::string_view owner_uid(const log::IndexKey& key);  // of an owner_key()

}  // namespace shoal::store
