#include "node/runtime/cri/messages/provenance.hpp"

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/oci/digest.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr std::string_view source_label = "containerd.io/distribution.source.",
                           diff_id_label = "containerd.io/uncompressed";

struct LabelledBlob {
  std::string digest;
  std::string diff_id = {};  // containerd sets it after it has unpacked and verified the layer
  std::set<std::pair<std::string, std::string>> sources = {};  // hosts and paths
};

// Commas separate the labels, and also the paths within one.
LabelledBlob read_blob_line(std::string_view line) {
  LabelledBlob blob{std::string(line.substr(0, line.find('\t')))};
  std::string_view key;
  for (std::string_view value : split_at(line.substr(line.rfind('\t') + 1), ',')) {
    if (const size_t end = value.find('='); end != value.npos) {
      key = value.substr(0, end);
      value.remove_prefix(end + 1);
    }
    if (key == diff_id_label) blob.diff_id = value;
    if (key.starts_with(source_label)) blob.sources.emplace(key.substr(source_label.size()), value);
  }
  return blob;
}

}  // namespace

std::string ImageParts::chain_id() const {
  std::string chain;
  for (const auto& layer : layers)
    chain = chain.empty() ? layer : oci::digest_of(chain + " " + layer);
  return chain;
}

std::string host_of(const std::string& registry) {
  if (registry.starts_with('[')) return registry.substr(1, registry.find(']') - 1);
  return registry.substr(0, registry.find(':'));
}

void Provenance::add(const ImageParts& image, bool is_usable) {
  auto& parts = is_usable ? usable : foreign;
  parts.insert(image.id);
  parts.insert(image.layers.begin(), image.layers.end());
}

bool Provenance::needs_proof(const ImageParts& image, const oci::Name& name,
                             std::string_view content) const {
  std::set<std::string> private_hosts;
  bool shares_its_host = false;  // a label lacks the port
  for (const auto& registry : login_registries) {
    private_hosts.insert(host_of(registry));
    shares_its_host |= registry != name.registry && host_of(registry) == host_of(name.registry);
  }
  const std::pair own(host_of(name.registry), name.path);
  const auto is_harmless = [&](const auto& source) {
    return source == own || !private_hosts.contains(source.first);
  };
  std::set<std::string> blobs, layers;  // that no other private repository has named
  for (const auto line : split_at(content, '\n')) {
    const LabelledBlob blob = read_blob_line(line);
    if (!blob.sources.contains(own) || !std::ranges::all_of(blob.sources, is_harmless)) continue;
    blobs.insert(blob.digest);
    layers.insert(blob.diff_id);
  }
  const auto is_own = [&](const std::set<std::string>& delivered, const std::string& part) {
    return usable.contains(part) || (labels_are_reliable && !shares_its_host &&
                                     !foreign.contains(part) && delivered.contains(part));
  };
  return !is_own(blobs, image.id) ||
         !std::ranges::all_of(image.layers, [&](const auto& each) { return is_own(layers, each); });
}

}  // namespace shoal::runtime::cri
