// Reads the values of a YAML map, and words the errors about them.

#include "tools/chaos/plan/fields.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/model/api/time.hpp"
#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

size_t YamlFields::line() const {
  return yaml::line_of(text_, path_);
}

Status YamlFields::error(std::string_view key, std::string_view why) const {
  std::vector<std::string> path = path_;
  if (has(key)) {  // an unknown key of the user may contain a dot
    path.emplace_back(key);
  } else {
    for (const auto part : split_at(key, '.')) path.emplace_back(part);
  }
  return {Code::bad_request, fmt::format("line {}: {}", yaml::line_of(text_, path), why)};
}

Status YamlFields::allow_only(std::string_view what,
                              const std::vector<std::string_view>& keys) const {
  if (!value_->is_object())
    return error("",
                 fmt::format("{} must be a map with the fields {}", what, fmt::join(keys, ", ")));
  for (const auto& member : value_->members())
    if (!std::ranges::count(keys, std::string_view(member.key)))
      return error(member.key, fmt::format("{} has no field \"{}\"; its fields are {}", what,
                                           member.key, fmt::join(keys, ", ")));
  return {};
}

YamlFields YamlFields::child(const std::string& key) const {
  YamlFields found(text_, *value_->find(key), path_);
  found.path_.push_back(key);
  return found;
}

Result<std::vector<YamlFields>> YamlFields::list(const std::string& key) const {
  const json::Value* found = value_->find(key);
  if (!found || !found->is_array() || found->elements().empty())
    return error(key, key + " must be a list with at least one entry");

  std::vector<YamlFields> entries;
  for (const auto& element : found->elements()) {
    std::vector<std::string> path = path_;
    path.insert(path.end(), {key, std::to_string(entries.size())});
    entries.emplace_back(text_, element, std::move(path));
  }
  return entries;
}

Status YamlFields::read(std::string_view key, std::string& into) const {
  if (!has(key)) return {};
  into = value_->find(key)->text_or_empty();
  if (into.empty()) return error(key, fmt::format("{} must be a text that is not empty", key));
  return {};
}

Status YamlFields::read(std::string_view key, bool& into) const {
  const json::Value* found = value_->find(key);
  if (!found) return {};
  if (found->kind() != json::Kind::boolean)
    return error(key, fmt::format("{} must be true or false", key));
  into = found->boolean();
  return {};
}

Status YamlFields::read(std::string_view key, std::vector<std::string>& into) const {
  const json::Value* found = value_->find(key);
  if (!found) return {};

  const json::Array elements = found->is_array() ? found->elements() : json::Array{*found};
  into.clear();
  for (const auto& element : elements) into.emplace_back(element.text_or_empty());

  const bool has_empty_text = std::ranges::count(into, std::string()) > 0;
  if (!into.empty() && !has_empty_text) return {};
  return error(key, fmt::format("{} must be a text, or a list of texts, and not empty", key));
}

Status YamlFields::read(std::string_view key, std::optional<uint64_t>& into, uint64_t least,
                        uint64_t most) const {
  const json::Value* found = value_->find(key);
  if (!found) return {};
  if (found->is_integer() && found->integer() >= 0) {
    into = static_cast<uint64_t>(found->integer());
    if (*into >= least && *into <= most) return {};
  }
  return error(key, fmt::format("{} must be a whole number from {} to {}", key, least, most));
}

Status YamlFields::read(std::string_view key, Duration& into, Duration least, Duration most) const {
  const json::Value* found = value_->find(key);
  if (!found) return {};
  if (const auto parsed = api::Duration::parse(found->text_or_empty()); parsed.ok()) {
    into = Duration(parsed->ns());
    if (into >= least && into <= most) return {};
  }
  return error(key, fmt::format("{} must be a duration with a unit, from {} to {}", key,
                                duration_text(least), duration_text(most)));
}

}  // namespace shoal::chaos
