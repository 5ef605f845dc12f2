#pragma once
// Allocates ClusterIPs. Each address belongs to one Service. The transaction that creates the
// Service also claims the address, so two API servers cannot assign the same address to two
// Services. Pure.

#include "actors/api/writes/admission/write_context.hpp"
#include "actors/api/writes/registry/node_ports.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/log/transaction.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// The holder's name in claims of addresses and node ports.
inline std::string claim_holder(const core::Service& service) {
  return service.metadata.namespace_ + "/" + service.metadata.name;
}

inline AllocationSeed allocation_seed(const WriteContext& context) {
  return context.dry_run ? AllocationSeed() : AllocationSeed(context.seed);
}

// Allocates everything a Service of its type needs: its ClusterIP and its node ports
// (node_ports.hpp). `old` is null for a new Service. For an update, only the differences are
// claimed and released. Returns Invalid if the update would change the ClusterIP.
Status allocate_for_service(const objects::View& view, AllocationSeed seed,
                            const core::Service* old, core::Service& service,
                            log::Transaction& transaction);
// Releases all addresses and ports of a Service in the transaction that deletes it.
void release_service(const core::Service& service, log::Transaction& transaction);

// Assigns a ClusterIP to a new Service, the requested one or a free one, and adds the claim.
// Services without a ClusterIP (headless, ExternalName) are not changed. Returns Invalid, with the
// cause that Kubernetes gives, if the address is in use or outside of the range.
Status claim_cluster_ip(const objects::View& view, AllocationSeed seed, core::Service& service,
                        log::Transaction& transaction);

// Releases the address of a Service in the transaction that deletes it.
void release_cluster_ip(const core::Service& service, log::Transaction& transaction);

}  // namespace shoal::api
