#include "actors/scheduler/devices/reservations.hpp"

#include <algorithm>

#include "actors/api/writes/registry/write_steps.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "storage/objects/key.hpp"

namespace shoal::scheduler {
namespace {

using resource::ResourceClaim;

// Keeps an allocated claim until the controller has released its devices.
constexpr std::string_view claim_finalizer = "resource.kubernetes.io/delete-protection";

Result<log::Transaction> plan_claim_write(const api::WriteContext& context,
                                          const objects::View& view,
                                          const objects::Typed<ResourceClaim>& stored,
                                          const ResourceClaim& next) {
  const auto& kind = objects::View::kind_of<ResourceClaim>();
  const auto& metadata = next.metadata;
  SHOAL_ASSIGN(auto planned,
               api::plan_update(context, view, kind, metadata.namespace_, metadata.name,
                                schema::Box::of(next), api::Part::status));
  if (planned.unchanged) {
    planned.transaction.preconditions.push_back(log::precondition::AtRevision{
        objects::key_of(kind, metadata.namespace_, metadata.name), stored.revision});
  } else if (!stored->status.allocation &&
             !std::ranges::count(metadata.finalizers, claim_finalizer)) {
    planned.object.as<ResourceClaim>().metadata.finalizers.emplace_back(claim_finalizer);
    planned.transaction.writes.clear();
    api::put_object(view, kind, planned.object, api::FreeCapacity::unchanged, planned.transaction);
  }
  return std::move(planned.transaction);
}

}  // namespace

void reserve_for(const PendingPod& pod, ResourceClaim& claim) {
  auto& consumers = claim.status.reservedFor;
  if (!std::ranges::count(consumers, pod.uid, &resource::ResourceClaimConsumerReference::uid))
    consumers.push_back({"", "pods", pod.name, pod.uid});
}

bool Reservations::can_add(size_t proposal, const std::vector<ClaimPtr>& claims) const {
  return std::ranges::all_of(claims, [&](const ClaimPtr& claim) {
    const auto found = writes.find(claim->metadata.uid);
    return found == writes.end() || found->second.proposal == proposal;
  });
}

Result<size_t> Reservations::add(const api::WriteContext& context, const objects::View& view,
                                 size_t proposal, const PendingPod& pod,
                                 const std::vector<ClaimPtr>& claims) {
  std::vector<Write> added;
  size_t bytes = 0;
  for (const ClaimPtr& assumed : claims) {
    const auto& metadata = assumed->metadata;
    const auto stored = view.get<ResourceClaim>(metadata.namespace_, metadata.name);
    if (!stored)
      return Status(Code::not_found, "resourceclaim " + metadata.name + " cannot be read");
    // The assumed claim may also name pods that this transaction does not bind.
    const auto earlier = writes.find(metadata.uid);
    auto next =
        std::make_shared<ResourceClaim>(earlier == writes.end() ? *stored : *earlier->second.claim);
    if (!next->status.allocation) {
      next->status.allocation = assumed->status.allocation;
      next->status.allocation->allocationTimestamp =
          api::Time::from_unix_ns(to_unix_ns(context.now));
    }
    reserve_for(pod, *next);
    SHOAL_ASSIGN(auto transaction, plan_claim_write(context, view, stored, *next));
    for (const auto& write : transaction.writes)
      if (earlier == writes.end()) bytes += write.body->size();
    added.push_back({proposal, std::move(next), std::move(transaction)});
  }
  for (const Write& write : added) writes[write.claim->metadata.uid] = write;
  return bytes;
}

}  // namespace shoal::scheduler
