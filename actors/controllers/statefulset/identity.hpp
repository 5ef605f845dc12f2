#pragma once
// The names and numbers of the pods of a StatefulSet. The pods of `web` are web-0, web-1 and so on,
// beginning with spec.ordinals.start. Pure.

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "schema/kinds/apps/stateful_set.hpp"

namespace shoal::controllers {

struct Ordinals {
  int64_t first = 0;
  int64_t end = 0;  // the first one that is not wanted
  bool contain(int64_t ordinal) const { return ordinal >= first && ordinal < end; }
};

inline Ordinals wanted_ordinals(const apps::StatefulSet& set) {
  const int64_t first = set.spec.ordinals ? set.spec.ordinals->start : 0;
  return {first, first + set.spec.replicas.value_or(1)};
}

inline std::string member_name(const apps::StatefulSet& set, int64_t ordinal) {
  return set.metadata.name + "-" + std::to_string(ordinal);
}

// Returns nullopt if a pod with this name cannot belong to the StatefulSet.
inline std::optional<int32_t> ordinal_of(const apps::StatefulSet& set, std::string_view pod) {
  const auto dash = pod.rfind('-');
  if (dash == pod.npos) return std::nullopt;
  const std::string_view number = pod.substr(dash + 1);
  int32_t ordinal = -1;
  std::from_chars(number.data(), number.data() + number.size(), ordinal);
  if (ordinal < 0 || member_name(set, ordinal) != pod) return std::nullopt;
  return ordinal;
}

}  // namespace shoal::controllers
