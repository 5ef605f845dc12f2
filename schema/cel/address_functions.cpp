// IP addresses and networks.

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "schema/base/json/writer.hpp"
#include "schema/cel/chars.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"

namespace shoal::cel {
namespace {

std::string in_quotes(std::string_view text) {
  return json::print(json::Value(text));
}

std::optional<Ip> parse_ip(std::string_view text) {
  Ip ip;
  const std::string terminated(text);
  if (terminated.find('\0') != std::string::npos) return {};
  ip.v4 = terminated.find(':') == std::string::npos;
  if (inet_pton(ip.v4 ? AF_INET : AF_INET6, terminated.c_str(), ip.bytes.data()) != 1) return {};
  return ip;
}

bool is_mapped(const Ip& ip) {
  return !ip.v4 &&
         std::all_of(ip.bytes.begin(), ip.bytes.begin() + 10, [](auto b) { return !b; }) &&
         ip.bytes[10] == 0xff && ip.bytes[11] == 0xff;
}

// Returns the address, or an error in the words of Kubernetes.
Value to_ip(Args args) {
  const std::string_view text = args[0].text();
  const size_t zone = text.find('%');
  if (zone != std::string_view::npos && parse_ip(text.substr(0, zone)))
    return Value::error("IP address " + in_quotes(text) + " with zone value is not allowed");
  const auto ip = parse_ip(text);
  if (ip && is_mapped(*ip))
    return Value::error("IPv4-mapped IPv6 address " + in_quotes(text) + " is not allowed");
  if (ip) return opaque(*ip);
  return Value::error("IP Address " + in_quotes(text) +
                      " parse error during conversion from string: ParseAddr(" + in_quotes(text) +
                      "): unable to parse IP");
}

Value is_ip(Args args) {
  return !to_ip(args).is_error();
}
Value is_canonical(Args args) {
  const Value ip = to_ip(args);
  return ip.is_error() ? ip : Value(to_text(*as<Ip>(ip)) == args[0].text());
}

const Ip& ip_of(const Value& value) {
  return *as<Ip>(value);
}
bool begins_with(const Ip& ip, std::initializer_list<uint8_t> bytes) {
  return std::equal(bytes.begin(), bytes.end(), ip.bytes.begin());
}
bool is_zero_address(const Ip& ip) {
  return std::ranges::all_of(ip.bytes, [](uint8_t byte) { return byte == 0; });
}
bool is_loopback_address(const Ip& ip) {
  if (ip.v4) return ip.bytes[0] == 127;
  Ip one;
  one.bytes[15] = 1;
  return ip == one;
}
bool is_link_local(const Ip& ip) {
  return ip.v4 ? begins_with(ip, {169, 254}) : ip.bytes[0] == 0xfe && (ip.bytes[1] & 0xc0) == 0x80;
}
bool is_multicast(const Ip& ip) {
  return ip.v4 ? (ip.bytes[0] & 0xf0) == 0xe0 : ip.bytes[0] == 0xff;
}

Value family(Args args) {
  return ip_of(args[0]).v4 ? 4 : 6;
}
Value is_unspecified(Args args) {
  return is_zero_address(ip_of(args[0]));
}
Value is_loopback(Args args) {
  return is_loopback_address(ip_of(args[0]));
}
Value is_link_local_multicast(Args args) {
  const Ip& ip = ip_of(args[0]);
  return ip.v4 ? begins_with(ip, {224, 0, 0}) : ip.bytes[0] == 0xff && (ip.bytes[1] & 15) == 2;
}
Value is_link_local_unicast(Args args) {
  return is_link_local(ip_of(args[0]));
}
Value is_global_unicast(Args args) {
  const Ip& ip = ip_of(args[0]);
  const bool broadcast = ip.v4 && begins_with(ip, {255, 255, 255, 255});
  return !broadcast && !is_zero_address(ip) && !is_loopback_address(ip) && !is_multicast(ip) &&
         !is_link_local(ip);
}

int bits_of(const Ip& ip) {
  return ip.v4 ? 32 : 128;
}

std::optional<Cidr> parse_cidr(std::string_view text, std::string& failure) {
  const size_t slash = text.rfind('/');
  const std::string call = "netip.ParsePrefix(" + in_quotes(text) + "): ";
  if (slash == std::string_view::npos) {
    failure = call + "no '/'";
    return std::nullopt;
  }
  const auto address = parse_ip(text.substr(0, slash));
  if (!address) {
    failure = call + "ParseAddr(" + in_quotes(text.substr(0, slash)) + "): unable to parse IP";
    return std::nullopt;
  }
  const std::string_view digits = text.substr(slash + 1);
  int bits = 0;
  const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), bits);
  const bool number = !digits.empty() && std::ranges::all_of(digits, is_digit) &&
                      (digits.size() == 1 || digits[0] != '0') && parsed.ec == std::errc();
  if (!number) {
    failure = call + "bad bits after slash: " + in_quotes(digits);
    return std::nullopt;
  }
  if (bits > bits_of(*address)) {
    failure = call + "prefix length out of range";
    return std::nullopt;
  }
  return Cidr{*address, bits};
}

Value to_cidr(Args args) {
  std::string failure;
  const auto cidr = parse_cidr(args[0].text(), failure);
  const std::string words = "network address parse error during conversion from string: ";
  return cidr ? opaque(*cidr) : Value::error(words + words + failure);
}
Value is_cidr(Args args) {
  std::string failure;
  return parse_cidr(args[0].text(), failure).has_value();
}

Ip masked_address(const Ip& address, int bits) {
  Ip masked = address;
  for (int i = 0; i < 16; ++i) {
    const int kept = std::clamp(bits - i * 8, 0, 8);
    masked.bytes[i] &= static_cast<uint8_t>(0xff00 >> kept);
  }
  return masked;
}

const Cidr& cidr_of(const Value& value) {
  return *as<Cidr>(value);
}
bool covers(const Cidr& cidr, const Ip& ip) {
  return cidr.address.v4 == ip.v4 &&
         masked_address(ip, cidr.prefix_bits) == masked_address(cidr.address, cidr.prefix_bits);
}

Value contains_ip(Args args) {
  if (const Ip* ip = as<Ip>(args[1])) return covers(cidr_of(args[0]), *ip);
  const Value ip = to_ip(args.subspan(1));
  return ip.is_error() ? Value::error("no such overload")
                       : Value(covers(cidr_of(args[0]), ip_of(ip)));
}
Value contains_cidr(Args args) {
  const Value other = as<Cidr>(args[1]) ? args[1] : to_cidr(args.subspan(1));
  if (other.is_error()) return Value::error("no such overload");
  return cidr_of(other).prefix_bits >= cidr_of(args[0]).prefix_bits &&
         covers(cidr_of(args[0]), cidr_of(other).address);
}
Value ip_of_cidr(Args args) {
  return opaque(cidr_of(args[0]).address);
}
Value prefix_length(Args args) {
  return cidr_of(args[0]).prefix_bits;
}
Value masked(Args args) {
  const Cidr& cidr = cidr_of(args[0]);
  return opaque(Cidr{masked_address(cidr.address, cidr.prefix_bits), cidr.prefix_bits});
}

constexpr Function address_table[] = {
    {"ip", false, "s", to_ip, "I"},
    {"isIP", false, "s", is_ip, "b"},
    {"ip.isCanonical", false, "s", is_canonical, "b"},
    {"family", true, "I", family, "i"},
    {"isUnspecified", true, "I", is_unspecified, "b"},
    {"isLoopback", true, "I", is_loopback, "b"},
    {"isLinkLocalMulticast", true, "I", is_link_local_multicast, "b"},
    {"isLinkLocalUnicast", true, "I", is_link_local_unicast, "b"},
    {"isGlobalUnicast", true, "I", is_global_unicast, "b"},
    {"cidr", false, "s", to_cidr, "C"},
    {"isCIDR", false, "s", is_cidr, "b"},
    {"containsIP", true, "Cs", contains_ip, "b"},
    {"containsIP", true, "CI", contains_ip, "b"},
    {"containsCIDR", true, "Cs", contains_cidr, "b"},
    {"containsCIDR", true, "CC", contains_cidr, "b"},
    {"ip", true, "C", ip_of_cidr, "I"},
    {"prefixLength", true, "C", prefix_length, "i"},
    {"masked", true, "C", masked, "C"}};

}  // namespace

std::string to_text(const Ip& ip) {
  char text[INET6_ADDRSTRLEN];
  return inet_ntop(ip.v4 ? AF_INET : AF_INET6, ip.bytes.data(), text, sizeof text);
}
std::string to_text(const Cidr& cidr) {
  return to_text(cidr.address) + "/" + std::to_string(cidr.prefix_bits);
}

std::span<const Function> address_functions() {
  return address_table;
}

}  // namespace shoal::cel
