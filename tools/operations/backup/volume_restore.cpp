#include "tools/operations/backup/volume_restore.hpp"

#include <fmt/format.h>

#include <set>

#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "actors/controllers/replicated_volume/replicated_volume.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "tools/operations/backup/volume_overview.hpp"

namespace shoal::backup {
namespace {

constexpr const char* volumes_path = "/api/v1/persistentvolumes";
constexpr const char* origin_annotation = "shoal.dev/restored-from-node";
constexpr const char* local_provisioner = "local-path.shoal.dev";

// Returns 0 without a suitable backup. Times count only if the user has named one.
int64_t merit_of(const Repository& repository, const RestoreWish& wish) {
  if (wish.at_s == 0) return int64_t(!repository.content.backups.empty());
  int64_t last_s = 0;
  for (const GoodBackup& backup : repository.content.backups)
    if (backup.time_s <= wish.at_s) last_s = std::max(last_s, backup.time_s);
  return last_s;
}

// After the restore of a cluster, the bucket can have snapshots that no repository lists. So one
// without any is the last resort, and the node chooses the snapshot.
Result<Repository> choose_repository(const objects::View& view, const RestoreWish& wish) {
  const auto merit = [&](const Repository& each) { return merit_of(each, wish); };
  const std::string name = wish.namespace_ + "/" + wish.claim;
  auto all = all_repositories(view);
  std::erase_if(all, [&](const Repository& each) { return each.claim != name; });
  // A damaged one may have the newest backup, so no other may take its place.
  for (const auto& each : all)
    if (each.is_damaged) return Status(Code::conflict, each.error);
  std::set<std::string> claims;  // with backups
  for (const auto& each : all)
    if (!each.content.backups.empty()) claims.insert(each.claim_uid);
  const auto target = view.get<core::PersistentVolumeClaim>(wish.namespace_, wish.target);
  if (target && (wish.own_only || (wish.at_s == 0 && claims.contains(target->metadata.uid))))
    std::erase_if(all, [&](const auto& each) { return each.claim_uid != target->metadata.uid; });
  else if (wish.at_s == 0 && claims.size() > 1)
    return Status(Code::conflict,
                  "several claims had this name, and the newest may have started empty; pass --at "
                  "with a time from `shoal volume list " +
                      name + "`");
  if (all.empty()) return Status(Code::not_found, "it has no backup; see `shoal volume list`");
  std::ranges::sort(all, {}, [](const auto& each) { return std::pair(each.rank, each.created_s); });
  Repository best = all.front();
  for (const auto& each : all)
    if (merit(each) > 0 && merit(each) >= merit(best)) best = each;
  if (merit(best) == 0 && !best.content.backups.empty())
    return Status(Code::not_found, "no backup is that old; see `shoal volume list " + name + "`");
  return best;
}

// Volumes that shared a node stay together, because a pod may need them all.
Result<std::string> choose_node(const objects::View& view, const RestoreWish& wish,
                                const std::string& origin) {
  if (!wish.node.empty()) {
    if (is_node_ready(view, wish.node)) return wish.node;
    return Status(Code::conflict, "node " + wish.node + " does not exist or is not ready");
  }
  std::map<std::string, int> volumes;  // of each candidate
  for (const auto& node : view.list<core::Node>(""))
    if (is_node_ready(view, node->metadata.name) && !node->spec.unschedulable &&
        node->spec.taints.empty())
      volumes[node->metadata.name] = 0;
  if (volumes.empty())
    return Status(Code::conflict, "no node is ready and has no taints; pass --node");
  if (volumes.contains(origin)) return origin;
  for (const auto& volume : view.list<core::PersistentVolume>("")) {
    const auto folder = controllers::local_folder_of(*volume);
    if (!folder || !volumes.contains(folder->node)) continue;
    const auto* from = volume->metadata.annotations.get(origin_annotation);
    if (from && *from == origin) return folder->node;
    ++volumes[folder->node];
  }
  return std::ranges::min_element(volumes, {}, [](const auto& it) { return it.second; })->first;
}

// A node repeats its report. With the unique word, an old report cannot answer a new order.
std::string order_text(const RestoreWish& wish, const Repository& from) {
  return fmt::format("{} {} {}", from.id, wish.unique, wish.at_s);
}

// Whether a new volume of this class is replicated. The class of the backup need not exist anymore.
Result<bool> is_replicated_class(const objects::View& view, const std::string& name,
                                 const Repository& from) {
  if (name.empty() || name == from.storage_class) return from.node == any_node;
  const auto found = view.get<storage::StorageClass>("", name);
  if (name == replicated::pool_name && !found) return true;  // check_pool() explains that
  if (found && found->provisioner == replicated::driver_name) return true;
  if (found && found->provisioner == local_provisioner) return false;
  return Status(Code::invalid, "the class " + name +
                                   " does not exist, or shoal cannot fill its volumes; pass "
                                   "--class local-path or --class replicated");
}

// A repeated command finds the claim that it has created.
Status check_class_and_size(const RestoreWish& wish, const core::PersistentVolumeClaim& claim) {
  const std::string storage_class = controllers::storage_class_of(claim);
  const auto size = controllers::storage_in(claim.spec.resources.requests);
  if ((wish.storage_class.empty() || wish.storage_class == storage_class) &&
      wish.size.value_or(size).value() == size.value())
    return {};
  return {Code::conflict, fmt::format("claim {} exists with the class {} and the size {}; --class "
                                      "and --size need a new claim, so pass --to with a new name",
                                      wish.target, storage_class, size.to_string())};
}

std::string size_of_new_claim(const RestoreWish& wish, const Repository& from) {
  return wish.size ? wish.size->to_string() : from.size;
}

// It names its volume, so that no empty one is provisioned.
RestoreStep create_claim(const RestoreWish& wish, const Repository& from) {
  json::Array modes;
  for (const auto mode : split_at(from.access_modes, ',')) modes.emplace_back(std::string(mode));
  const json::Members requests{{"storage", size_of_new_claim(wish, from)}};
  const json::Members spec{
      {"volumeName", "pvc-" + wish.unique},
      {"storageClassName", wish.storage_class.empty() ? from.storage_class : wish.storage_class},
      {"accessModes", modes},
      {"resources", json::Members{{"requests", requests}}}};
  const json::Value saved = json::parse_or_null(from.claim_metadata);
  const json::Members metadata{{"name", wish.target},
                               {"labels", json::at(saved, "labels")},
                               {"annotations", json::at(saved, "annotations")}};
  return {"POST", "/api/v1/namespaces/" + wish.namespace_ + "/persistentvolumeclaims",
          json::Members{{"metadata", metadata}, {"spec", spec}}};
}

RestoreStep post_volume(const RestoreWish& wish, const Repository& from,
                        const core::PersistentVolumeClaim& claim, core::PersistentVolume volume) {
  volume.metadata.name = claim.spec.volumeName;
  volume.metadata.annotations[restore_annotation] = order_text(wish, from);
  volume.spec.persistentVolumeReclaimPolicy = from.reclaim_policy;
  json::Writer out;
  schema::encode_json(core::PersistentVolume::descriptor(), &volume, out);
  return {"POST", volumes_path, json::parse_or_null(out.take()), true};
}

// It claims to have a folder, so the node creates no empty one, and pods wait for it.
RestoreStep create_volume(const RestoreWish& wish, const Repository& from,
                          const core::PersistentVolumeClaim& claim, const core::Node& node) {
  core::PersistentVolume volume = controllers::local_volume(claim, node, "pvc-" + wish.unique);
  volume.metadata.annotations[controllers::folder_created_key] = "true";
  volume.metadata.annotations[origin_annotation] = from.node;
  return post_volume(wish, from, claim, std::move(volume));
}

RestoreStep patch_metadata(const meta::ObjectMeta& volume, json::Member change, bool is_last) {
  const json::Members metadata{{"resourceVersion", volume.resourceVersion}, std::move(change)};
  return {"PATCH", fmt::format("{}/{}", volumes_path, volume.name),
          json::Members{{"metadata", metadata}}, is_last};
}

// The node of a volume cannot change, so a new volume with the same name replaces it. Its claim is
// Lost in between.
RestoreStep remove_volume(const meta::ObjectMeta& volume) {
  if (!volume.deletionTimestamp.is_zero()) return patch_metadata(volume, {"finalizers", {}}, false);
  return {"DELETE", fmt::format("{}/{}", volumes_path, volume.name),
          json::Members{{"preconditions", json::Members{{"uid", volume.uid}}}}};
}

// After a restore has failed, such as for lack of space, the user may choose another node.
bool must_move(const objects::View& view, const RestoreWish& wish, const Source& source) {
  if (!view.get<core::Node>("", source.node)) return true;
  const auto* text = source.volume->metadata.annotations.get(restored_annotation);
  if (!text || wish.own_only || wish.node.empty() || wish.node == source.node) return false;
  const auto last = node::parse_message<OrderResult>(*text);
  return last.ok() && !last->error.empty() && !last->folder_exists;
}

// The node refuses this order if the folder exists.
Result<RestoreStep> annotate_volume(const RestoreWish& wish, const Repository& from,
                                    const Source& source) {
  const auto& volume = source.volume->metadata;
  // A repeated command waits for the order that is under way.
  const auto* pending = volume.annotations.get(restore_annotation);
  const std::string order = pending ? *pending : order_text(wish, from);
  if (!order.starts_with(from.id + " ") || !order.ends_with(fmt::format(" {}", wish.at_s)))
    return Status(Code::conflict, "another backup is being restored into it");
  return patch_metadata(
      volume,
      {"annotations", json::Members{{restore_annotation, order}, {restored_annotation, {}}}}, true);
}

Result<RestoreStep> restore_in_place(const objects::View& view, const RestoreWish& wish,
                                     const Repository& from, const Source& source) {
  if (!is_node_ready(view, source.node))
    return Status(
        Code::conflict,
        fmt::format("its node {0} is not ready, but may return with newer data. If it is gone for "
                    "good, run `shoal node remove {0} --force`, or `kubectl delete node {0}` after "
                    "a restore of the cluster. For a copy, pass --to",
                    source.node));
  if (!wish.node.empty() && wish.node != source.node && !wish.own_only)
    return Status(Code::conflict,
                  "its volume is on node " + source.node + "; for a copy, pass --to");
  return annotate_volume(wish, from, source);
}

// After the restore of a cluster, the pool's object describes disks that may no longer exist.
Status check_pool(const objects::View& view) {
  const auto space = view.derived<replicated::Space>();
  if (const auto problem = space->pool_problem(); !problem.empty())
    return {Code::conflict, problem};
  const auto& status = space->pool->status;
  const auto runs = [&](const auto& disk) { return disk.up && is_node_ready(view, disk.node); };
  if (status.health.copies >= 2 && std::ranges::any_of(status.disks, runs)) return {};
  return {Code::conflict,
          "the storage pool does not work; see `shoal storage status`. If its disks are gone for "
          "good, run `shoal storage enable --new`"};
}

// The controller sees the order, and creates an image if the pool has none for the volume.
Result<RestoreStep> restore_replicated(const objects::View& view, const RestoreWish& wish,
                                       const Repository& from,
                                       const std::optional<Source>& source) {
  if (!wish.node.empty() && !wish.own_only)
    return Status(Code::bad_request, "a replicated volume belongs to no node; omit --node");
  SHOAL_TRY(check_pool(view));
  if (source) return annotate_volume(wish, from, *source);
  const auto claim = view.get<core::PersistentVolumeClaim>(wish.namespace_, wish.target);
  // A local volume can hold more than its size. Only the bytes of the newest backup are known here.
  const auto size = api::Quantity::parse(size_of_new_claim(wish, from));
  if (!claim && wish.at_s == 0 && size.ok() &&
      from.content.bytes > std::max(size->value(), replicated::volume_bytes_min))
    return Status(Code::too_large,
                  fmt::format("the files need {} MiB, which is more than {}; pass a larger --size",
                              from.content.bytes >> 20, size->to_string()));
  if (!claim) return create_claim(wish, from);
  // The author of a claim chooses its volumeName, so that must not become the handle.
  return post_volume(wish, from, *claim,
                     controllers::replicated_volume_for(*claim, "pvc-" + wish.unique));
}

std::optional<OrderResult> lack_of_room(const objects::View& view, const Source& source) {
  if (!source.data || source.data->status.reservedBytes > 0) return std::nullopt;
  const std::string refusal = view.derived<replicated::Space>()->refusal(*source.data);
  if (refusal.empty()) return std::nullopt;
  return OrderResult{refusal + ". The restore then continues"};
}

}  // namespace

Result<RestoreStep> next_restore_step(const objects::View& view, const RestoreWish& wish) {
  SHOAL_ASSIGN(const Repository from, choose_repository(view, wish));
  const auto claim = view.get<core::PersistentVolumeClaim>(wish.namespace_, wish.target);
  const std::string volume = claim ? claim->spec.volumeName : "";
  const auto source = source_of(view, volume);
  const bool is_its_own = source && source->claim->metadata.uid == claim->metadata.uid;
  if (claim && (volume.empty() || !claim->metadata.deletionTimestamp.is_zero() ||
                (!is_its_own && view.get<core::PersistentVolume>("", volume))))
    return Status(
        Code::conflict,
        "claim " + wish.target +
            " exists, but is being deleted or has no volume of shoal; pass --to with a new name");
  if (claim) SHOAL_TRY(check_class_and_size(wish, *claim));
  const std::string storage_class =
      claim ? controllers::storage_class_of(*claim) : wish.storage_class;
  SHOAL_ASSIGN(const bool is_replicated, source ? Result<bool>(source->is_replicated)
                                                : is_replicated_class(view, storage_class, from));
  if (is_replicated) return restore_replicated(view, wish, from, source);
  if (source && !must_move(view, wish, *source)) return restore_in_place(view, wish, from, *source);
  SHOAL_ASSIGN(const std::string node, choose_node(view, wish, from.node));
  if (!claim) return create_claim(wish, from);
  if (source) return remove_volume(source->volume->metadata);
  return create_volume(wish, from, *claim, *view.get<core::Node>("", node));
}

std::optional<OrderResult> restore_result(const objects::View& view, const RestoreWish& wish) {
  const auto claim = view.get<core::PersistentVolumeClaim>(wish.namespace_, wish.target);
  const auto source = claim ? source_of(view, claim->spec.volumeName) : std::nullopt;
  if (!source) return OrderResult{"the claim or its volume was deleted"};
  const auto& annotations = source->volume->metadata.annotations;
  if (const auto* text = annotations.get(restored_annotation)) {
    const auto result = node::parse_message<OrderResult>(*text);
    return result.ok() ? *result
                       : OrderResult{"its result is damaged: " + result.status().message()};
  }
  if (!annotations.contains(restore_annotation)) return OrderResult{"the restore was cancelled"};
  if (source->is_replicated) return lack_of_room(view, *source);
  if (is_node_ready(view, source->node)) return std::nullopt;
  return OrderResult{"node " + source->node + " is not ready; it continues when it returns"};
}

}  // namespace shoal::backup
