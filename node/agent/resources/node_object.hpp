#pragma once
// Computes the Node object and the Lease of this node. Pure.

#include "node/agent/parts/setup.hpp"
#include "node/agent/resources/resource_state.hpp"
#include "schema/kinds/coordination/coordination.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::agent {

inline constexpr std::string_view kubelet_version = "v1.37.2";
inline constexpr std::string_view lease_namespace = "kube-node-lease";
inline constexpr Duration lease_renewal = 40s;
inline constexpr int32_t lease_duration_s = 160;  // clients wait for four renewals

core::Node new_node(const AgentSetup& setup);
// Updates the labels that this node manages, a missing provider ID or range of pod addresses, and
// the annotation with the host of a simulated node. Others are not changed. Returns false if
// nothing has changed.
bool correct_labels(const AgentSetup& setup, core::Node& node);
// Sets the capacity and the allocatable resources.
void set_resources(const AgentSetup& setup, core::NodeStatus& status);
// Returns the new status. It is equal to `stored` if nothing has to be written.
core::NodeStatus node_status(const AgentSetup& setup, const runtime::Capabilities& runtime,
                             const core::NodeStatus& stored, const NodeReport& report, bool ready,
                             WallTime now);
// Removes the address that the node had before it moved. Call this only after a start: later, an
// unknown address in its place comes from a cloud controller.
void remove_former_address(const AgentSetup& setup, core::NodeStatus& status);
bool is_ready(const core::Node& node);
NodeReport report_in(const core::NodeStatus& status);
// Returns the 50 largest images with up to 5 names each, in a stable order.
std::vector<core::ContainerImage> node_images(runtime::ImageList list);
// Returns the reasons of the Events for a change of the conditions.
std::vector<std::string> node_events(const core::NodeStatus& before, const core::NodeStatus& after);
coordination::Lease node_lease(const AgentSetup& setup, const coordination::Lease* stored,
                               const Uid& node_uid, WallTime now);

}  // namespace shoal::agent
