#include "schema/kinds/core/tolerations.hpp"

#include <algorithm>

namespace shoal {

bool covers(const core::Toleration& toleration, std::string_view key, std::string_view effect) {
  return (toleration.key.empty() || toleration.key == key) &&
         (toleration.effect.empty() || toleration.effect == effect);
}

bool tolerates(const core::Toleration& toleration, const core::Taint& taint) {
  if (!covers(toleration, taint.key, taint.effect)) return false;
  const std::string& how = toleration.operator_;
  if (how == "Exists") return true;
  return (how.empty() || how == "Equal") && toleration.value == taint.value;
}

bool tolerates(const std::vector<core::Toleration>& tolerations, const core::Taint& taint) {
  return std::ranges::any_of(tolerations,
                             [&](const auto& toleration) { return tolerates(toleration, taint); });
}

}  // namespace shoal
