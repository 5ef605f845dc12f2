#pragma once
// An outline is a Pod or a Node of which only a few fields are decoded; all others are unset. It
// costs a fraction of the time and memory of the whole object. Controllers use outlines where one
// reconcile reads hundreds of objects. An outline must never be written back. Pure.
//
//   Pod   metadata: name, namespace, uid, resourceVersion, labels, annotations, ownerReferences,
//                   finalizers, creationTimestamp, deletionTimestamp, deletionGracePeriodSeconds
//         spec:     nodeName, schedulerName, hostname, subdomain, resourceClaims,
//                   volumes (name, ephemeral, persistentVolumeClaim)
//         status:   phase, podIP, conditions (type, status, reason, lastTransitionTime),
//                   containerStatuses (containerID, restartCount),
//                   initContainerStatuses (restartCount), resourceClaimStatuses
//   Node  metadata: name, resourceVersion, labels
//         spec:     taints
//         status:   conditions (type, status), volumesAttached

#include <functional>
#include <string_view>
#include <vector>

#include "storage/objects/view.hpp"

namespace shoal::core {
struct Node;
struct Pod;
}  // namespace shoal::core

namespace shoal::objects {

// Like View::get().
Typed<core::Pod> get_pod_outline(const View& view, std::string_view namespace_,
                                 std::string_view name);
Typed<core::Node> get_node_outline(const View& view, std::string_view name);

using OutlineTest = std::function<bool(const core::Pod& outline)>;

// Like View::owned_by(), but returns only the outline of a pod if `suffices` is true for it.
std::vector<Typed<core::Pod>> owned_pod_outlines(const View& view, Owner owner,
                                                 const OutlineTest& suffices);
// Visits the pods of a namespace until `visit` returns false.
void each_pod_outline(const View& view, std::string_view namespace_, const OutlineTest& visit);
// Returns the first `max` whole pods of a namespace whose outlines pass the test.
std::vector<Typed<core::Pod>> pods_by_outline(const View& view, std::string_view namespace_,
                                              const OutlineTest& wanted, size_t max = SIZE_MAX);
std::vector<Typed<core::Node>> node_outlines(const View& view);
// Visits the nodes until `visit` returns false.
void each_node_outline(const View& view, const std::function<bool(const core::Node&)>& visit);

// The cache holds outlines as objects of kinds of their own. Their boxes have the whole type.
const schema::Kind& pod_outline_kind();
// Returns the kind that `kind` is an outline of, or else `kind` itself.
const schema::Kind& whole_kind(const schema::Kind& kind);

}  // namespace shoal::objects
