#pragma once
// Allocates node ports. Like a ClusterIP, each port belongs to one Service. The transaction that
// writes the Service also claims its ports. Pure.

#include <optional>

#include "schema/base/random.hpp"
#include "schema/base/status.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/log/transaction.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// The seed for the choice of free addresses and ports. A dry run has none. As in Kubernetes, a dry
// run gets values that no Service can have.
using AllocationSeed = std::optional<Seed>;

// Assigns a node port to each port of a Service of type NodePort or LoadBalancer: the requested
// one, the one it already has, or a free one. Adds claims for new ports to the transaction and
// releases ports that are no longer used. `old` is null for a new Service.
Status allocate_node_ports(const objects::View& view, AllocationSeed seed, const core::Service* old,
                           core::Service& service, log::Transaction& transaction);

// Releases the ports of a Service in the transaction that deletes it.
void release_node_ports(const core::Service& service, log::Transaction& transaction);

}  // namespace shoal::api
