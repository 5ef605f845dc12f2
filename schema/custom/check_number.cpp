// Limits of numbers. Kubernetes compares integers with truncated limits, and refuses limits that
// the type cannot represent; both are kept, because clients rely on the same objects being
// accepted.

#include <algorithm>
#include <cmath>
#include <compare>
#include <limits>

#include "schema/custom/checks.hpp"
#include "schema/custom/limits.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

constexpr double int64_end = 9223372036854775808.0;  // 2^63

double as_double(const json::Value& value) {
  return value.is_integer() ? static_cast<double>(value.integer()) : value.number();
}

bool is_whole(double value) {
  return std::trunc(value) == value && value >= -int64_end && value < int64_end;
}

bool fits_format(double value, const Node& node) {
  const std::string_view format = node.limits ? std::string_view(node.limits->format) : "";
  if (node.type == Node::Type::integer)
    return is_whole(value) && (format != "int32" || (value >= std::numeric_limits<int32_t>::min() &&
                                                     value <= std::numeric_limits<int32_t>::max()));
  return node.type != Node::Type::number || format != "float" ||
         std::isfinite(static_cast<float>(value));
}

// `subject` is the part of the schema or "Checked" for the value itself.
bool check_range(double value, std::string_view subject, const Node& node, const Path& path,
                 CheckResult& outcome) {
  if (fits_format(value, node)) return true;
  std::string words(subject);
  words += " value must be of type ";
  words += node.type == Node::Type::integer ? "integer" : "number";
  const std::string_view format = node.limits ? std::string_view(node.limits->format) : "";
  words += format.empty() ? " (default format)" : " with format " + std::string(format);
  outcome.add(schema::invalid("<nil>", "\"\"", words + " in " + path.in_body()));
  return false;
}

// Whether integers are compared with the limit as integers.
bool is_exact(const json::Value& value, double limit, bool representable) {
  return value.is_integer() && representable && std::abs(limit) < int64_end;
}

std::string limit_text(const json::Value& value, double limit, bool representable) {
  return is_exact(value, limit, representable) ? std::to_string(static_cast<int64_t>(limit))
                                               : go_number(limit);
}

std::partial_ordering compare(const json::Value& value, double limit, bool representable) {
  if (is_exact(value, limit, representable)) return value.integer() <=> static_cast<int64_t>(limit);
  return as_double(value) <=> limit;
}

Cause outside(const json::Value& value, const Path& path, const std::string& expected) {
  return schema::invalid(path.in_cause(), shown(value),
                         path.in_body() + " in body should be " + expected);
}

void check_multiple(const json::Value& value, double factor, const Node& node, const Path& path,
                    CheckResult& outcome) {
  const bool representable = check_range(factor, "MultipleOf", node, path, outcome);
  const bool exact = is_exact(value, factor, representable);
  const std::string text = limit_text(value, factor, representable);
  if (exact ? factor < 1 : factor <= 0) {
    outcome.add(schema::invalid(
        path.in_cause(), text,
        "factor MultipleOf declared for " + path.in_body() + " must be positive: " + text));
    return;
  }
  const double number = as_double(value);
  const bool ok = exact ? value.integer() % static_cast<int64_t>(factor) == 0
                        : is_integral(factor < 1 ? 1 / factor * number : number / factor);
  if (!ok) outcome.add(outside(value, path, "a multiple of " + text));
}

void check_minimum(const json::Value& value, const Node& node, const Path& path,
                   CheckResult& outcome) {
  const double limit = *node.limits->minimum;
  const bool exclusive = node.limits->exclusive_minimum;
  const bool representable = check_range(limit, "Minimum boundary", node, path, outcome);
  const auto order = compare(value, limit, representable);
  if (exclusive ? order <= 0 : order < 0)
    outcome.add(outside(value, path,
                        (exclusive ? "greater than " : "greater than or equal to ") +
                            limit_text(value, limit, representable)));
}

void check_maximum(const json::Value& value, const Node& node, const Path& path,
                   CheckResult& outcome) {
  const double limit = *node.limits->maximum;
  const bool exclusive = node.limits->exclusive_maximum;
  const bool representable = check_range(limit, "Maximum boundary", node, path, outcome);
  const auto order = compare(value, limit, representable);
  if (exclusive ? order >= 0 : order > 0)
    outcome.add(outside(value, path,
                        (exclusive ? "less than " : "less than or equal to ") +
                            limit_text(value, limit, representable)));
}

}  // namespace

bool is_integral(double value) {
  constexpr double exact_max = 9007199254740991.0;  // 2^53 - 1
  constexpr double tolerance = 1e-9;
  if (std::isnan(value) || std::abs(value) > exact_max) return false;
  const double rounded = std::round(value);
  return value == rounded || std::abs(value - rounded) < tolerance * std::abs(rounded);
}

void check_number(const json::Value& value, const Node& node, const Path& path,
                  CheckResult& outcome) {
  // The largest integers become 2^63 when they are converted, which is out of range.
  const double number = value.is_integer() ? std::min(as_double(value), 9e18) : value.number();
  check_range(number, "Checked", node, path, outcome);
  if (!node.limits) return;
  if (node.limits->multiple_of)
    check_multiple(value, *node.limits->multiple_of, node, path, outcome);
  if (node.limits->minimum) check_minimum(value, node, path, outcome);
  if (node.limits->maximum) check_maximum(value, node, path, outcome);
}

}  // namespace shoal::custom
