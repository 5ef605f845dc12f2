#include "node/network/rules/external_address.hpp"

#include "actors/cluster/rules/node_addresses.hpp"
#include "schema/base/public_address.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::network {

std::optional<uint32_t> detect_external_address(std::span<const Card> cards, uint32_t node_ip,
                                                std::optional<uint32_t> api_address) {
  if (is_public_address(node_ip)) return node_ip;
  for (const auto& card : cards) {
    if (!card.has_link || card.name == "lo" || is_pod_interface(card.name)) continue;
    for (const auto& ip : card.ips)
      if (is_public_address(ip.address) && ip.address != api_address) return ip.address;
  }
  return std::nullopt;
}

// The annotation names an address before the status gets it, and until the status has lost it. A
// crash between two writes therefore leaves no address that nobody would remove.
std::optional<objects::Operation> next_address_write(core::Node node, std::optional<uint32_t> own,
                                                     bool told) {
  auto& addresses = node.status.addresses;
  const auto stored = addresses;
  const auto* annotation = node.metadata.annotations.get(cluster::external_address_annotation);
  const std::string noted = annotation ? *annotation : "";
  std::erase(addresses, core::NodeAddress{"ExternalIP", noted});
  const bool has_foreign = !cluster::addresses_of(node).external.empty();
  const std::string wanted = own && (told || !has_foreign) ? print_ipv4(*own) : "";
  if (!wanted.empty() && wanted == noted) {
    addresses = stored;
    if (cluster::addresses_of(node).external == wanted) return std::nullopt;
    std::erase(addresses, core::NodeAddress{"ExternalIP", wanted});
    addresses.insert(std::ranges::find(addresses, "ExternalIP", &core::NodeAddress::type),
                     {"ExternalIP", wanted});
  }
  if (addresses != stored) return objects::update_status_of(std::move(node));
  if (wanted == noted) return std::nullopt;
  node.metadata.annotations[cluster::external_address_annotation] = wanted;
  if (wanted.empty()) node.metadata.annotations.erase(cluster::external_address_annotation);
  return objects::update_of(std::move(node));
}

}  // namespace shoal::network
