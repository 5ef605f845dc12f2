#pragma once
// For tests: certificates and handshakes that shoal does not make. The program openssl makes them.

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

// Returns the group that the server at a local port chooses in TLS 1.2 or 1.3, or nothing.
inline std::string chosen_group(uint16_t port, const std::string& version,
                                const std::string& offered, const std::string& host = "a") {
  const std::string command = "openssl s_client -connect 127.0.0.1:" + std::to_string(port) +
                              " -servername " + host + " -tls" + version + " -groups " + offered +
                              " </dev/null 2>/dev/null | sed -n 's/,.*//; s/.* Temp Key: //p'";
  FILE* output = popen(command.c_str(), "r");
  std::string text(100, '\0');
  text.resize(fread(text.data(), 1, text.size(), output));
  pclose(output);
  return text.substr(0, text.find('\n'));
}

}  // namespace shoal::tls
