#include "schema/model/descriptor/rules.hpp"

#include <algorithm>
#include <functional>

namespace shoal::schema {

const Rules* find_rules(std::span<const Rules> rules, const Struct& type) {
  const auto at = std::ranges::lower_bound(rules, &type, std::less(), &Rules::type);
  return at != rules.end() && at->type == &type ? &*at : nullptr;
}

}  // namespace shoal::schema
