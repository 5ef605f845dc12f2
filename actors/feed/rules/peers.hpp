#pragma once
// The pods of other nodes that a worker must know to enforce a NetworkPolicy: those that its rules
// select, and those that offer a port that an egress rule names. Pure.

#include <map>
#include <set>

#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/view.hpp"

namespace shoal::feed {

// The selectors of a policy and their requirements that count. The worker does not learn the peers
// of further ones, so it allows less traffic, never more.
inline constexpr size_t peer_terms_max = 4096;

// Whether the policy with this key isolates the pod, which must be in its namespace.
bool applies_to(const objects::View& view, std::string_view policy, const core::Pod& pod);

class PeerRules {
 public:
  PeerRules() = default;  // selects nothing
  PeerRules(const objects::View& view, std::string_view policy);

  // Whether peers may be in other namespaces than the policy.
  bool is_wide() const { return wide_; }
  // Returns the reduced form of a pod that is a peer, and null otherwise. `pod` may be null.
  store::ObjectPtr form_of(const objects::View& view, const store::ObjectPtr& pod) const;
  // Returns the reduced forms of all peers, by key.
  std::map<std::string, store::ObjectPtr> all(const objects::View& view) const;

 private:
  struct Term {
    std::optional<schema::LabelSelector> namespaces;  // nothing: that of the policy
    schema::LabelSelector pods;
  };
  using Selectors = std::vector<const schema::LabelSelector*>;
  template <class Peers>
  void add(const Peers& peers, size_t& size);
  Selectors selectors_in(const objects::View& view, std::string_view namespace_name) const;
  store::ObjectPtr form_of(const objects::View& view, const store::Object& pod,
                           const Selectors& selectors) const;

  std::string namespace_;
  std::vector<Term> terms_;
  std::set<std::string> port_names_;  // all pods that offer one of them are peers
  bool wide_ = false;
};

}  // namespace shoal::feed
