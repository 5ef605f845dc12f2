#pragma once
// ApiHistory records every version of the objects that API clients use, in the order of the store's
// revisions, and the request that caused each change. Pure.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/chaos/checkers/api_model.hpp"

namespace shoal::chaos {

class ApiHistory {
 public:
  struct Version {
    Revision revision;
    std::optional<ApiObject> object;  // empty if the object was deleted
    uint64_t by = 0;                  // the ID of the request, or 0 if no client caused the change
  };
  using Versions = std::vector<Version>;

  ApiHistory() = default;
  ApiHistory(ApiHistory&&) = default;
  ApiHistory& operator=(ApiHistory&&) = default;

  // Adds a version. Revisions must ascend. `key` is a key of the store.
  void changed(const std::string& key, Version version);

  const Versions& of(const std::string& key) const;  // empty if the object never existed
  // Returns the first version after `revision`, or of(key).end().
  Versions::const_iterator after(const std::string& key, Revision revision) const;
  // Returns the first revision after `at` that changes `key` or `other`.
  std::optional<Revision> next(const std::string& key, const std::string& other, Revision at) const;
  // Returns the object as it was at `revision`.
  const std::optional<ApiObject>& at(const std::string& key, Revision revision) const;
  // Returns all objects with this key prefix at `revision`, ordered by key.
  std::vector<ApiObject> list(std::string_view prefix, Revision revision) const;
  std::vector<std::string> keys(std::string_view prefix) const;

  struct Change {
    // Both belong to the history. Copies and lookups of keys would dominate the check of a long
    // run.
    const std::string& key;
    const Versions& versions;
    size_t place = 0;  // the index in `versions`
  };
  const std::vector<Change>& made_by(uint64_t request) const;
  // All changes, by revision.
  const std::map<Revision, Change>& changes() const { return changes_; }

 private:
  std::map<std::string, Versions, std::less<>> keys_;
  std::map<uint64_t, std::vector<Change>> made_;
  std::map<Revision, Change> changes_;
};

// Returns the store's key or key prefix of ConfigMaps.
std::string config_map_key(const std::string& namespace_, const std::string& name);
std::string config_maps_prefix(const std::string& namespace_);

}  // namespace shoal::chaos
