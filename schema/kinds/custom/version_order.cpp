#include "schema/kinds/custom/version_order.hpp"

#include <charconv>
#include <cstdint>
#include <optional>
#include <tuple>

namespace shoal::custom {
namespace {

// For v2beta3: stability 1, major 2, minor 3.
struct Version {
  int stability = 0;  // 2: stable, 1: beta, 0: alpha
  uint32_t major = 0, minor = 0;
  auto key() const { return std::tie(stability, major, minor); }
};

std::optional<uint32_t> take_number(std::string_view& text) {
  uint32_t number = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (parsed.ec != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<size_t>(parsed.ptr - text.data()));
  return number;
}

std::optional<Version> parse(std::string_view text) {
  if (!text.starts_with('v')) return std::nullopt;
  text.remove_prefix(1);
  const auto major = take_number(text);
  if (!major) return std::nullopt;
  Version version{2, *major, 0};
  if (text.empty()) return version;
  const bool beta = text.starts_with("beta");
  if (!beta && !text.starts_with("alpha")) return std::nullopt;
  text.remove_prefix(beta ? 4 : 5);
  const auto minor = take_number(text);
  if (!minor || !text.empty()) return std::nullopt;
  return Version{beta ? 1 : 0, *major, *minor};
}

}  // namespace

bool is_preferred(std::string_view a, std::string_view b) {
  const auto left = parse(a), right = parse(b);
  if (left && right) return left->key() > right->key();
  if (left || right) return left.has_value();
  return a < b;
}

}  // namespace shoal::custom
