#pragma once
// The pods of other nodes that a worker must know to enforce a NetworkPolicy: those that its rules
// select, and those that offer a port that an egress rule names. Pure.

#include <set>

#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/view.hpp"

namespace shoal::feed {

// The limit of selectors and requirements in one policy. The worker does not learn the peers that
// further ones select, so it allows less traffic, never more.
inline constexpr size_t peer_terms_max = 4096;

// The parts of a pod that policies read.
struct Peer {
  std::string key;
  store::ObjectPtr form;  // the reduced one
  uint64_t fingerprint = 0;
  schema::Labels labels;
  std::set<std::string> port_names;
  std::string address;  // empty: it has none of its own
  decltype(meta::ObjectMeta::creationTimestamp) created;
};
// Returns nothing if the pod does not exist or cannot be read.
std::optional<Peer> read_peer(const objects::View& view, const std::string& key);

class PeerRules {
 public:
  PeerRules(const objects::View& view, std::string_view policy);

  // The comparisons for each pod of the policy's namespace, and for each pod of the cluster.
  size_t own_terms() const { return own_terms_; }
  size_t wide_terms() const { return wide_terms_; }

  // The pod must be in the namespace of the policy.
  bool isolates(const Peer& pod) const { return isolated_.matches(pod.labels); }
  // Returns the selectors for the pods of a namespace. `labels` is empty if the namespace does not
  // exist.
  using Selectors = std::vector<const schema::LabelSelector*>;
  Selectors selectors_in(bool is_own, const std::optional<schema::Labels>& labels) const;
  bool selects(const Selectors& selectors, const Peer& pod) const;

 private:
  struct Term {
    std::optional<schema::LabelSelector> namespaces;  // nothing: the namespace of the policy
    schema::LabelSelector pods;
  };
  template <class Peers>
  void add(const Peers& peers, size_t& size);

  schema::LabelSelector isolated_ = schema::LabelSelector::nothing();
  std::vector<Term> own_, wide_;
  std::set<std::string> port_names_;  // all pods that offer one of them are peers
  size_t own_terms_ = 1, wide_terms_ = 0;
};

}  // namespace shoal::feed
