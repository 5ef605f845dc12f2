#include "node/identity/certificate_signer.hpp"

#include <algorithm>

#include "actors/api/access/auth/certificate_parameters.hpp"
#include "actors/net/tls/authority.hpp"

namespace shoal::node {
namespace {

Result<std::string> sign(const tls::Authority& authority,
                         const api::CertificateParameters& parameters) {
  const auto has = [&](std::string_view usage) {
    return std::ranges::find(parameters.usages, usage) != parameters.usages.end();
  };
  const RequestedCertificate& wanted = parameters.wanted;
  return authority.sign_request({.request_pem = parameters.request_pem,
                                 .common_name = wanted.common_name,
                                 .organizations = wanted.organizations,
                                 .names = {wanted.dns, wanted.ips, wanted.emails, wanted.uris},
                                 .digital_signature = has("digital signature"),
                                 .key_encipherment = has("key encipherment"),
                                 .server = has("server auth"),
                                 .client = has("client auth"),
                                 .not_before = parameters.not_before,
                                 .not_after = parameters.not_after});
}

}  // namespace

std::shared_ptr<const api::Tokens> with_authority(const api::Tokens& tokens,
                                                  CurrentAuthority current) {
  auto made = std::make_shared<api::Tokens>(tokens);
  made->sign_certificate =
      [current = std::move(current)](
          const api::CertificateParameters& parameters) -> Result<std::string> {
    SHOAL_ASSIGN(const auto authority, current());
    return sign(authority, parameters);
  };
  return made;
}

}  // namespace shoal::node
