#include "schema/kinds/common/addresses.hpp"

#include <arpa/inet.h>

#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

const char* why_not_routable(const std::array<uint8_t, 16>& b) {
  const bool v4 = is_mapped_ipv4(b);
  bool zero = true;
  for (size_t i = v4 ? 12 : 0; i < 15; ++i) zero &= b[i] == 0;
  if (zero && b[15] == 0) return "may not be unspecified";
  if (v4 ? b[12] == 127 : zero && b[15] == 1)
    return "may not be in the loopback range (127.0.0.0/8, ::1/128)";
  if (v4 ? b[12] == 169 && b[13] == 254 : b[0] == 0xfe && (b[1] & 0xc0) == 0x80)
    return "may not be in the link-local range (169.254.0.0/16, fe80::/10)";
  if (v4 ? b[12] == 224 && b[13] == 0 && b[14] == 0 : b[0] == 0xff && (b[1] & 0x0f) == 2)
    return "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)";
  return nullptr;
}

}  // namespace

std::optional<std::array<uint8_t, 16>> address_bytes(const std::string& text) {
  std::array<uint8_t, 16> bytes{};
  if (inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1) return bytes;
  bytes = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  if (inet_pton(AF_INET, text.c_str(), bytes.data() + 12) == 1) return bytes;
  return std::nullopt;
}

bool is_mapped_ipv4(const std::array<uint8_t, 16>& bytes) {
  for (size_t i = 0; i < 10; ++i)
    if (bytes[i] != 0) return false;
  return bytes[10] == 0xff && bytes[11] == 0xff;
}

std::string canonical_address(const std::string& text) {
  const std::string address = text.substr(0, text.find('/'));
  in6_addr bytes;
  char printed[INET6_ADDRSTRLEN];
  if (inet_pton(AF_INET6, address.c_str(), &bytes) != 1) return text;
  // The C library prints some addresses with an IPv4 address at their end.
  const std::string canonical = inet_ntop(AF_INET6, &bytes, printed, sizeof printed);
  return canonical.find('.') == canonical.npos ? canonical + text.substr(address.size()) : text;
}

void validate_canonical(const std::string& text, const std::string& path,
                        std::vector<Cause>& errors) {
  if (const std::string canonical = canonical_address(text); canonical != text)
    errors.push_back(
        schema::invalid(path, schema::quoted(text),
                        "must be in canonical form (" + schema::quoted(canonical) + ")"));
}

void warn_of_address(const std::string& text, const std::string& path,
                     std::vector<std::string>& warnings) {
  const std::string canonical = canonical_address(text);
  if (canonical == text) return;
  const char* what = text.find('/') == text.npos ? "address " : "CIDR value ";
  warnings.push_back(path + ": IPv6 " + what + schema::quoted(text) +
                     " should be in RFC 5952 canonical format (" + schema::quoted(canonical) + ")");
}

void warn_of_addresses(const std::vector<std::string>& texts, const std::string& list,
                       std::vector<std::string>& warnings) {
  for (size_t i = 0; i < texts.size(); ++i)
    warn_of_address(texts[i], list + "[" + std::to_string(i) + "]", warnings);
}

void validate_endpoint_address(const std::string& address, const std::string& path,
                               std::vector<Cause>& errors) {
  const auto bytes = address_bytes(address);
  if (!bytes) return;
  if (const char* error = why_not_routable(*bytes))
    errors.push_back(schema::invalid(path, schema::quoted(address),
                                     error == std::string_view("may not be unspecified")
                                         ? std::string(error) + " (" + address + ")"
                                         : std::string(error)));
}

}  // namespace shoal
