#pragma once
// Decides which objects a worker sees (docs/internals/workers.md). With these functions, Router
// keeps the result current for many workers, and testing/visible_set.hpp defines it. Pure.

#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::feed {

// The name of the feed in quarantine records. A worker gets neither the objects that a quarantined
// pod uses, nor the peers of a quarantined policy.
inline constexpr const char* feed_component = "feed";

inline constexpr std::string_view pods_prefix = "/pods/", nodes_prefix = "/nodes/";
inline constexpr std::string_view namespaces_prefix = "/namespaces/";
inline constexpr std::string_view policies_prefix = "networking.k8s.io/networkpolicies/";

// The resources of which a worker can get objects, sorted. It cannot read any other.
std::span<const std::string_view> fed_resources();

// Whether all workers may get objects of the resource of this key.
bool may_be_shared(std::string_view key);
// Returns the object or its reduced form if all workers get it, and null otherwise.
store::ObjectPtr shared_form(const objects::View& view, const store::ObjectPtr& object);

// Whether objects of the resource of this key can belong to a node. Pods do not count.
bool may_have_owner(std::string_view key);
// Returns the node to which a pod or such an object belongs, or an empty name.
NodeName owner_of(const objects::View& view, const store::Object& object);

// The objects that a worker gets because of one of its nodes or of their objects.
struct Grant {
  // It gets these whole, if they exist. A key that ends with a slash stands for all below it.
  std::vector<std::string> keys;
  // It gets the peers of the NetworkPolicies that isolate these pods (peer_index.hpp).
  std::vector<std::string> pods;
  // The grant must be computed again when one of these changes.
  std::vector<std::string> inputs;
  // The unfinished pods that do not get all their objects, because of the budget below. Sorted.
  std::vector<std::string> over_budget_pods;
  bool operator==(const Grant&) const = default;
};
Grant grant_of_node(const NodeName& node);
// The grant for the owner_of() an object. It depends only on that object.
Grant grant_of_owned(const objects::View& view, const std::string& key);

// The budget of the pods of one namespace on one node. Unfinished pods count first, and among equal
// ones the oldest. A pod beyond the first limit gets no other objects, and an object beyond the
// second one is omitted.
inline constexpr size_t references_max = 16384, referenced_bytes_max = 64u << 20;

// The distinct keys that each pod names, by the key of the pod. Keeping them only saves time.
struct PodReferences {
  Revision revision;
  bool finished = false;
  std::vector<std::string> keys;
};
using References = std::map<std::string, PodReferences>;
// Returns the grant for the pods of one namespace on one node, without these pods themselves.
Grant grant_of_pods(const objects::View& view, const objects::Quarantine& quarantine,
                    const NodeName& node, const std::string& namespace_, References& known);

// Returns a placeholder for an object that the replica cannot read. The worker cannot read it
// either.
store::ObjectPtr unreadable_form(const store::Object& object);
// Returns a reduced form of the object with this packed body.
store::ObjectPtr reduced_form(const store::Object& object, Bytes body);

}  // namespace shoal::feed
