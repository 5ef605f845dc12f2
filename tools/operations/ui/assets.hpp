#pragma once
// The files of tools/operations/ui/assets, which the build embeds in the program. Pure.

#include <optional>
#include <string_view>

namespace shoal::ui {

struct Asset {
  std::string_view content_type;
  std::string_view text;
};

// `name` has no folder, for example "theme.css".
std::optional<Asset> find_asset(std::string_view name);

}  // namespace shoal::ui
