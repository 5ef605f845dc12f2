// Persistent volumes, the claims that ask for them, and classes of volume attributes. A finalizer
// protects each of them while it is in use.

#include "schema/base/contains.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/resource_names.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod_warnings.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal {
namespace {

constexpr std::string_view class_annotation = "volume.beta.kubernetes.io/storage-class";

void protect(meta::ObjectMeta& metadata, const char* finalizer) {
  if (!contains(metadata.finalizers, finalizer)) metadata.finalizers.emplace_back(finalizer);
}

void prepare_volume(schema::Box& object, const Author& author) {
  auto& volume = object.as<core::PersistentVolume>();
  protect(volume.metadata, "kubernetes.io/pv-protection");
  volume.status.lastPhaseTransitionTime = volume.metadata.creationTimestamp;
}

// dataSource is the old name of dataSourceRef: whoever sets one of them sets both.
void settle_sources(core::PersistentVolumeClaimSpec& spec, bool had_source) {
  auto& source = spec.dataSource;
  auto& reference = spec.dataSourceRef;
  // Sources in other namespaces are behind a feature gate that is off.
  if (reference && !reference->namespace_.value_or("").empty()) reference.reset();
  // The old field has always been ignored for other kinds than these two.
  const auto is = [&](const char* group, const char* kind) {
    return source->apiGroup.value_or("") == group && source->kind == kind;
  };
  if (source && !reference && !had_source && !is("", "PersistentVolumeClaim") &&
      !is("snapshot.storage.k8s.io", "VolumeSnapshot"))
    source.reset();
  if (source && !reference) {
    reference.emplace();
    reference->apiGroup = source->apiGroup;
    reference->kind = source->kind;
    reference->name = source->name;
  } else if (reference && !source) {
    source.emplace();
    source->apiGroup = reference->apiGroup;
    source->kind = reference->kind;
    source->name = reference->name;
  }
}

void prepare_claim(schema::Box& object, const Author& author) {
  auto& claim = object.as<core::PersistentVolumeClaim>();
  protect(claim.metadata, "kubernetes.io/pvc-protection");
  settle_sources(claim.spec, false);
}

void prepare_claim_update(schema::Box& next, const schema::Box& old) {
  settle_sources(next.as<core::PersistentVolumeClaim>().spec,
                 old.as<core::PersistentVolumeClaim>().spec.dataSource.has_value());
}

template <class Status>
void default_pending(Status& status) {
  if (status.phase.empty()) status.phase = "Pending";
}

const schema::Rules phase_rules[] = {
    rules_of<core::PersistentVolumeStatus, default_pending<core::PersistentVolumeStatus>,
             nullptr>(),
    rules_of<core::PersistentVolumeClaimStatus, default_pending<core::PersistentVolumeClaimStatus>,
             nullptr>()};

// Returns whether a claim can be resized in this resource.
bool validate_resized_resource(const std::string& name, const std::string& path,
                               FieldErrors& errors) {
  const size_t known = errors.size();
  add_invalid(errors, path, name, schema::check_qualified_name(name));
  if (errors.size() == known && is_native_resource(name))
    add_unless_one_of(errors, path, name, {"storage"});
  return errors.size() == known;
}

void validate_claim_status(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  const auto& status = next.as<core::PersistentVolumeClaim>().status;
  const auto refuse_negative = [&](const std::string& path, const api::Quantity& amount) {
    if (amount.sign() < 0)
      errors.push_back(schema::invalid(path, std::to_string(amount.value()),
                                       "must be a valid resource quantity"));
  };
  for (const auto& [name, amount] : status.capacity)
    refuse_negative(key_path("status.capacity", name), amount);
  const std::vector<std::string> states = {"ControllerResizeInProgress",
                                           "ControllerResizeInfeasible", "NodeResizeInProgress",
                                           "NodeResizeInfeasible", "NodeResizePending"};
  for (const auto& [name, state] : status.allocatedResourceStatuses) {
    validate_resized_resource(name, "status.allocatedResourceStatuses", errors);
    add_unless_one_of(errors, "status.allocatedResourceStatuses", state, states);
  }
  for (const auto& [name, amount] : status.allocatedResources)
    if (validate_resized_resource(name, "status.allocatedResources", errors))
      refuse_negative(key_path("status.allocatedResources", name), amount);
}

// The class of a claim can move from the annotation to the field, but it cannot change. Returns
// whether the field may have its new value.
bool validate_class_change(const core::PersistentVolumeClaim& next,
                           const core::PersistentVolumeClaim& old, FieldErrors& errors) {
  const auto *now = next.metadata.annotations.get(class_annotation),
             *then = old.metadata.annotations.get(class_annotation);
  const bool gets_class =
      !old.spec.storageClassName && (!then || next.spec.storageClassName == *then);
  const std::string annotated = now ? *now : "";
  if (annotated != (then ? *then : "") && !(gets_class && then && !now))
    errors.push_back(schema::invalid(join_path("metadata.annotations", class_annotation),
                                     schema::quoted(annotated), "field is immutable"));
  return gets_class;
}

// Only the size and the attributes class of a claim can change. A claim without a volume can get
// one, and a class.
void validate_claim_update(const schema::Box& next_box, const schema::Box& old_box,
                           FieldErrors& errors) {
  const auto &next = next_box.as<core::PersistentVolumeClaim>(),
             &old = old_box.as<core::PersistentVolumeClaim>();
  const std::string size = "spec.resources.requests.storage";
  auto allowed = old.spec;
  if (old.spec.volumeName.empty()) allowed.volumeName = next.spec.volumeName;
  if (validate_class_change(next, old, errors))
    allowed.storageClassName = next.spec.storageClassName;
  const auto* wanted = next.spec.resources.requests.get("storage");
  if (next.status.phase == "Bound" && wanted) allowed.resources.requests["storage"] = *wanted;
  if (next.status.phase == "Bound")
    allowed.volumeAttributesClassName = next.spec.volumeAttributesClassName;
  if (next.spec != allowed)
    errors.push_back(schema::forbidden("spec",
                                       "spec is immutable after creation except resources.requests "
                                       "and volumeAttributesClassName for bound claims"));
  const auto* before = old.spec.resources.requests.get("storage");
  const auto* capacity = old.status.capacity.get("storage");
  const api::Quantity asked = wanted ? *wanted : api::Quantity();
  if (before && asked < *before && asked <= (capacity ? *capacity : api::Quantity()))
    errors.push_back(schema::forbidden(size, "field can not be less than status.capacity"));
  if (next.spec.volumeMode != old.spec.volumeMode)
    errors.push_back(schema::invalid(
        "volumeMode", schema::quoted(next.spec.volumeMode.value_or("")), "field is immutable"));
  const auto& attributes = next.spec.volumeAttributesClassName;
  if (attributes != old.spec.volumeAttributesClassName && attributes.value_or("").empty() &&
      old.status.currentVolumeAttributesClassName)
    errors.push_back(schema::forbidden(
        "spec.volumeAttributesClassName",
        std::string("update to ") + (attributes ? "empty string" : "nil") +
            " is forbidden when status.currentVolumeAttributesClassName is not nil"));
}

// The server notes the time of a new phase, unless the client does.
void note_phase(schema::Box& next, const schema::Box& old, WallTime now) {
  auto& status = next.as<core::PersistentVolume>().status;
  const auto& before = old.as<core::PersistentVolume>().status;
  auto& since = status.lastPhaseTransitionTime;
  if (since.is_zero()) since = before.lastPhaseTransitionTime;
  if (status.phase != before.phase && since == before.lastPhaseTransitionTime)
    since = api::Time::from_unix_ns(to_unix_ns(now));
}

constexpr ObjectPart volume_parts[] = {{"status", note_phase, nullptr}};

bool is_source(const schema::Field& field) {
  return field.type == schema::Type::structure && field.name != "claimRef" &&
         field.name != "nodeAffinity";
}

// Kubernetes reports the type of a volume with the name of its own structure.
void validate_volume_update(const schema::Box& next_box, const schema::Box& old_box,
                            FieldErrors& errors) {
  core::PersistentVolumeSpec next = next_box.as<core::PersistentVolume>().spec;
  const auto& old = old_box.as<core::PersistentVolume>().spec;
  if (next.csi && old.csi && !old.csi->controllerExpandSecretRef)
    next.csi->controllerExpandSecretRef.reset();
  for (const schema::Field& field : core::PersistentVolumeSpec::descriptor().fields) {
    if (!is_source(field) || schema::equal_field(field, &next, &old)) continue;
    errors.push_back(schema::forbidden("spec.persistentvolumesource",
                                       "spec.persistentvolumesource is immutable after creation"));
    break;
  }
  if (next.volumeMode != old.volumeMode)
    errors.push_back(schema::invalid("volumeMode", schema::quoted(next.volumeMode.value_or("")),
                                     "field is immutable"));
  if (old.nodeAffinity && next.nodeAffinity != old.nodeAffinity)
    errors.push_back(
        schema::invalid("nodeAffinity", next.nodeAffinity ? as_json(*next.nodeAffinity) : "null",
                        "field is immutable, except for updating from beta label to GA"));
  if (old.volumeAttributesClassName && !next.volumeAttributesClassName)
    errors.push_back(schema::forbidden("spec.volumeAttributesClassName",
                                       "update from non-nil value to nil is forbidden"));
}

void prepare_attributes_class(schema::Box& object, const Author& author) {
  protect(object.as<storage::VolumeAttributesClass>().metadata, "kubernetes.io/vac-protection");
}

void validate_attributes_update(const schema::Box& next_box, const schema::Box& old_box,
                                FieldErrors& errors) {
  const auto &next = next_box.as<storage::VolumeAttributesClass>(),
             &old = old_box.as<storage::VolumeAttributesClass>();
  if (next.driverName != old.driverName)
    errors.push_back(schema::forbidden("driverName", "updates to driverName are forbidden."));
  if (next.parameters != old.parameters)
    errors.push_back(schema::forbidden("parameters", "updates to parameters are forbidden."));
}

std::string access_modes_text(const std::vector<std::string>& modes) {
  constexpr std::pair<std::string_view, std::string_view> abbreviations[] = {
      {"ReadWriteOnce", "RWO"},
      {"ReadOnlyMany", "ROX"},
      {"ReadWriteMany", "RWX"},
      {"ReadWriteOncePod", "RWOP"}};
  std::vector<std::string> words;
  for (const auto& [mode, abbreviation] : abbreviations)
    if (contains(modes, mode)) words.emplace_back(abbreviation);
  return joined(words);
}

void write_volume_modes(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  out.text(access_modes_text(object.as<core::PersistentVolume>().spec.accessModes));
}

void write_volume_status(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& volume = object.as<core::PersistentVolume>();
  out.text(volume.metadata.deletionTimestamp.is_zero() ? volume.status.phase : "Terminating");
}

void write_volume_class(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& volume = object.as<core::PersistentVolume>();
  const auto* annotated = volume.metadata.annotations.get(class_annotation);
  out.text(annotated ? *annotated : volume.spec.storageClassName);
}

void write_claim_status(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& claim = object.as<core::PersistentVolumeClaim>();
  out.text(claim.metadata.deletionTimestamp.is_zero() ? claim.status.phase : "Terminating");
}

// The size and the modes of a claim are those of its volume, once it has one.
void write_claim_capacity(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& claim = object.as<core::PersistentVolumeClaim>();
  const auto* size = claim.status.capacity.get("storage");
  if (claim.spec.volumeName.empty()) return out.text("");
  out.text(size ? size->to_string() : "0");
}

void write_claim_class(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& claim = object.as<core::PersistentVolumeClaim>();
  const auto* annotated = claim.metadata.annotations.get(class_annotation);
  out.text(annotated ? *annotated : claim.spec.storageClassName.value_or(""));
}

void write_claim_modes(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& claim = object.as<core::PersistentVolumeClaim>();
  out.text(claim.spec.volumeName.empty() ? "" : access_modes_text(claim.status.accessModes));
}

void warn_of_class_annotation(const meta::ObjectMeta& metadata,
                              std::vector<std::string>& warnings) {
  if (metadata.annotations.contains(class_annotation))
    warnings.push_back(key_path("metadata.annotations", class_annotation) +
                       R"(: deprecated since v1.8; use "storageClassName" attribute instead)");
}

void warn_of_claim(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& claim = object.as<core::PersistentVolumeClaim>();
  warn_of_class_annotation(claim.metadata, warnings);
  warn_of_claim_spec(claim.spec, "spec", warnings);
}

void warn_of_persistent_volume(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& spec = object.as<core::PersistentVolume>().spec;
  warn_of_class_annotation(object.as<core::PersistentVolume>().metadata, warnings);
  if (spec.persistentVolumeReclaimPolicy == "Recycle")
    warnings.push_back(
        "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, "
        "the recommended approach is to use dynamic provisioning.");
  if (spec.nodeAffinity && spec.nodeAffinity->required)
    warn_of_node_selector(*spec.nodeAffinity->required, "spec.nodeAffinity.required", warnings);
  warn_of_drivers(spec, "spec", warnings);
}

const Cell volume_cells[] = {{"Access Modes", write_volume_modes},
                             {"Status", write_volume_status},
                             {"StorageClass", write_volume_class}};
const Cell claim_cells[] = {{"Status", write_claim_status},
                            {"Capacity", write_claim_capacity},
                            {"Access Modes", write_claim_modes},
                            {"StorageClass", write_claim_class}};

}  // namespace

const Behaviour core::PersistentVolume::behaviour{.rules = phase_rules,
                                                  .prepare_create = prepare_volume,
                                                  .validate_update = validate_volume_update,
                                                  .parts = volume_parts,
                                                  .warn = warn_of_persistent_volume,
                                                  .cells = volume_cells};
const Behaviour core::PersistentVolumeClaim::behaviour{.prepare_create = prepare_claim,
                                                       .prepare_update = prepare_claim_update,
                                                       .validate_update = validate_claim_update,
                                                       .validate_status = validate_claim_status,
                                                       .warn = warn_of_claim,
                                                       .cells = claim_cells};
const Behaviour storage::VolumeAttributesClass::behaviour{
    .prepare_create = prepare_attributes_class, .validate_update = validate_attributes_update};

}  // namespace shoal
