#include "actors/api/access/request/query.hpp"

#include <algorithm>
#include <charconv>

#include "actors/api/access/request/errors.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {

std::optional<bool> query_flag(const Query& query, std::string_view name) {
  if (!query_has(query, name)) return std::nullopt;
  constexpr std::string_view no = "false";
  const std::string_view value = query_value(query, name);
  const auto same_letter = [](char given, char lower) { return (given | 0x20) == lower; };
  return value != "0" && !std::ranges::equal(value, no, same_letter);
}

Result<std::optional<int64_t>> query_integer(const Query& query, std::string_view name) {
  const std::string_view text = query_value(query, name);
  if (text.empty()) return std::optional<int64_t>();
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size())
    return bad_request("strconv.ParseInt: parsing \"" + std::string(text) + "\": invalid syntax");
  return std::optional(value);
}

std::vector<std::string> query_values(const Query& query, std::string_view name) {
  std::vector<std::string> values;
  for (const auto& [key, value] : query)
    if (key == name) values.push_back(value);
  return values;
}

void check_dry_run(const std::vector<std::string>& values, std::vector<Cause>& causes) {
  if (std::ranges::all_of(values, [](const std::string& value) { return value == "All"; })) return;
  const json::Value shown(json::Array(values.begin(), values.end()));
  causes.push_back({"FieldValueNotSupported",
                    "Unsupported value: " + json::print(shown) + ": supported values: \"All\"",
                    "dryRun"});
}

}  // namespace shoal::api
