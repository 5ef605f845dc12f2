#pragma once
// Before appArmorProfile existed, an annotation for each container chose its profile. Nodes read
// only the field, so the API server copies the annotation into it when a pod is created. Pure.

#include <optional>
#include <string_view>

#include "schema/kinds/core/security.hpp"

namespace shoal {

// The name of the container follows this prefix.
inline constexpr std::string_view apparmor_annotation_prefix =
    "container.apparmor.security.beta.kubernetes.io/";

// Returns nothing if the value names no profile.
inline std::optional<core::AppArmorProfile> annotated_apparmor_profile(std::string_view value) {
  constexpr std::string_view localhost = "localhost/";
  if (value == "runtime/default") return core::AppArmorProfile{.type = "RuntimeDefault"};
  if (value == "unconfined") return core::AppArmorProfile{.type = "Unconfined"};
  if (!value.starts_with(localhost)) return std::nullopt;
  return core::AppArmorProfile{.type = "Localhost",
                               .localhostProfile = std::string(value.substr(localhost.size()))};
}

}  // namespace shoal
