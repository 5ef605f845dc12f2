#pragma once
// The maps device.attributes and device.capacity of device selectors: looking up a missing key
// returns an empty map instead of an error. Pure.

#include "schema/cel/value.hpp"

namespace shoal::cel {

struct DomainMapType final : JsonType {
  Kind cel_kind() const override { return Kind::map; }
  const JsonType* cel_member(std::string_view) const override { return nullptr; }
  const JsonType* cel_element() const override { return nullptr; }
};
inline constexpr DomainMapType domain_map_type{};

inline Value domain_map(Entries entries) {
  return Map{std::make_shared<const Entries>(std::move(entries)), nullptr, &domain_map_type};
}

}  // namespace shoal::cel
