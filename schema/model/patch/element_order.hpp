#pragma once
// Determines the order of a merged list. Elements that the patch contains are in the patch's order,
// the others in their previous order. Where both orders allow it, new elements come first. Private
// to schema/model/patch.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::patch {

// Returns the text that identifies a list element: the value of its merge key, or the whole element
// if `merge_key` is empty.
std::string identity(const json::Value& element, std::string_view merge_key);

// Maps the identity of an element to its position.
class ListPositions {
 public:
  ListPositions(const json::Array& list, std::string_view merge_key);
  static constexpr size_t none = static_cast<size_t>(-1);
  size_t of(const std::string& identity) const;
  bool holds(const std::string& identity) const { return of(identity) != none; }

 private:
  std::map<std::string, size_t> places_;
};

// `named` contains elements in the requested order; `before` is the previous list.
json::Array in_order(json::Array merged, const json::Array& named, const ListPositions& before,
                     std::string_view merge_key);

}  // namespace shoal::patch
