#include "actors/controllers/resource_claim/resource_claim.hpp"

#include <algorithm>

#include "actors/controllers/framework/name_hash.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "actors/controllers/framework/slow_start.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view entry_annotation = "resource.kubernetes.io/pod-claim-name";
// The scheduler adds it when it allocates devices.
constexpr std::string_view allocation_finalizer = "resource.kubernetes.io/delete-protection";
constexpr size_t claim_prefix_max = 52;  // with the hash, 63 characters
constexpr size_t consumers_max = 256;    // a limit of the API

bool lacks_claim(const core::Pod& pod, const core::PodResourceClaim& entry) {
  return entry.resourceClaimTemplateName && is_active(pod) &&
         std::ranges::count(pod.status.resourceClaimStatuses, entry.name,
                            &core::PodResourceClaimStatus::name) == 0;
}

// Returns the first entry of the pod that still needs a claim from the template, or null.
const core::PodResourceClaim* waiting_entry(const core::Pod& pod, const std::string& template_) {
  for (const auto& entry : pod.spec.resourceClaims)
    if (entry.resourceClaimTemplateName == template_ && lacks_claim(pod, entry)) return &entry;
  return nullptr;
}

objects::Unit create_claim(const resource::ResourceClaimTemplate& from, core::Pod pod) {
  const std::string entry = waiting_entry(pod, from.metadata.name)->name;
  std::string prefix = (pod.metadata.name + "-" + entry).substr(0, claim_prefix_max);
  if (prefix.ends_with('.')) prefix.pop_back();
  const std::string name = prefix + "-" + name_hash(pod.metadata.uid + entry, 0);
  resource::ResourceClaim claim;
  claim.metadata.name = name;
  claim.metadata.namespace_ = pod.metadata.namespace_;
  claim.metadata.labels = from.spec.metadata.labels;
  claim.metadata.annotations = from.spec.metadata.annotations;
  claim.metadata.annotations[entry_annotation] = entry;
  claim.metadata.ownerReferences.push_back(
      controller_reference(objects::View::kind_of<core::Pod>(), pod.metadata));
  claim.spec = from.spec.spec;
  pod.status.resourceClaimStatuses.push_back({entry, name});
  auto unit = objects::unit_of(objects::create_of(std::move(claim)), "create claim " + name);
  unit.operations.push_back(objects::update_status_of(std::move(pod)));
  return unit;
}

void enqueue_templates(const ObjectChange& seen, const objects::View&,
                       std::vector<ObjectName>& out) {
  if (!seen.after) return;
  const auto& pod = seen.after->as<core::Pod>();
  for (const auto& entry : pod.spec.resourceClaims)
    if (lacks_claim(pod, entry))
      out.push_back({&objects::View::kind_of<resource::ResourceClaimTemplate>(),
                     pod.metadata.namespace_, *entry.resourceClaimTemplateName});
}

void enqueue_claims(const ObjectChange& seen, const objects::View&, std::vector<ObjectName>& out) {
  const auto enqueue = [&](const auto& entries) {
    for (const auto& entry : entries)
      if (entry.resourceClaimName)
        out.push_back({&objects::View::kind_of<resource::ResourceClaim>(),
                       seen.metadata().namespace_, *entry.resourceClaimName});
  };
  const auto& pod = (seen.after ? seen.after : seen.before)->as<core::Pod>();
  enqueue(pod.spec.resourceClaims);
  enqueue(pod.status.resourceClaimStatuses);
  if (seen.before) enqueue(seen.before->as<core::Pod>().status.resourceClaimStatuses);
}

// The scheduler reserves a claim when it binds the pod, so these pods have bypassed it.
void add_bound_pods(const objects::View& view, const meta::ObjectMeta& claim,
                    std::vector<resource::ResourceClaimConsumerReference>& consumers) {
  const auto names_claim = [&](const auto& entry) { return entry.resourceClaimName == claim.name; };
  const auto* owner = controller_of(claim);
  const bool of_one_pod = owner && owner->kind == "Pod";
  const auto pods = of_one_pod
                        ? std::vector{view.get<core::Pod>(claim.namespace_, owner->name)}
                        : pods_with_claim(view, claim.namespace_, ClaimKind::resource, claim.name);
  for (const auto& pod : pods) {
    if (!pod || pod->spec.nodeName.empty() || !is_active(*pod)) continue;
    const Uid& uid = pod->metadata.uid;
    const bool uses = std::ranges::any_of(pod->spec.resourceClaims, names_claim) ||
                      (of_one_pod && owner->uid == uid &&
                       std::ranges::any_of(pod->status.resourceClaimStatuses, names_claim));
    if (uses && consumers.size() < consumers_max &&
        !std::ranges::count(consumers, uid, &resource::ResourceClaimConsumerReference::uid))
      consumers.push_back({"", "pods", pod->metadata.name, uid});
  }
}

}  // namespace

ResourceClaimTemplateController::Observed ResourceClaimTemplateController::observe(
    const objects::View& view, const ObjectName& object) {
  Observed observed{view.get<Primary>(object.namespace_, object.name), {}};
  if (!observed.template_) return observed;
  observed.pods =
      pods_with_claim(view, object.namespace_, ClaimKind::resource_template, object.name);
  std::erase_if(observed.pods, [&](const auto& pod) { return !waiting_entry(*pod, object.name); });
  return observed;
}

objects::Plan ResourceClaimTemplateController::reconcile(const Observed& observed,
                                                         const Inputs& inputs) {
  objects::Plan plan;
  for (const auto& pod : observed.pods)
    if (plan.units.size() < pods_burst_max)
      plan.units.push_back(create_claim(*observed.template_, *pod));
  for (const auto& refused : inputs.last.reasons)
    if (refused.status.code() != Code::conflict)
      plan.reports.push_back({true, "FailedResourceClaimCreation", refused.status.message()});
  return plan;
}

std::vector<Watch> ResourceClaimTemplateController::watches() {
  return {watch<core::Pod>(enqueue_templates)};
}

ResourceClaimController::Observed ResourceClaimController::observe(const objects::View& view,
                                                                   const ObjectName& object) {
  Observed observed{view.get<Primary>(object.namespace_, object.name), {}};
  if (!observed.claim) return observed;
  const auto has_ended = [&](const auto& reference) {
    const auto pod = view.get<core::Pod>(object.namespace_, reference.name);
    return !pod || pod->metadata.uid != reference.uid || is_finished(*pod) ||
           (is_terminating(pod->metadata) && pod->spec.nodeName.empty());
  };
  for (const auto& consumer : observed.claim->status.reservedFor)
    if (!consumer.apiGroup.empty() || consumer.resource != "pods" || !has_ended(consumer))
      observed.consumers.push_back(consumer);
  if (observed.claim->status.allocation && !is_terminating(observed.claim->metadata))
    add_bound_pods(view, observed.claim->metadata, observed.consumers);
  const auto* owner = controller_of(observed.claim->metadata);
  observed.owner_ended =
      owner && owner->apiVersion == "v1" && owner->kind == "Pod" && has_ended(*owner);
  return observed;
}

objects::Plan ResourceClaimController::reconcile(const Observed& observed, const Inputs&) {
  objects::Plan plan;
  if (!observed.claim) return plan;
  Primary next = *observed.claim;
  const bool is_protected = std::ranges::count(next.metadata.finalizers, allocation_finalizer) > 0;
  const bool released = observed.consumers.empty() &&
                        (!next.status.reservedFor.empty() || is_terminating(next.metadata));
  next.status.reservedFor = observed.consumers;
  if (released && is_protected) next.status = {};
  // The finalizer stays until the deletion: a scheduler may have added it for its next allocation.
  if (!(next.status == observed.claim->status)) {
    plan.units.push_back(
        objects::unit_of(objects::update_status_of(std::move(next)),
                         released ? "release the claim" : "update the reservations"));
  } else if (released && is_protected) {
    std::erase(next.metadata.finalizers, allocation_finalizer);
    plan.units.push_back(
        objects::unit_of(objects::update_of(std::move(next)), "allow the deletion"));
  } else if (observed.consumers.empty() && observed.owner_ended && !is_terminating(next.metadata)) {
    plan.units.push_back(objects::unit_of(objects::remove_of(next), "its pod has ended"));
  }
  return plan;
}

std::vector<Watch> ResourceClaimController::watches() {
  return {watch<core::Pod>(enqueue_claims)};
}

}  // namespace shoal::controllers
