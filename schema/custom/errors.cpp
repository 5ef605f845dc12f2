#include "schema/custom/errors.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "schema/base/json/writer.hpp"
#include "schema/custom/schema.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {

std::string go_number(double value) {
  const double size = std::abs(value);
  if (size == 0 || (size >= 1e-4 && size < 1e21)) return json::print_number(value);
  char text[32];
  const auto end = std::to_chars(text, text + sizeof text, value, std::chars_format::scientific);
  return {text, end.ptr};
}

std::string shown(const json::Value& value) {
  if (value.is_text()) return schema::quoted(value.text());
  return value.kind() == json::Kind::number ? go_number(value.number()) : json::print(value);
}

bool CheckResult::is_full() const {
  return !causes.empty() && (causes.size() >= causes_max || bytes >= texts_max_bytes);
}

void CheckResult::add(Cause cause) {
  if (is_full()) return;
  bytes += cause.field.size() + cause.message.size();
  if (std::ranges::find(causes, cause) != causes.end()) return;
  causes.push_back(std::move(cause));
}

void CheckResult::merge(CheckResult other) {
  matches += other.matches;
  if (causes.empty()) {
    causes.swap(other.causes);
    bytes = other.bytes;
    return;
  }
  for (Cause& cause : other.causes) add(std::move(cause));
}

CheckResult CheckResult::below(std::string_view path) && {
  for (Cause& cause : causes)
    cause.field =
        cause.field == "<nil>" ? std::string(path) : std::string(path) + "." + cause.field;
  return std::move(*this);
}

}  // namespace shoal::custom
