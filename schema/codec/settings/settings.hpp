#pragma once
// Settings reads the fields of a configuration file, such as an audit policy. It remembers the
// first error: a field of the wrong type, or an unknown field. Pure.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::settings {

class Settings {
 public:
  using Read = std::function<void(Settings&)>;

  // Parses YAML or JSON, checks its kind and group, and calls `read`. `versions` are those of the
  // group that are accepted. Returns the first error, with the field's path.
  static Status read(std::string_view text, std::string_view kind, std::string_view group,
                     const std::vector<std::string_view>& versions, const Read& read);

  // A missing field is empty.
  std::string text(std::string_view name) { return optional_text(name).value_or(""); }
  std::optional<std::string> optional_text(std::string_view name);
  std::vector<std::string> texts(std::string_view name);
  std::optional<bool> boolean(std::string_view name);
  // Refuses a number that is less than `min` or greater than `max`, and returns nothing for it.
  std::optional<int64_t> integer(std::string_view name, int64_t min, int64_t max);
  bool has(std::string_view name) { return find(name) != nullptr; }
  // Calls `read` for the object in the field, if there is one, or for each object of a list.
  void object(std::string_view name, const Read& read);
  void each(std::string_view name, const Read& read);
  void ignore(std::string_view name) { known_.emplace(name); }

  void refuse(std::string_view name, std::string_view why);

 private:
  Settings(const json::Value& object, std::string path, Status& error)
      : object_(object), path_(std::move(path)), error_(error) {}
  const json::Value* find(std::string_view name);
  void read_with(const Read& read);  // and refuses fields that are not known

  const json::Value& object_;
  const std::string path_;
  Status& error_;
  std::set<std::string, std::less<>> known_;
};

}  // namespace shoal::settings
