#pragma once
// Converts subjects and alternative names to and from OpenSSL's types. For the .cpp files of this
// folder only.

#include <openssl/x509v3.h>

#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/openssl_types.hpp"

namespace shoal::tls {

constexpr size_t common_name_bytes_max = 64;  // the limit of X.520, which OpenSSL also checks
// The limit of alternative names in one certificate. A replica's certificate contains the address
// of every worker.
constexpr size_t names_max = 1280;

// Checks limits first, because OpenSSL's error messages are hard to understand.
Status check_subject(const LeafRequest& request);
bool set_subject(X509_NAME* name, std::string_view common_name,
                 const std::vector<std::string>& organizations);
// Returns null if there are no names. IP addresses must have passed check_subject().
ExtensionPtr alternative_names(const ServerNames& names);
ServerNames read_alternative_names(const GENERAL_NAMES* names);
SigningRequestPtr read_request(std::string_view pem);  // null if it is malformed

}  // namespace shoal::tls
