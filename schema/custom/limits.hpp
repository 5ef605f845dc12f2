#pragma once
// The parts of a compiled schema that only validation uses. Internal to this module.

#include <re2/re2.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/custom/schema.hpp"

namespace shoal::custom {

// Checks one of the formats of text that Kubernetes enforces in custom resources.
using TextFormat = bool (*)(std::string_view text);

// Returns the check of a format, or nullptr if Kubernetes ignores this format. Hyphens in the name
// do not matter: date-time and datetime are the same.
TextFormat text_format(std::string_view name);

struct Limits {
  std::optional<double> minimum, maximum, multiple_of;
  bool exclusive_minimum = false, exclusive_maximum = false;
  std::optional<int64_t> length_min, length_max, items_min, items_max, fields_min, fields_max;
  std::string format;                 // empty if Kubernetes ignores the format
  TextFormat is_formatted = nullptr;  // for formats of text
  std::string pattern;
  std::unique_ptr<const re2::RE2> regex;  // nullptr if there is no pattern
  std::vector<json::Value> allowed;       // enum
  std::vector<std::string> required;
  std::vector<Node> any_of, one_of, all_of;
  std::unique_ptr<Node> none_of;  // not
};

}  // namespace shoal::custom
