#include <algorithm>

#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/certificates/trust_anchors.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/signer_name.hpp"

namespace shoal {
namespace {

constexpr size_t bundle_size_max = 1 << 20;

// The name of a signer's bundle begins with that of the signer: example.com:signer:bundle.
void validate_bundle_name(const std::string& name, std::string signer, FieldErrors& errors) {
  const auto refuse = [&](const std::string& why) {
    errors.push_back(schema::invalid("metadata.name", schema::quoted(name), why));
  };
  if (signer.empty() && name.find(':') != std::string::npos)
    return refuse("ClusterTrustBundle without signer name must not have \":\" in its name");
  std::string prefix;
  if (!signer.empty()) {
    prefix = signer + ":";
    std::ranges::replace(prefix, '/', ':');
  }
  if (!name.starts_with(prefix))
    return refuse("ClusterTrustBundle for signerName " + signer + " must be named with prefix " +
                  prefix);
  add_invalid(errors, "metadata.name", name,
              schema::check_dns1123_subdomain(name.substr(prefix.size())));
}

void validate_trust_bundle(const certificates::ClusterTrustBundle& bundle, const std::string&,
                           FieldErrors& errors) {
  const auto& spec = bundle.spec;
  validate_bundle_name(bundle.metadata.name, spec.signerName, errors);
  validate_signer_name(spec.signerName, "spec.signerName", errors);
  if (spec.trustBundle.size() > bundle_size_max) {
    errors.push_back(schema::too_long("spec.trustBundle", bundle_size_max));
    return;
  }
  for (const auto& error : check_trust_anchors(spec.trustBundle))
    errors.push_back(schema::invalid("spec.trustBundle", "\"<value omitted>\"", error));
}

const schema::Rules trust_bundle_rules[] = {
    rules_of<certificates::ClusterTrustBundle, nullptr, validate_trust_bundle>()};

}  // namespace

const Behaviour certificates::ClusterTrustBundle::behaviour{.rules = trust_bundle_rules};

}  // namespace shoal
