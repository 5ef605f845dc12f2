// Adds what the StoragePool and the ReplicatedVolumes know to a diagnosis.

#include "actors/cluster/backup/rules/volume_names.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "tools/client/replicated/pool_overview.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

using ClaimCopy = objects::Typed<core::PersistentVolumeClaim>;

template <class T>
objects::Typed<T> on_path(const objects::View& view, const std::string& namespace_,
                          const Diagnosis& diagnosis, std::string_view prefix) {
  for (const auto& step : diagnosis.path)
    if (step.starts_with(prefix)) return view.get<T>(namespace_, step.substr(prefix.size()));
  return {};
}

// The diagnosis of a workload whose pods are ready names no pod.
std::set<std::string> claims_of_workload(const objects::View& view, const std::string& namespace_,
                                         const Diagnosis& diagnosis) {
  std::set<std::string> names;
  const auto add_pods_of = [&](const meta::ObjectMeta& owner) {
    for (const auto& pod : view.owned_by<core::Pod>(owner))
      for (const auto& name : claims_of(*pod)) names.insert(name);
  };
  if (const auto set = on_path<apps::StatefulSet>(view, namespace_, diagnosis, "statefulset/"))
    add_pods_of(set->metadata);
  if (const auto deployment = on_path<apps::Deployment>(view, namespace_, diagnosis, "deployment/"))
    for (const auto& set : view.owned_by<apps::ReplicaSet>(deployment->metadata))
      add_pods_of(set->metadata);
  return names;
}

std::vector<ClaimCopy> replicated_claims(const objects::View& view, const std::string& namespace_,
                                         const Diagnosis& diagnosis) {
  using Claim = core::PersistentVolumeClaim;
  std::vector claims{on_path<Claim>(view, namespace_, diagnosis, "persistentvolumeclaim/")};
  const auto pod = on_path<core::Pod>(view, namespace_, diagnosis, "pod/");
  if (pod && !claims[0] && !controllers::is_finished(*pod))
    for (const auto& name : claims_of(*pod)) claims.push_back(view.get<Claim>(namespace_, name));
  if (diagnosis.cause == no_problem)
    for (const auto& name : claims_of_workload(view, namespace_, diagnosis))
      claims.push_back(view.get<Claim>(namespace_, name));
  std::erase_if(claims, [&](const ClaimCopy& claim) {
    const std::string name = claim ? claim->spec.storageClassName.value_or("") : "";
    const auto storage = view.get<storage::StorageClass>("", name);
    return storage ? storage->provisioner != replicated::driver_name
                   : name != replicated::pool_name;
  });
  return claims;
}

bool may_mount(const objects::Typed<core::Node>& node) {
  const auto* value = node->metadata.labels.get(replicated::writer_label);
  return value && *value == "true";
}

std::string label_advice() {
  return fmt::format(
      "For replicated volumes, a node needs the package shoal-storage. A worker also needs your "
      "trust: kubectl label node NODE {}=true",
      replicated::writer_label);
}

struct ReplicatedCase {
  const objects::View& view;
  const core::PersistentVolumeClaim& claim;
  const core::Pod* pod;  // may be null
  const replicated::Redundancy& pool;
  const replicated::Space& space;
  const std::string subject = "claim " + claim.metadata.name;
  const objects::Typed<core::PersistentVolume> bound =
      view.get<core::PersistentVolume>("", claim.spec.volumeName);
  const objects::Typed<replicated::ReplicatedVolume> volume =
      view.get<replicated::ReplicatedVolume>(
          "", bound ? replicated::handle_of(*bound) : "pvc-" + std::string(claim.metadata.uid));

  std::optional<Diagnosis> awaited_pod() const {
    const auto& holders = volume->status.writer.pods;
    if (std::ranges::count(holders, pod->metadata.uid)) return std::nullopt;
    for (const auto& other : view.list<core::Pod>(claim.metadata.namespace_))
      if (std::ranges::count(holders, other->metadata.uid) &&
          replicated::must_wait_for(*pod, *other, claim))
        return Diagnosis{
            "VolumeInUse",
            subject + " is still used by pod " + other->metadata.name + ", which this pod replaces",
            {"Delete that pod, or wait until it has ended.",
             fmt::format(
                 "If both may write at the same time: kubectl annotate -n {} pvc/{} {}=true",
                 claim.metadata.namespace_, claim.metadata.name, replicated::shared_annotation)}};
    return std::nullopt;
  }

  std::optional<Diagnosis> writer_problem() const {
    if (!pod || pod->spec.nodeName.empty() || controllers::is_ready(*pod)) return std::nullopt;
    if (const auto node = view.get<core::Node>("", pod->spec.nodeName); node && !may_mount(node))
      return Diagnosis{"VolumeUnavailable",
                       "node " + pod->spec.nodeName + " may not mount " + subject,
                       {label_advice()}};
    const auto& writer = volume->status.writer;
    if (writer.phase == replicated::phase::fencing && writer.node != pod->spec.nodeName)
      return Diagnosis{"Starting", subject + " waits until Ceph has blocked node " + writer.node};
    if (!writer.node.empty() && writer.node != pod->spec.nodeName)
      return Diagnosis{"VolumeInUse",
                       subject + " has one writer at a time, and that is node " + writer.node,
                       {"Stop the pods that use it there. Give a Deployment one replica and the "
                        "strategy Recreate."}};
    if (writer.phase == replicated::phase::mounted) return awaited_pod();
    if (volume->status.problem.empty()) return Diagnosis{"Starting", subject + " is being mounted"};
    return Diagnosis{"VolumeUnavailable", subject + " cannot be mounted"};
  }

  std::optional<Diagnosis> problem() const {
    if (pool.state == "Disabled")
      return Diagnosis{"VolumeUnavailable",
                       subject + " needs replicated storage, which is not enabled",
                       {"Run: shoal storage enable"}};
    if (volume && space.is_lost(*volume))
      return Diagnosis{"VolumeLost",
                       "the data of " + subject + " is no longer in the pool",
                       {"Restore it from a backup: " + restore_command(claim)}};
    if (!pool.serves())
      return Diagnosis{"VolumeUnavailable",
                       "the storage of " + subject + " is not known to work",
                       {"Start the nodes that are down: shoal storage status",
                        "If their disks are gone for good: shoal storage enable --new, and then " +
                            restore_command(claim)}};
    if (!volume) return std::nullopt;
    // A pod does not wait for an expansion.
    if (space.awaits_room(*volume) && (volume->status.reservedBytes == 0 || !pod))
      if (const std::string refusal = space.refusal(*volume); !refusal.empty())
        return Diagnosis{space.is_too_full_for(*volume) ? "PoolFull" : "VolumeUnavailable",
                         subject + " does not get its space: " + refusal};
    if (bound && bound->metadata.annotations.contains(backup::restore_annotation))
      return Diagnosis{"Starting", "the data of " + subject + " is being restored"};
    if (volume->status.stalled)
      return Diagnosis{
          "VolumeUnavailable",
          "reads and writes of " + subject + " hang on node " + volume->status.writer.node,
          {"If the storage is healthy, check the network of that node, or reboot it."}};
    return writer_problem();
  }

  // A full volume may be the reason for another problem, such as a crash, so it does not hide that.
  void add_fullness(Diagnosis& diagnosis) const {
    const int32_t percent = volume->status.usedPercent;
    if (percent < replicated::nearly_full_percent) return;
    const std::string text = fmt::format(
        "{} is nearly full: at least {}% of its space or inodes are used", subject, percent);
    if (diagnosis.cause == no_problem) {
      diagnosis.cause = "VolumeNearlyFull";
      diagnosis.summary = text;
    } else {
      diagnosis.details.push_back("The " + text + ".");
    }
    diagnosis.fixes.push_back(
        fmt::format("Delete files, or raise the request: kubectl edit -n {} pvc/{}",
                    claim.metadata.namespace_, claim.metadata.name));
  }
};

}  // namespace

bool needs_pool(const objects::View& view, const std::string& namespace_,
                const Diagnosis& diagnosis) {
  return !replicated_claims(view, namespace_, diagnosis).empty();
}

Diagnosis with_pool(const objects::View& view, const std::string& namespace_, Diagnosis diagnosis,
                    int64_t now_s) {
  const auto pool = replicated::redundancy_of(view, now_s);
  const auto pod = on_path<core::Pod>(view, namespace_, diagnosis, "pod/");
  const auto space = view.derived<replicated::Space>();
  bool is_final = diagnosis.cause == "Terminating" || diagnosis.cause == "Quarantined" ||
                  diagnosis.cause == "NodeNotReady";
  for (const auto& claim : replicated_claims(view, namespace_, diagnosis)) {
    const ReplicatedCase each{view, *claim, pod.value.get(), pool, *space};
    if (auto problem = each.problem(); problem && !is_final) {
      is_final = true;
      problem->path = diagnosis.path;
      diagnosis = std::move(*problem);
    }
    if (!each.volume || space->is_lost(*each.volume)) continue;
    each.add_fullness(diagnosis);
    if (const auto& text = each.volume->status.problem; !text.empty())
      diagnosis.details.push_back("The volume of " + each.subject + " reports: " + text);
    diagnosis.details.push_back("The storage of " + each.subject + " is " + pool.text + ".");
  }
  const auto lacks_label = [&](const scheduler::NodeReasons& refused) {
    const auto node = view.get<core::Node>("", refused.node);
    return node && !may_mount(node);
  };
  if (diagnosis.cause == "VolumeUnavailable" && needs_pool(view, namespace_, diagnosis) &&
      std::ranges::any_of(diagnosis.nodes, lacks_label))
    diagnosis.fixes.push_back(label_advice());
  return diagnosis;
}

}  // namespace shoal::advice
