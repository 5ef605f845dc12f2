#include "actors/feed/rules/peers.hpp"

#include <algorithm>

#include "actors/cluster/feed/receiver.hpp"
#include "actors/feed/rules/reduce.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::feed {
namespace {

schema::LabelSelector selector_or_nothing(const meta::LabelSelector& selector) {
  auto result = schema::label_selector_of(selector);
  return result.ok() ? std::move(*result) : schema::LabelSelector::nothing();
}

// The status of a finished pod keeps its address after another pod has got it.
bool has_own_address(const core::Pod& pod) {
  return !pod.status.podIP.empty() && !pod.spec.hostNetwork && pod.status.phase != "Succeeded" &&
         pod.status.phase != "Failed";
}

std::vector<core::ContainerPort> named_ports(const core::Pod& pod) {
  std::vector<core::ContainerPort> ports;
  for (const auto* containers : {&pod.spec.containers, &pod.spec.initContainers})
    for (const auto& container : *containers)
      for (const auto& port : container.ports) {
        if (port.name.empty()) continue;
        auto& named = ports.emplace_back();
        named.name = port.name;
        named.protocol = port.protocol;
        named.containerPort = port.containerPort;
      }
  return ports;
}

}  // namespace

std::optional<Peer> read_peer(const objects::View& view, const std::string& key) {
  const auto whole = read_as<core::Pod>(view, key);
  if (!whole) return std::nullopt;
  Peer peer{key};
  auto reduced = named_like(*whole);
  reduced.metadata.labels = peer.labels = whole->metadata.labels;
  reduced.metadata.creationTimestamp = peer.created = whole->metadata.creationTimestamp;
  if (has_own_address(*whole)) reduced.status.podIP = peer.address = whole->status.podIP;
  for (const auto& port : named_ports(*whole)) {
    peer.port_names.insert(port.name);
    reduced.spec.containers.resize(1);
    reduced.spec.containers[0].ports.push_back(port);
  }
  peer.form = encode_reduced(*view.snapshot().get(key), std::move(reduced));
  peer.fingerprint = fingerprint_of(*peer.form);
  return peer;
}

template <class Peers>
void PeerRules::add(const Peers& peers, size_t& size) {
  for (const auto& peer : peers) {
    if (!peer.podSelector && !peer.namespaceSelector) continue;
    Term term;
    if (peer.podSelector) term.pods = selector_or_nothing(*peer.podSelector);
    if (peer.namespaceSelector) term.namespaces = selector_or_nothing(*peer.namespaceSelector);
    const size_t terms = 1 + term.pods.requirements().size() +
                         (term.namespaces ? term.namespaces->requirements().size() : 0);
    size += terms;
    if (size > peer_terms_max) return;
    (term.namespaces ? wide_terms_ : own_terms_) += terms;
    (term.namespaces ? wide_ : own_).push_back(std::move(term));
  }
}

PeerRules::PeerRules(const objects::View& view, std::string_view policy) {
  const auto stored = read_as<networking::NetworkPolicy>(view, policy);
  if (!stored) return;
  isolated_ = selector_or_nothing(stored->spec.podSelector);
  own_terms_ += isolated_.requirements().size();
  size_t size = 0;
  if (std::ranges::count(stored->spec.policyTypes, "Ingress"))
    for (const auto& rule : stored->spec.ingress) add(rule.from, size);
  if (!std::ranges::count(stored->spec.policyTypes, "Egress")) return;
  for (const auto& rule : stored->spec.egress) {
    add(rule.to, size);
    const auto is_block = [](const auto& peer) { return bool(peer.ipBlock); };
    if (!rule.to.empty() && std::ranges::none_of(rule.to, is_block)) continue;
    for (const auto& port : rule.ports)
      if (port.port && port.port->is_text()) port_names_.emplace(port.port->text());
  }
  wide_terms_ += port_names_.size();
}

PeerRules::Selectors PeerRules::selectors_in(bool is_own,
                                             const std::optional<schema::Labels>& labels) const {
  Selectors selectors;
  if (is_own)
    for (const Term& term : own_) selectors.push_back(&term.pods);
  for (const Term& term : wide_)
    if (labels && term.namespaces->matches(*labels)) selectors.push_back(&term.pods);
  return selectors;
}

bool PeerRules::selects(const Selectors& selectors, const Peer& pod) const {
  const auto matches = [&](const auto* each) { return each->matches(pod.labels); };
  const auto is_offered = [&](const auto& name) { return pod.port_names.contains(name); };
  return std::ranges::any_of(selectors, matches) || std::ranges::any_of(port_names_, is_offered);
}

}  // namespace shoal::feed
