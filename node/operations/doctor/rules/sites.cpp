#include "node/operations/doctor/rules/sites.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/public_address.hpp"

namespace shoal::doctor {
namespace {

using Level = Finding::Level;

constexpr std::string_view encrypt_fix =
    "run `shoal create` with the machines of the cluster and --encrypt";

// Returns null if no peer has this property.
const SiteFacts::Peer* first_peer(const SiteFacts& facts, const auto& has_property) {
  const auto found = std::ranges::find_if(facts.peers, has_property);
  return found == facts.peers.end() ? nullptr : &*found;
}

Findings explain_encryption(const SiteFacts& facts) {
  if (!facts.node_encrypts) {
    const auto* exposed = first_peer(facts, [](auto& each) { return is_public_address(each.ip); });
    if (!exposed) return {};
    return {{"encryption", Level::warning,
             fmt::format("The traffic of pods to {} is not encrypted, although {} is a public "
                         "address",
                         exposed->name, print_ipv4(exposed->ip)),
             std::string(encrypt_fix)}};
  }

  Findings findings;
  if (!facts.cluster_encrypts)
    findings.push_back({"encryption", Level::error,
                        "This node sends only encrypted traffic, but the cluster does not encrypt",
                        std::string(encrypt_fix)});
  if (const auto* keyless = first_peer(facts, [](auto& each) { return !each.has_key; }))
    findings.push_back({"encryption", Level::error,
                        keyless->name + " has no key for the tunnel, so its pods are cut off",
                        "upgrade that node with `shoal upgrade apply`, and give it "
                        "`manage-network = true`"});
  if (facts.clock_behind > Duration())
    findings.push_back(
        {"clock", Level::warning,
         "The clock of this machine has jumped back, so other nodes refuse its WireGuard "
         "handshakes, and the tunnel may need 15 s to recover from an interruption",
         "correct the clock, for example with `timedatectl set-ntp true`. If it is right now, run "
         "`systemctl restart shoal`, which makes a new key"});
  return findings;
}

}  // namespace

std::string mtu_fix(const std::string& card, uint32_t mtu) {
  return fmt::format("so that other programs work too, set the MTU of {} to {}", card, mtu);
}

Findings explain(const SiteFacts& facts) {
  Findings findings = explain_encryption(facts);
  if (const auto* peer = first_peer(facts, [](auto& each) { return !each.overlapped.empty(); }))
    findings.push_back({"ranges", Level::warning,
                        fmt::format("The address {} of {} lies in this machine's network {}, but "
                                    "the node is not there. It hides a machine with that address",
                                    print_ipv4(peer->ip), peer->name, peer->overlapped),
                        std::string(overlap_fix)});
  if (const auto* peer = first_peer(facts, [](auto& each) { return each.lost_mtu > 0; })) {
    const uint32_t mtu = facts.card_mtu - peer->lost_mtu;
    findings.push_back({"mtu", Level::note,
                        fmt::format("The path to {} drops packets of more than about {} bytes; "
                                    "shoald has adapted the traffic of the cluster",
                                    peer->name, mtu),
                        mtu_fix(facts.card, mtu)});
  }
  return findings;
}

}  // namespace shoal::doctor
