#pragma once
// PeerIndex knows which pods the NetworkPolicies of some namespaces isolate, and which pods are
// their peers. It keeps one reduced form of each pod, and two bits for each policy and pod. Its
// results depend only on the state, and not on the steps that led to it. Pure.

#include <map>

#include "actors/feed/rules/peers.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::feed {

// The budget of a namespace. Its policies count in the order of their names, and those beyond the
// budget have no peers. A selector or requirement costs one comparison for each pod of the
// namespace or, if it can select pods of other namespaces, for each pod of the cluster.
inline constexpr size_t namespace_policies_max = 2048, namespace_comparisons_max = 20'000'000;
// The budget assumes at least this many pods. That limits the work when a single pod changes.
inline constexpr size_t compared_pods_min = 1000;

// A set of pods, by their numbers in a PeerIndex.
class PodSet {
 public:
  bool contains(size_t pod) const { return word(pod / 64) >> pod % 64 & 1; }
  void set(size_t pod, bool contained);
  void add(const PodSet& other);
  // Returns the pods that only one of the two sets contains.
  std::vector<size_t> differences(const PodSet& other) const;

 private:
  uint64_t word(size_t at) const { return at < words_.size() ? words_[at] : 0; }
  std::vector<uint64_t> words_;
};

class PeerIndex {
 public:
  // The index knows the policies of a namespace between follow() and drop(). It reads no pod before
  // it knows a policy.
  void follow(const objects::View& view, const objects::Quarantine& quarantine,
              const std::string& namespace_);
  void drop(const std::string& namespace_) {
    followed_.erase(namespace_);
    unread_.erase(namespace_);
  }
  bool has_policies(const std::string& namespace_) const;
  // Returns the key of the first policy beyond the budget, or "" if there is none.
  std::string first_beyond_budget(const std::string& namespace_) const;

  struct Changes {
    std::set<std::string> namespaces;  // their pods may have other peers, or peers with other forms
    std::vector<size_t> pods;          // pods whose forms have changed
  };
  // `keys` names all objects that have changed, or whose quarantine has begun or ended.
  Changes update(const objects::View& view, const objects::Quarantine& quarantine,
                 const std::set<std::string>& keys);

  // Adds the peers of the policies that isolate one of these pods of a followed namespace.
  void add_peers(const std::string& namespace_, const std::vector<std::string>& pods,
                 PodSet& peers) const;
  // The number of a deleted pod keeps its key until the next update().
  const std::string& key_of(size_t pod) const { return pods_[pod].key; }
  // Returns the reduced form of the pod with this key if it is among `peers`, and null otherwise.
  store::ObjectPtr form_of(const std::string& key, const PodSet& peers) const;

 private:
  struct Policy {
    PeerRules rules;
    size_t own_terms = 0, wide_terms = 0;  // including those of all earlier policies
    bool is_selecting = false;             // it is within the budget, and the sets are filled
    PodSet isolated, peers;
  };
  using Policies = std::map<std::string, Policy>;  // by key
  using ByNamespace = std::map<std::string, std::set<size_t>>;
  // A pod whose status contains an address. The newest pod sorts first.
  struct Holder {
    decltype(Peer::created) created;
    std::string key;
    size_t pod;
    bool operator<(const Holder& other) const {
      return std::tie(other.created, key) < std::tie(created, other.key);
    }
  };
  struct Group {  // some pods of one namespace
    std::string_view name;
    std::optional<schema::Labels> labels;
    std::vector<std::pair<size_t, bool>> pods;  // true: it has its address
  };

  void read_policies(const objects::View& view, const objects::Quarantine& quarantine,
                     const std::string& namespace_);
  void read_pod(const objects::View& view, const objects::Quarantine& quarantine,
                const std::string& key, ByNamespace& touched, Changes& changes);
  void set_address(size_t pod, bool shown, ByNamespace& touched);
  std::vector<Group> groups_of(const objects::View& view, const ByNamespace& pods) const;
  bool apply_budget(const objects::View& view, const objects::Quarantine& quarantine,
                    const std::string& namespace_);
  bool select(const std::string& namespace_, Policy& policy, std::span<const Group> groups) const;
  bool select_all(const objects::Quarantine& quarantine, const std::string& namespace_,
                  Policies& policies, std::span<const Group> groups) const;

  std::map<std::string, Policies> followed_;   // by namespace
  std::map<std::string, std::string> unread_;  // by namespace: the first policy that was not read
  bool has_pods_ = false;
  std::vector<Peer> pods_;  // by number
  std::vector<size_t> unused_, deleted_;
  std::map<std::string, size_t> numbers_;  // by key
  ByNamespace by_namespace_;
  std::map<std::string, std::set<Holder>> holders_;  // by address
};

}  // namespace shoal::feed
