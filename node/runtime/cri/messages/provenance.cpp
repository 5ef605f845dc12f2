#include "node/runtime/cri/messages/provenance.hpp"

#include "schema/codec/oci/digest.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr size_t filters_max = 256;  // each one costs a run of ctr

// Its value lists the paths at this host that have named the blob.
std::string source_label(const std::string& host) {
  return "labels.\"containerd.io/distribution.source." + host + "\"";
}

std::string next_chain_id(const std::string& chain, const std::string& layer) {
  return chain.empty() ? layer : oci::digest_of(chain + " " + layer);
}

}  // namespace

std::string ImageParts::chain_id() const {
  std::string chain;
  for (const auto& layer : layers) chain = next_chain_id(chain, layer);
  return chain;
}

std::string host_of(const std::string& registry) {
  if (registry.starts_with('[')) return registry.substr(1, registry.find(']') - 1);
  return registry.substr(0, registry.find(':'));
}

void Provenance::add(const ImageParts& image, bool is_usable) {
  auto& parts = is_usable ? usable : foreign;
  parts.insert(image.id);
  std::string chain;  // as a first diff ID, it would select the same snapshot
  for (const auto& layer : image.layers) parts.insert({layer, chain = next_chain_id(chain, layer)});
}

std::optional<std::set<std::string>> Provenance::required_blobs(const ImageParts& image,
                                                                const oci::Name& name) const {
  const std::string host = host_of(name.registry);
  bool trusts_labels = labels_are_reliable;
  std::string own = source_label(host), others;
  for (const auto& registry : login_registries) {
    if (registry == name.registry)
      own += "==\"" + name.path + "\"";
    else if (host_of(registry) == host)
      trusts_labels = false;  // a label lacks the port
    else
      others += "," + source_label(host_of(registry)) + "~=\"^$\"";  // matches a missing label
  }
  std::set<std::string> filters;
  const auto require = [&](const std::string& field, const std::string& part) {
    if (usable.contains(part)) return true;
    if (!trusts_labels || foreign.contains(part)) return false;
    filters.insert(field + "==\"" + part + "\"," + own + others);
    return filters.size() <= filters_max;
  };
  if (!require("digest", image.id)) return std::nullopt;
  // containerd sets this label after it has unpacked and verified the layer.
  for (const auto& layer : image.layers)
    if (!require("labels.\"containerd.io/uncompressed\"", layer)) return std::nullopt;
  return filters;
}

}  // namespace shoal::runtime::cri
