#pragma once
// IntOrString: a port or amount that can be a number or text, for example 80, "http" or "25%". The
// zero value is the number 0, as in Kubernetes. A plain value; pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::api {

enum class Rounding : uint8_t { down, up };

class IntOrString {
 public:
  IntOrString() = default;
  IntOrString(int32_t number) : number_(number) {}
  IntOrString(std::string text) : text_(std::move(text)), is_text_(true) {}
  IntOrString(const char* text) : IntOrString(std::string(text)) {}

  bool is_text() const { return is_text_; }
  int32_t number() const { return number_; }         // 0 if it is text
  const std::string& text() const { return text_; }  // empty if it is a number
  std::string to_string() const;

  // "25%" returns 25. Numbers and other text return nullopt.
  std::optional<int32_t> percent() const;
  // Returns the number itself, or the given percentage of `total`. Returns nullopt for other text.
  std::optional<int64_t> scaled(int64_t total, Rounding rounding) const;

  bool operator==(const IntOrString&) const = default;

 private:
  std::string text_;
  int32_t number_ = 0;
  bool is_text_ = false;
};

}  // namespace shoal::api
