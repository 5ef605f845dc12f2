#pragma once
// Rules: defaults and validation of a type that involve several fields. They are called for each
// value of the type, wherever it occurs in an object. schema/kinds/common/rules.hpp lists all
// rules. They are pure functions of the value.

#include <span>
#include <string>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

struct Rules {
  const Struct* type;
  // Called after the defaults of the value's own fields and before those of nested values, so that
  // values which this function adds get their defaults, too. Calling it twice must not change the
  // result. nullptr: none.
  void (*apply_defaults)(void* value) = nullptr;
  // Adds an error for each violation. The value already has its defaults. `path` is the value's
  // path, for example "spec.template.spec", or empty for the object itself. nullptr: none.
  void (*validate)(const void* value, const std::string& path,
                   std::vector<Cause>& errors) = nullptr;
};

// The rules of one type; nullptr when it has none. The list is sorted by type.
const Rules* find_rules(std::span<const Rules> rules, const Struct& type);

// join_path("spec", "selector") returns "spec.selector". The path of the object itself is empty.
inline std::string join_path(const std::string& path, std::string_view member) {
  return path.empty() ? std::string(member) : path + "." + std::string(member);
}

}  // namespace shoal::schema
