#pragma once
// Changes many members of a JSON object. The functions of json::Value search linearly, so they
// would take quadratic time. Private to schema/model/patch.

#include <map>
#include <set>
#include <string>

#include "schema/base/json/value.hpp"

namespace shoal::patch {

class MemberEditor {
 public:
  // `object` must be an object. `changes` is the number of keys that the caller will look up.
  MemberEditor(json::Value object, size_t changes)
      : object_(std::move(object)), indexed_(changes > unindexed_changes_max) {
    for (size_t i = 0; indexed_ && i < object_.members().size(); ++i)
      places_.emplace(object_.members()[i].key, i);
  }

  // The pointer is valid until the next change.
  json::Value* find(std::string_view key) {
    if (!indexed_) return object_.find(key);
    const auto place = places_.find(key);
    return place == places_.end() ? nullptr : &object_.members()[place->second].value;
  }

  void set(std::string_view key, json::Value value) {
    if (json::Value* found = find(key)) {
      *found = std::move(value);
      return;
    }
    if (indexed_) places_.emplace(key, object_.members().size());
    object_.members().push_back({std::string(key), std::move(value)});
  }

  void erase(std::string_view key) {
    if (!indexed_) {
      object_.erase(key);
      return;
    }
    if (const auto place = places_.find(key); place != places_.end())
      erased_.insert(places_.extract(place).mapped());
  }

  json::Value take() {
    if (erased_.empty()) return std::move(object_);
    json::Members kept;
    for (size_t i = 0; i < object_.members().size(); ++i)
      if (!erased_.contains(i)) kept.push_back(std::move(object_.members()[i]));
    return kept;
  }

 private:
  static constexpr size_t unindexed_changes_max = 16;
  json::Value object_;
  const bool indexed_;
  std::map<std::string, size_t, std::less<>> places_;
  std::set<size_t> erased_;  // positions of members that take() leaves out
};

}  // namespace shoal::patch
