
#include <fmt/format.h>

#include <map>
#include <set>

#include "schema/base/base64.hpp"
#include "schema/base/check.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "tools/operations/ui/assets.hpp"

namespace shoal::ui {
namespace {

std::string_view text_of_asset(std::string_view name) {
  const auto asset = find_asset(name);
  SHOAL_CHECK(asset.has_value(),
              "the report names a file that is not in tools/operations/ui/assets");
  return asset->text;
}

// Appends a module after the modules that it imports, without its import lines. The modules of the
// report thus share one scope, and each import must be on one line.
void append_module(std::string_view name, std::set<std::string_view>& added, std::string& script) {
  if (!added.insert(name).second) return;
  std::string own;
  for (const auto line : split_at(text_of_asset(name), '\n')) {
    if (!line.starts_with("import ")) {
      own.append(line).push_back('\n');
      continue;
    }
    const size_t start = line.rfind("./") + 2;
    append_module(line.substr(start, line.rfind('"') - start), added, script);
  }
  script += own;
}

// In JSON, '<' occurs only in strings. Without it, no string can end the script element.
std::string without_markup(std::string_view document) {
  std::string text;
  for (const char c : document) c == '<' ? text += "\\u003c" : text += c;
  return text;
}

std::string hash_source(std::string_view text) {
  const auto digest = sha256(text);
  return "'sha256-" + encode_base64(std::string(digest.begin(), digest.end())) + "'";
}

// Replaces each {{name}} of `page`. The values are not searched again.
std::string fill_in(std::string_view page, const std::map<std::string_view, std::string>& values) {
  std::string filled;
  for (size_t open = page.find("{{"); open != page.npos; open = page.find("{{")) {
    const size_t close = page.find("}}", open);
    filled.append(page.substr(0, open)).append(values.at(page.substr(open + 2, close - open - 2)));
    page.remove_prefix(close + 2);
  }
  return filled.append(page);
}

}  // namespace

std::string render_report_page(std::string_view document) {
  std::string script;
  std::set<std::string_view> added;
  append_module("report_main.js", added, script);
  const auto style = fmt::format("{}\n{}", text_of_asset("theme.css"), text_of_asset("report.css"));
  const auto policy = fmt::format(
      "default-src 'none'; script-src {}; style-src {}; img-src data:; base-uri 'none'; "
      "require-trusted-types-for 'script'",
      hash_source(script), hash_source(style));
  return fill_in(text_of_asset("report.html"),
                 {{"policy", policy},
                  {"icon", "data:image/svg+xml;base64," + encode_base64(text_of_asset("icon.svg"))},
                  {"style", style},
                  {"script", script},
                  {"document", without_markup(document)}});
}

}  // namespace shoal::ui
