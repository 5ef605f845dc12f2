#include "schema/kinds/addresses.hpp"

#include <arpa/inet.h>

#include "schema/walk/validate.hpp"

namespace shoal {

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
                        std::vector<Cause>& faults) {
  if (const std::string canonical = canonical_address(text); canonical != text)
    faults.push_back(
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

}  // namespace shoal
