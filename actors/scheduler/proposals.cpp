#include "actors/scheduler/proposals.hpp"

#include <map>

#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/scheduler/devices/reservations.hpp"
#include "actors/scheduler/model/work_marks.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::scheduler {
namespace {

using objects::View;

constexpr size_t group_bytes_max = 3u << 20;
static_assert(group_bytes_max < log::transaction_bytes_max);

size_t bytes_of(const log::Transaction& transaction) {
  size_t bytes = 0;
  for (const auto& write : transaction.writes) bytes += write.body ? write.body->size() : 0;
  return bytes;
}

void merge(Proposal& proposal, log::Transaction more) {
  proposal.bytes += bytes_of(more);
  auto& into = proposal.transaction;
  for (auto& precondition : more.preconditions)
    into.preconditions.push_back(std::move(precondition));
  for (auto& write : more.writes) into.writes.push_back(std::move(write));
  for (auto& record : more.records) into.records.push_back(std::move(record));
}

Proposal fenced(const api::WriteContext& context, const log::precondition::AtShardEpoch& fence) {
  Proposal proposal;
  proposal.transaction.user = context.caller.user;
  proposal.transaction.preconditions.push_back(fence);
  return proposal;
}

void set_condition(core::Pod& pod, std::string_view type, std::string_view status,
                   std::string_view reason, const std::string& message, WallTime now) {
  auto& conditions = pod.status.conditions;
  const auto found = std::ranges::find(conditions, type, &core::PodCondition::type);
  auto& condition = found == conditions.end() ? conditions.emplace_back() : *found;
  if (condition.status != status)
    condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
  condition.type = type;
  condition.status = status;
  condition.reason = reason;
  condition.message = message;
  condition.observedGeneration = pod.metadata.generation;
}

class Planner {
 public:
  Planner(const api::WriteContext& context, const objects::View& view,
          const log::precondition::AtShardEpoch& fence)
      : context_(context), view_(view), fence_(fence) {}

  void bind(size_t at, const PendingPod& pod, const Decision& decision, size_t node_pods_max) {
    const NodeName& node = decision.node;
    SHOAL_INVARIANT(!node.empty() && decision.victims.empty(),
                    "a binding has a node and no victims");
    auto [found, added] = of_node_.try_emplace(node, out_.list.size());
    if (added) {
      auto& proposal = out_.list.emplace_back(fenced(context_, fence_));
      require_node(proposal, node);
    }
    auto& proposal = out_.list[found->second];
    if (proposal.pods.size() >= node_pods_max) return;  // left for the next round
    if (!reservations_.can_add(found->second, decision.claims)) return;
    auto planned = api::plan_bind(context_, view_, pod.namespace_, pod.name, node);
    if (!planned.ok()) {
      out_.impossible.emplace_back(at, planned.status());
      return;
    }
    const size_t bytes = planned->transaction.writes.at(0).body->size();
    if (!proposal.pods.empty() && proposal.bytes + bytes > proposal_bytes_max) return;
    if (auto status = reserve(proposal, found->second, pod, decision); !status.ok()) {
      out_.impossible.emplace_back(at, std::move(status));
      return;
    }
    merge(proposal, std::move(planned->transaction));
    proposal.pods.push_back(at);
  }

  void bind_group(const std::vector<PendingPod>& batch, const std::vector<Decision>& decisions) {
    auto proposal = fenced(context_, fence_);
    Status fault;
    for (size_t at = 0; at < batch.size(); ++at) {
      if (decisions[at].diagnosis) continue;
      proposal.pods.push_back(at);
      if (proposal.bytes > group_bytes_max) continue;
      const WorkMark mark = mark_pod(batch[at]);
      require_node(proposal, decisions[at].node);
      auto planned =
          api::plan_bind(context_, view_, batch[at].namespace_, batch[at].name, decisions[at].node);
      if (planned.ok())
        merge(proposal, std::move(planned->transaction));
      else
        fault = planned.status();
      if (fault.ok()) fault = reserve(proposal, out_.list.size(), batch[at], decisions[at]);
    }
    if (proposal.bytes > group_bytes_max)
      fault = {Code::too_large, "the pods of the group exceed 3 MiB in total; use smaller groups"};
    if (fault.ok()) return out_.list.push_back(std::move(proposal));
    reservations_.writes.clear();
    for (const size_t at : proposal.pods) out_.impossible.emplace_back(at, fault);
  }

  void postpone(size_t at, const PendingPod& pod, const Decision& decision) {
    // A group is never split, so it can be larger than any other batch.
    if (postponed_bytes_ > 2 * group_bytes_max && decision.nomination.node.empty()) return;
    postponed_bytes_ += stored_size(view_, pod);
    auto proposal = fenced(context_, fence_);
    if (auto status = add_writes(proposal, pod, decision); !status.ok()) {
      out_.impossible.emplace_back(at, std::move(status));
      return;
    }
    if (proposal.transaction.writes.empty()) return;
    proposal.pods.push_back(at);
    out_.list.push_back(std::move(proposal));
  }

  Proposals take() {
    for (auto& [uid, write] : reservations_.writes)
      merge(out_.list[write.proposal], std::move(write.transaction));
    std::erase_if(out_.list, [](const Proposal& proposal) { return proposal.pods.empty(); });
    return std::move(out_);
  }

 private:
  // `position` is that of the proposal in the list.
  Status reserve(Proposal& proposal, size_t position, const PendingPod& pod,
                 const Decision& decision) {
    SHOAL_ASSIGN(const size_t bytes,
                 reservations_.add(context_, view_, position, pod, decision.claims));
    proposal.bytes += bytes;
    return {};
  }

  void require_node(Proposal& proposal, const NodeName& node) const {
    proposal.binds = true;
    proposal.transaction.preconditions.push_back(
        log::precondition::PlacementSequence{node, view_.snapshot().placement_sequence(node)});
  }

  template <class T>
  Status update(Proposal& proposal, T next, api::Part part) const {
    const auto namespace_ = next.metadata.namespace_, name = next.metadata.name;
    SHOAL_ASSIGN(auto planned, api::plan_update(context_, view_, View::kind_of<T>(), namespace_,
                                                name, schema::Box::of(std::move(next)), part));
    if (!planned.unchanged) merge(proposal, std::move(planned.transaction));
    return {};
  }

  Status add_writes(Proposal& proposal, const PendingPod& pod, const Decision& decision) const {
    const auto stored = view_.get<core::Pod>(pod.namespace_, pod.name);
    if (!stored) return {};
    // Nothing is deleted or provisioned for a pod that has been deleted or bound meanwhile.
    proposal.transaction.preconditions.push_back(log::precondition::AtRevision{
        objects::key_of(View::kind_of<core::Pod>(), pod.namespace_, pod.name), stored.revision});
    const auto& [node, for_volumes] = decision.nomination;
    core::Pod next = *stored;
    next.status.nominatedNodeName = node;
    set_condition(next, "PodScheduled", "False",
                  for_volumes ? waiting_for_volumes_reason : "Unschedulable",
                  decision.diagnosis->message, context_.now);
    if (next.status != stored->status) {
      // Without a nomination, the status only informs users, so an error does not matter.
      const auto status = update(proposal, std::move(next), api::Part::status);
      if (!status.ok() && !node.empty()) return status;
    }
    for (const auto& choice : decision.volumes)
      SHOAL_TRY(request_volume(proposal, pod.namespace_, choice, node));
    for (const auto& victim : decision.victims) {
      if (proposal.bytes > proposal_bytes_max) break;  // the next attempt deletes the others
      SHOAL_TRY(preempt(proposal, victim, stored->spec.schedulerName));
    }
    return {};
  }

  // The volume binder or a provisioner sees the request, and binds the claim.
  Status request_volume(Proposal& proposal, const std::string& namespace_,
                        const VolumeChoice& choice, const NodeName& node) const {
    const auto claim = view_.get<core::PersistentVolumeClaim>(namespace_, choice.claim);
    if (!claim) return {Code::not_found, "claim " + choice.claim + " cannot be read"};
    if (choice.volume.empty()) {
      auto next = *claim;
      next.metadata.annotations[selected_node_annotation] = node;
      return update(proposal, std::move(next), api::Part::main);
    }
    const auto volume = view_.get<core::PersistentVolume>("", choice.volume);
    if (!volume) return {Code::not_found, "volume " + choice.volume + " cannot be read"};
    proposal.transaction.preconditions.push_back(log::precondition::AtRevision{
        objects::key_of(View::kind_of<core::PersistentVolumeClaim>(), namespace_, choice.claim),
        claim.revision});
    auto next = *volume;
    next.metadata.annotations["pv.kubernetes.io/bound-by-controller"] = "yes";
    auto& reference = next.spec.claimRef.emplace();
    reference.apiVersion = "v1";
    reference.kind = "PersistentVolumeClaim";
    reference.namespace_ = namespace_;
    reference.name = choice.claim;
    reference.uid = claim->metadata.uid;
    reference.resourceVersion = claim->metadata.resourceVersion;
    return update(proposal, std::move(next), api::Part::main);
  }

  Status preempt(Proposal& proposal, const std::string& key, const std::string& scheduler) const {
    const auto& kind = View::kind_of<core::Pod>();
    const auto slash = key.find('/');
    SHOAL_ASSIGN(auto planned, api::plan_remove(context_, view_, kind, key.substr(0, slash),
                                                key.substr(slash + 1), {}));
    auto& victim = planned.object.as<core::Pod>();
    if (!planned.removed) {
      set_condition(victim, "DisruptionTarget", "True", "PreemptionByScheduler",
                    scheduler + ": preempting to accommodate a higher priority pod", context_.now);
      planned.transaction.writes.clear();
      api::put_object(view_, kind, planned.object, api::FreeCapacity::unchanged,
                      planned.transaction);
    }
    proposal.victims.push_back(
        {victim.metadata.namespace_, victim.metadata.name, victim.metadata.uid});
    merge(proposal, std::move(planned.transaction));
    return {};
  }

  const api::WriteContext& context_;
  const objects::View& view_;
  const log::precondition::AtShardEpoch& fence_;
  std::map<NodeName, size_t> of_node_;
  Reservations reservations_;
  size_t postponed_bytes_ = 0;
  Proposals out_;
};

}  // namespace

size_t stored_size(const objects::View& view, const PendingPod& pod) {
  const auto key = objects::key_of(View::kind_of<core::Pod>(), pod.namespace_, pod.name);
  const auto stored = view.snapshot().get(key);
  return stored ? store::body_size(*stored) : 0;
}

api::Caller scheduler_caller() {
  api::Caller caller;
  caller.user = "system:kube-scheduler";
  caller.groups = {std::string(api::group_authenticated)};
  return caller;
}

Proposals plan_round(const api::WriteContext& context, const objects::View& view,
                     const log::precondition::AtShardEpoch& fence,
                     const std::vector<PendingPod>& batch, const std::vector<Decision>& decisions,
                     size_t node_pods_max) {
  Planner planner(context, view, fence);
  const bool is_group = !batch.empty() && !batch.front().cls->group.empty();
  if (is_group) planner.bind_group(batch, decisions);
  for (size_t i = 0; i < batch.size(); ++i) {
    const WorkMark mark = mark_pod(batch[i]);
    if (decisions[i].diagnosis)
      planner.postpone(i, batch[i], decisions[i]);
    else if (!is_group)
      planner.bind(i, batch[i], decisions[i], node_pods_max);
  }
  return planner.take();
}

void combine_bindings(std::vector<Proposal>& proposals, size_t nodes_max) {
  constexpr size_t combined_pods_max = 32;
  size_t nodes = 0;
  for (auto& next : std::exchange(proposals, {})) {
    Proposal* last = proposals.empty() ? nullptr : &proposals.back();
    if (last && last->binds && next.binds && ++nodes <= nodes_max &&
        last->pods.size() + next.pods.size() <= combined_pods_max &&
        last->bytes + next.bytes <= proposal_bytes_max) {
      std::erase(next.transaction.preconditions,
                 last->transaction.preconditions.front());  // the fence
      merge(*last, std::move(next.transaction));
      last->pods.insert(last->pods.end(), next.pods.begin(), next.pods.end());
    } else {
      proposals.push_back(std::move(next));
      nodes = 1;
    }
  }
}

journal::Cause cause_of(const Proposal& proposal) {
  const auto bound = [](const log::Write& write) -> std::string {
    const auto node = std::ranges::find(write.indexes, "node", &log::IndexKey::index);
    return node == write.indexes.end() ? "reserved for a pod" : "bound to " + node->value;
  };
  if (proposal.binds) return {{journal::Trigger::version}, "", bound};
  // The first precondition on a version is that of the pod that waits.
  for (const auto& precondition : proposal.transaction.preconditions)
    if (const auto* pod = std::get_if<log::precondition::AtRevision>(&precondition))
      return {{journal::Trigger::change, pod->revision},
              proposal.victims.empty() ? "the pod cannot be bound yet" : "preemption"};
  return {};
}

std::string assigned_message(const PendingPod& pod, const NodeName& node) {
  return "Successfully assigned " + pod_key(pod.namespace_, pod.name) + " to " + node;
}

}  // namespace shoal::scheduler
