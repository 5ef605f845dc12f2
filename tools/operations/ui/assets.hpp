#pragma once
// The files of tools/operations/ui/assets, which the build embeds in the program. Pure.

#include <optional>
#include <string>
#include <string_view>

namespace shoal::ui {

struct Asset {
  std::string_view content_type;
  std::string_view text;
};

// `name` has no folder, for example "theme.css".
std::optional<Asset> find_asset(std::string_view name);

// Renders report.html: one file with the report of a chaos run, its styles and its scripts. The
// page needs no network.
// `document` is the JSON text of the report (tools/chaos/verdict). Its strings may contain
// anything.
std::string render_report_page(std::string_view document);

}  // namespace shoal::ui
