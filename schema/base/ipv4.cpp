#include "schema/base/ipv4.hpp"

#include <charconv>

namespace shoal {
namespace {

// Removes a decimal number from the front of `text`. Returns nothing if it is larger than `max`.
std::optional<uint32_t> take_number(std::string_view& text, uint32_t max) {
  uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const auto digits = static_cast<size_t>(end - text.data());
  if (error != std::errc() || number > max || (digits > 1 && text.front() == '0')) return {};
  text.remove_prefix(digits);
  return number;
}

std::optional<uint32_t> take_ipv4(std::string_view& text) {
  uint32_t address = 0;
  for (int part = 0; part < 4; ++part) {
    if (part > 0) {
      if (!text.starts_with('.')) return {};
      text.remove_prefix(1);
    }
    const auto number = take_number(text, 255);
    if (!number) return {};
    address = address << 8 | *number;
  }
  return address;
}

}  // namespace

std::optional<uint32_t> parse_ipv4(std::string_view text) {
  const auto address = take_ipv4(text);
  return text.empty() ? address : std::nullopt;
}

std::string print_ipv4(uint32_t address) {
  const auto part = [address](int shift) { return std::to_string(address >> shift & 255); };
  return part(24) + "." + part(16) + "." + part(8) + "." + part(0);
}

bool Ipv4Range::has_host(uint32_t address) const {
  return address > base && address - base < size() - 1;
}

std::string Ipv4Range::to_string() const {
  return print_ipv4(base) + "/" + std::to_string(bits);
}

std::optional<Ipv4Range> parse_ipv4_range(std::string_view text) {
  const auto address = take_ipv4(text);
  if (!address || !text.starts_with('/')) return {};
  text.remove_prefix(1);
  const auto bits = take_number(text, 32);
  if (!bits || !text.empty()) return {};
  Ipv4Range range{0, static_cast<uint8_t>(*bits)};
  range.base = static_cast<uint32_t>(*address & ~(range.size() - 1));
  return range;
}

}  // namespace shoal
