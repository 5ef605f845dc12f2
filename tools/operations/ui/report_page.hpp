#pragma once
// Renders report.html: one file with the report of a chaos run, its styles and its scripts. The
// page needs no network. Pure.

#include <string>
#include <string_view>

namespace shoal::ui {

// `document` is the JSON text of the report (tools/chaos/verdict). Its strings may contain
// anything.
std::string render_report_page(std::string_view document);

}  // namespace shoal::ui
