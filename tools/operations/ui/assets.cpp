#include "tools/operations/ui/assets.hpp"

#include <span>

namespace shoal::ui {

// Defined by shoal_embed in CMakeLists.txt.
std::span<const std::string_view> asset_texts();
std::span<const std::string_view> asset_texts_names();

namespace {

std::string_view content_type_of(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".svg")) return "image/svg+xml";
  return "text/html; charset=utf-8";
}

}  // namespace

std::optional<Asset> find_asset(std::string_view name) {
  const auto names = asset_texts_names();
  for (size_t i = 0; i < names.size(); ++i)
    if (names[i] == name) return Asset{content_type_of(name), asset_texts()[i]};
  return std::nullopt;
}

}  // namespace shoal::ui
