#include "actors/feed/rules/peers.hpp"

#include <algorithm>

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

bool applies_to(const objects::View& view, std::string_view policy, const core::Pod& pod) {
  const auto stored = read_as<networking::NetworkPolicy>(view, policy);
  return stored && selector_or_nothing(stored->spec.podSelector).matches(pod.metadata.labels);
}

template <class Peers>
void PeerRules::add(const Peers& peers, size_t& size) {
  for (const auto& peer : peers) {
    if (!peer.podSelector && !peer.namespaceSelector) continue;
    Term term;
    if (peer.podSelector) term.pods = selector_or_nothing(*peer.podSelector);
    if (peer.namespaceSelector) term.namespaces = selector_or_nothing(*peer.namespaceSelector);
    size += 1 + term.pods.requirements().size();
    if (term.namespaces) size += term.namespaces->requirements().size();
    if (size > peer_terms_max) return;
    wide_ |= term.namespaces.has_value();
    terms_.push_back(std::move(term));
  }
}

PeerRules::PeerRules(const objects::View& view, std::string_view policy) {
  const auto stored = read_as<networking::NetworkPolicy>(view, policy);
  if (!stored) return;
  namespace_ = stored->metadata.namespace_;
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
  wide_ |= !port_names_.empty();
}

PeerRules::Selectors PeerRules::selectors_in(const objects::View& view,
                                             std::string_view namespace_name) const {
  Selectors selectors;
  const auto found =
      wide_ ? view.get<core::Namespace>("", namespace_name) : objects::Typed<core::Namespace>();
  for (const Term& term : terms_)
    if (term.namespaces ? found && term.namespaces->matches(found->metadata.labels)
                        : namespace_name == namespace_)
      selectors.push_back(&term.pods);
  return selectors;
}

store::ObjectPtr PeerRules::form_of(const objects::View& view, const store::Object& pod,
                                    const Selectors& selectors) const {
  if (selectors.empty() && port_names_.empty()) return nullptr;
  const auto whole = read_as<core::Pod>(view, pod.key);
  if (!whole || !has_own_address(*whole)) return nullptr;
  const auto ports = named_ports(*whole);
  const auto selects = [&](const auto* each) { return each->matches(whole->metadata.labels); };
  const auto is_named = [&](const auto& port) { return port_names_.contains(port.name); };
  if (std::ranges::none_of(selectors, selects) && std::ranges::none_of(ports, is_named))
    return nullptr;
  auto reduced = named_like(*whole);
  reduced.metadata.labels = whole->metadata.labels;
  reduced.metadata.creationTimestamp = whole->metadata.creationTimestamp;
  reduced.status.podIP = whole->status.podIP;
  for (const auto& port : ports) {
    reduced.spec.containers.resize(1);
    reduced.spec.containers[0].ports.push_back(port);
  }
  return encode_reduced(pod, std::move(reduced));
}

store::ObjectPtr PeerRules::form_of(const objects::View& view, const store::ObjectPtr& pod) const {
  if (!pod) return nullptr;
  return form_of(view, *pod, selectors_in(view, objects::split_key(pod->key).namespace_));
}

std::map<std::string, store::ObjectPtr> PeerRules::all(const objects::View& view) const {
  std::map<std::string, store::ObjectPtr> peers;
  if (terms_.empty() && !wide_) return peers;
  std::string_view current;
  Selectors selectors;
  const std::string prefix = store::key_prefix("", "pods", wide_ ? "" : namespace_);
  view.snapshot().scan(prefix, {}, [&](const store::ObjectPtr& pod) {
    const std::string_view next = objects::split_key(pod->key).namespace_;
    if (std::exchange(current, next) != next) selectors = selectors_in(view, next);
    if (auto form = form_of(view, *pod, selectors)) peers.emplace(pod->key, std::move(form));
    return true;
  });
  return peers;
}

}  // namespace shoal::feed
