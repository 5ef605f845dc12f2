#pragma once
// For tests: certificates of kinds that shoal does not issue. The program openssl makes them.

#include <cstdio>
#include <string>

#include "actors/net/tls/certificate.hpp"
#include "schema/base/check.hpp"

namespace shoal::tls {

inline constexpr const char
    *named_curve_key = "ec -pkeyopt ec_paramgen_curve:P-256",
    *p224_key = "ec -pkeyopt ec_paramgen_curve:P-224",
    *unnamed_curve_key = "ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit";

// `key` follows -newkey. With `is_request`, the result has a signing request as its certificate.
inline KeyPair foreign_certificate(const std::string& key, bool is_request = false) {
  const std::string command = "openssl req -subj /CN=a -nodes -keyout - 2>/dev/null -newkey " +
                              key + (is_request ? "" : " -x509");
  FILE* output = popen(command.c_str(), "r");
  std::string text(8192, '\0');
  text.resize(fread(text.data(), 1, text.size(), output));
  SHOAL_CHECK(pclose(output) == 0, "openssl makes a certificate");
  const size_t start = text.find("-----BEGIN CERTIFICATE");
  return {.certificate_pem = text.substr(start), .key_pem = text.substr(0, start)};
}

}  // namespace shoal::tls
