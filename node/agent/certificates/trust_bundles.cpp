#include "node/agent/certificates/trust_bundles.hpp"

#include <set>

#include "actors/net/tls/certificate.hpp"
#include "schema/codec/pkix/pem.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::agent {
namespace {

using Bundles = std::vector<objects::Typed<certificates::ClusterTrustBundle>>;

Result<Bundles> selected_bundles(const objects::View& view,
                                 const core::ClusterTrustBundleProjection& source) {
  if (source.name) {
    auto bundle = view.get<certificates::ClusterTrustBundle>("", *source.name);
    return bundle ? Bundles{bundle} : Bundles();
  }
  if (!source.labelSelector) return Bundles();
  SHOAL_ASSIGN(auto selector, schema::label_selector_of(*source.labelSelector));
  Bundles bundles = view.list<certificates::ClusterTrustBundle>("");
  std::erase_if(bundles, [&](const auto& bundle) {
    return bundle->spec.signerName != source.signerName ||
           !selector.matches(bundle->metadata.labels);
  });
  return bundles;
}

}  // namespace

bool uses_trust_bundles(const core::PodSpec& spec) {
  for (const auto& volume : spec.volumes) {
    if (!volume.projected) continue;
    for (const auto& source : volume.projected->sources)
      if (source.clusterTrustBundle) return true;
  }
  return false;
}

Result<std::string> trust_bundle_text(const objects::View& view,
                                      const core::ClusterTrustBundleProjection& source) {
  SHOAL_ASSIGN(Bundles bundles, selected_bundles(view, source));
  if (bundles.empty() && !source.optional.value_or(false))
    return Status(Code::not_found,
                  source.name ? "ClusterTrustBundle \"" + *source.name + "\" not found"
                              : "no ClusterTrustBundle matches signerName and labelSelector");
  std::set<std::string> anchors;
  for (const auto& bundle : bundles) {
    std::string_view rest = bundle->spec.trustBundle;
    while (auto block = pkix::next_pem_block(rest)) anchors.insert(std::move(block->bytes));
  }
  std::string text;
  for (const std::string& anchor : anchors) {
    SHOAL_ASSIGN(auto certificate, tls::Certificate::from_der(anchor));
    text += certificate.to_pem();
  }
  return text;
}

}  // namespace shoal::agent
