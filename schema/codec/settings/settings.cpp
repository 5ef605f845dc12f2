#include "schema/codec/settings/settings.hpp"

#include <algorithm>

#include "schema/codec/yaml/yaml.hpp"

namespace shoal::settings {

Status Settings::read(std::string_view text, std::string_view kind, std::string_view group,
                      const std::vector<std::string_view>& versions, const Read& read) {
  SHOAL_ASSIGN(const json::Value file, yaml::parse(text));
  if (!file.is_object()) return {Code::invalid, "the file must contain an object"};
  Status error;
  Settings settings(file, "", error);
  const std::string version = settings.text("apiVersion");
  const bool known_version = std::ranges::any_of(versions, [&](std::string_view one) {
    return version == std::string(group) + "/" + std::string(one);
  });
  if (!known_version || settings.text("kind") != kind)
    return {Code::invalid, "the file must contain a " + std::string(kind) + " of " +
                               std::string(group) + "/" + std::string(versions.front())};
  settings.read_with(read);
  return error;
}

void Settings::refuse(std::string_view name, std::string_view why) {
  if (!error_.ok()) return;
  error_ = {Code::invalid, path_ + std::string(name) + ": " + std::string(why)};
}

const json::Value* Settings::find(std::string_view name) {
  known_.emplace(name);
  const json::Value* value = object_.find(name);
  return value && !value->is_null() ? value : nullptr;
}

void Settings::read_with(const Read& read) {
  read(*this);
  for (const auto& member : object_.members())
    if (!known_.contains(member.key)) refuse(member.key, "unknown field");
}

std::optional<std::string> Settings::optional_text(std::string_view name) {
  const json::Value* value = find(name);
  if (!value) return std::nullopt;
  if (value->is_text()) return value->text();
  refuse(name, "must be a string");
  return std::nullopt;
}

std::vector<std::string> Settings::texts(std::string_view name) {
  std::vector<std::string> texts;
  const json::Value* value = find(name);
  if (!value) return texts;
  if (!value->is_array()) refuse(name, "must be a list of strings");
  if (value->is_array())
    for (const json::Value& element : value->elements()) {
      if (!element.is_text()) refuse(name, "must be a list of strings");
      texts.emplace_back(element.text_or_empty());
    }
  return texts;
}

std::optional<bool> Settings::boolean(std::string_view name) {
  const json::Value* value = find(name);
  if (!value) return std::nullopt;
  if (value->kind() == json::Kind::boolean) return value->boolean();
  refuse(name, "must be true or false");
  return std::nullopt;
}

std::optional<int64_t> Settings::integer(std::string_view name, int64_t min, int64_t max) {
  const json::Value* value = find(name);
  if (!value) return std::nullopt;
  if (value->is_integer() && value->integer() >= min && value->integer() <= max)
    return value->integer();
  refuse(name, "must be an integer from " + std::to_string(min) + " to " + std::to_string(max));
  return std::nullopt;
}

void Settings::object(std::string_view name, const Read& read) {
  const json::Value* value = find(name);
  if (!value) return;
  if (!value->is_object()) return refuse(name, "must be an object");
  Settings inner(*value, path_ + std::string(name) + ".", error_);
  inner.read_with(read);
}

void Settings::each(std::string_view name, const Read& read) {
  const json::Value* value = find(name);
  if (!value) return;
  if (!value->is_array()) return refuse(name, "must be a list");
  size_t i = 0;
  for (const json::Value& element : value->elements()) {
    if (!element.is_object()) return refuse(name, "must be a list of objects");
    Settings inner(element, path_ + std::string(name) + "[" + std::to_string(i++) + "].", error_);
    inner.read_with(read);
  }
}

}  // namespace shoal::settings
