#include "schema/codec/pkix/signing_request.hpp"

#include <algorithm>
#include <set>

#include "schema/codec/pkix/pem.hpp"

namespace shoal::pkix {
namespace {

using Usages = std::vector<std::string>;

// RSA keys also encipher other keys.
bool are_usages(const Usages& usages, std::string_view purpose) {
  std::set<std::string_view> given(usages.begin(), usages.end());
  given.erase("key encipherment");
  return given == std::set<std::string_view>{"digital signature", purpose};
}

Status refused(std::string why) {
  return {Code::invalid, std::move(why)};
}

Status check_node_usages(const Usages& usages, std::string_view purpose) {
  if (are_usages(usages, purpose)) return {};
  Usages expected = {std::string(purpose), "digital signature", "key encipherment"};
  std::ranges::sort(expected);
  std::string list;
  for (const std::string& usage : expected) (list += list.empty() ? "" : " ") += usage;
  return refused("usages did not match [" + list + "]");
}

Status check_node_name(const RequestedCertificate& wanted) {
  if (wanted.common_name.starts_with("system:node:")) return {};
  return refused("subject common name does not begin with system:node:");
}

Status check_node_organization(const RequestedCertificate& wanted) {
  if (wanted.organizations == Usages{"system:nodes"}) return {};
  return refused("subject organization is not system:nodes");
}

Status check_kubelet_client(const Usages& usages, const RequestedCertificate& wanted) {
  SHOAL_TRY(check_node_organization(wanted));
  if (!wanted.dns.empty()) return refused("DNS subjectAltNames are not allowed");
  if (!wanted.emails.empty()) return refused("Email subjectAltNames are not allowed");
  if (!wanted.ips.empty()) return refused("IP subjectAltNames are not allowed");
  if (!wanted.uris.empty()) return refused("URI subjectAltNames are not allowed");
  SHOAL_TRY(check_node_name(wanted));
  return check_node_usages(usages, "client auth");
}

Status check_kubelet_serving(const Usages& usages, const RequestedCertificate& wanted) {
  SHOAL_TRY(check_node_organization(wanted));
  if (wanted.dns.empty() && wanted.ips.empty())
    return refused("DNS or IP subjectAltName is required");
  if (!wanted.emails.empty()) return refused("Email subjectAltNames are not allowed");
  if (!wanted.uris.empty()) return refused("URI subjectAltNames are not allowed");
  SHOAL_TRY(check_node_usages(usages, "server auth"));
  return check_node_name(wanted);
}

Status check_client(const Usages& usages) {
  for (const std::string& usage : usages)
    if (usage != "client auth" && usage != "digital signature" && usage != "key encipherment")
      return refused("invalid usage for client certificate: " + usage);
  if (std::ranges::find(usages, "client auth") != usages.end()) return {};
  return refused("missing required usage for client certificate: client auth");
}

}  // namespace

Result<RequestedCertificate> read_signing_request(std::string_view pem) {
  const auto block = next_pem_block(pem);
  if (!block || block->type != "CERTIFICATE REQUEST")
    return Status(Code::invalid, "PEM block type must be CERTIFICATE REQUEST");
  return decode_signing_request(block->bytes);
}

Status check_for_signer(std::string_view signer, const std::vector<std::string>& usages,
                        const RequestedCertificate& wanted) {
  if (signer == client_signer) return check_client(usages);
  if (signer == kubelet_client_signer) return check_kubelet_client(usages, wanted);
  if (signer == kubelet_serving_signer) return check_kubelet_serving(usages, wanted);
  return {Code::not_found, "no signer of the cluster"};
}

}  // namespace shoal::pkix
