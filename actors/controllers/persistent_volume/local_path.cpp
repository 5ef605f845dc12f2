#include "actors/controllers/persistent_volume/local_path.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/persistent_volume/binder.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view driver = api::local_path_driver;
constexpr std::string_view folder_finalizer = "shoal.dev/local-path";
constexpr std::string_view hostname_label = "kubernetes.io/hostname";

core::PersistentVolume new_volume(const LocalPathProvisioner::Observed& observed) {
  auto volume = local_volume(*observed.claim, *observed.node, provisioned_name(*observed.claim));
  volume.spec.persistentVolumeReclaimPolicy =
      observed.storage_class->reclaimPolicy.value_or("Delete");
  return volume;
}

objects::Plan provision(const LocalPathProvisioner::Observed& observed) {
  auto claim = *observed.claim;
  if (const auto all = api::unsupported_features(claim, *observed.storage_class); !all.empty())
    return {.reports = {{true, "ProvisioningFailed",
                         "local-path volumes do not support " + all.front().name}}};
  if (!observed.node) {  // the scheduler chooses again
    if (!claim.metadata.annotations.erase(selected_node_key)) return {};
    return plan_with(
        objects::unit_of(objects::update_of(std::move(claim)), "the selected node is gone"));
  }
  auto unit = objects::unit_of(objects::create_of(new_volume(observed)),
                               "provision a folder on " + observed.node->metadata.name);
  unit.reports.push_back({false, "ProvisioningSucceeded",
                          "Successfully provisioned volume " + provisioned_name(claim)});
  return plan_with(std::move(unit));
}

bool is_disposable(const core::PersistentVolume& volume) {
  return volume.status.phase == "Released" && volume.spec.claimRef &&
         !volume.spec.claimRef->uid.empty() &&
         volume.spec.persistentVolumeReclaimPolicy == "Delete";
}

objects::Plan reclaim(const core::PersistentVolume& volume, bool node_exists) {
  if (!is_terminating(volume.metadata)) {
    if (!is_disposable(volume)) return {};
    return plan_with(
        objects::unit_of(objects::remove_unchanged(objects::View::kind_of<core::PersistentVolume>(),
                                                   volume.metadata),
                         "its claim is gone"));
  }
  if (volume.status.phase == "Bound" || (awaits_deletion(volume) && node_exists)) return {};
  return finish_deletion(volume);
}

void enqueue_volumes_of_node(const ObjectChange& seen, const objects::View& view,
                             std::vector<ObjectName>& out) {
  if (seen.after) return;
  for (const auto& volume : view.list<core::PersistentVolume>(""))
    if (awaits_deletion(*volume))
      out.push_back({&objects::View::kind_of<core::PersistentVolume>(), "", volume->metadata.name});
}

void enqueue_claim_of_deleted(const ObjectChange& seen, const objects::View&,
                              std::vector<ObjectName>& out) {
  if (seen.after) return;
  if (const auto& claim = seen.before->as<core::PersistentVolume>().spec.claimRef)
    out.push_back(
        {&objects::View::kind_of<core::PersistentVolumeClaim>(), claim->namespace_, claim->name});
}

}  // namespace

core::PersistentVolume local_volume(const core::PersistentVolumeClaim& claim, const core::Node& on,
                                    const std::string& name) {
  const auto& node = on.metadata;
  core::PersistentVolume volume;
  volume.metadata.name = name;
  volume.metadata.annotations[provisioned_by_key] = driver;
  volume.metadata.finalizers.emplace_back(folder_finalizer);
  auto& spec = volume.spec;
  spec.capacity["storage"] = storage_in(claim.spec.resources.requests);
  spec.accessModes = claim.spec.accessModes;
  spec.claimRef.emplace() = reference_to(claim);
  spec.storageClassName = storage_class_of(claim);
  auto& source = spec.csi.emplace();
  source.driver = driver;
  source.volumeHandle = volume.metadata.name;
  source.volumeAttributes["node"] = node.name;
  auto& term = spec.nodeAffinity.emplace().required.emplace().nodeSelectorTerms.emplace_back();
  auto& requirement = term.matchExpressions.emplace_back();
  const auto* hostname = node.labels.get(hostname_label);
  requirement.key = hostname_label;
  requirement.operator_ = "In";
  requirement.values = {hostname ? *hostname : node.name};
  return volume;
}

std::optional<LocalFolder> local_folder_of(const core::PersistentVolume& volume) {
  const auto& source = volume.spec.csi;
  if (!source || source->driver != driver) return std::nullopt;
  const auto* node = source->volumeAttributes.get("node");
  const auto& name = source->volumeHandle;
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) || c == '-'; };
  if (!node || name.empty() || !std::ranges::all_of(name, is_plain)) return std::nullopt;
  return LocalFolder{*node, name};
}

bool has_folder(const core::PersistentVolume& volume) {
  return volume.metadata.annotations.contains(folder_created_key);
}

objects::Plan finish_creation(core::PersistentVolume volume) {
  volume.metadata.annotations[folder_created_key] = "true";
  return plan_with(objects::unit_of(objects::update_of(std::move(volume)), "its folder exists"));
}

bool awaits_deletion(const core::PersistentVolume& volume) {
  return is_terminating(volume.metadata) && is_disposable(volume) &&
         std::ranges::count(volume.metadata.finalizers, folder_finalizer) > 0;
}

objects::Plan finish_deletion(core::PersistentVolume volume) {
  if (std::erase(volume.metadata.finalizers, folder_finalizer) == 0) return {};
  return plan_with(
      objects::unit_of(objects::update_of(std::move(volume)), "no folder is left to delete"));
}

objects::Plan plan_local_path_class(const objects::View& view) {
  if (!view.list<storage::StorageClass>("").empty()) return {};
  storage::StorageClass made;
  made.metadata.name = LocalPathProvisioner::name;
  made.metadata.annotations["storageclass.kubernetes.io/is-default-class"] = "true";
  made.provisioner = driver;
  made.volumeBindingMode = "WaitForFirstConsumer";
  return plan_with(
      objects::unit_of(objects::create_of(std::move(made)), "the default StorageClass"));
}

std::vector<const schema::Kind*> LocalPathProvisioner::primaries() {
  return VolumeBinder::primaries();
}

LocalPathProvisioner::Observed LocalPathProvisioner::observe(const objects::View& view,
                                                             const ObjectName& object) {
  if (!object.kind->namespaced) {
    const auto volume = view.get<core::PersistentVolume>("", object.name);
    const auto folder = volume ? local_folder_of(*volume) : std::nullopt;
    if (!folder) return {};
    // The phase is outdated for a moment when an administrator gives the volume to a new claim.
    if (const auto& reference = volume->spec.claimRef;
        reference && !is_terminating(volume->metadata)) {
      const auto claim =
          view.get<core::PersistentVolumeClaim>(reference->namespace_, reference->name);
      if (claim && is_reserved_for(*volume, *claim) &&
          (claim->spec.volumeName.empty() || claim->spec.volumeName == object.name))
        return {};
    }
    return {.volume = volume, .node = view.get<core::Node>("", folder->node)};
  }
  const auto claim = view.get<core::PersistentVolumeClaim>(object.namespace_, object.name);
  if (!claim || is_terminating(claim->metadata) || !claim->spec.volumeName.empty()) return {};
  const auto storage_class = view.get<storage::StorageClass>("", storage_class_of(*claim));
  if (!storage_class || storage_class->provisioner != driver ||
      !claim->metadata.annotations.contains(provisioner_key) ||
      view.get<core::PersistentVolume>("", provisioned_name(*claim)))
    return {};
  const auto* node = claim->metadata.annotations.get(selected_node_key);
  return {claim, storage_class, {}, view.get<core::Node>("", node ? *node : "")};
}

objects::Plan LocalPathProvisioner::reconcile(const Observed& observed, const Inputs&) {
  if (observed.volume) return reclaim(*observed.volume, bool(observed.node));
  return observed.claim ? provision(observed) : objects::Plan();
}

std::vector<Watch> LocalPathProvisioner::watches() {
  return {watch<core::Node>(enqueue_volumes_of_node),
          watch<core::PersistentVolume>(enqueue_claim_of_deleted),
          watch<storage::StorageClass>(enqueue_unbound_claims)};
}

}  // namespace shoal::controllers
