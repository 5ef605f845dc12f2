#pragma once
// Json: any JSON value, stored as compact text. For fields whose content Kubernetes does not define
// (managed fields, extension points). Numbers and the order of members stay as they were written;
// only white space between tokens is removed. An empty text means unset and is printed as null.
// Pure.

#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::api {

class Json {
 public:
  // Deeper nesting is refused, so that recursive code which reads the value later cannot overflow
  // the stack.
  static constexpr size_t depth_max = 1'000;

  Json() = default;
  // Checks the syntax and removes white space. Does not check whether the text is valid UTF-8.
  static Result<Json> parse(std::string_view text);
  // For text that is already known to be valid and compact.
  static Json trusted(std::string compact) { return Json(std::move(compact)); }

  bool is_zero() const { return text_.empty(); }
  const std::string& text() const { return text_; }
  bool operator==(const Json&) const = default;

 private:
  explicit Json(std::string text) : text_(std::move(text)) {}
  std::string text_;
};

}  // namespace shoal::api
