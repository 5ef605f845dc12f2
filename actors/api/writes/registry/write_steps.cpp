#include "actors/api/writes/registry/write_steps.hpp"

#include <algorithm>
#include <iterator>

#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/admission/quota_usage.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/service_ip.hpp"
#include "schema/kinds/common/cause_order.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/common/size_limits.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/quota.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/plain_kinds.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/model/descriptor/copy.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/newer_fields.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/log/level/feature_level.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::api {
namespace {

// Returns the nodes whose free capacity this write may change.
std::vector<NodeName> touched_nodes(const schema::Box& object) {
  if (!object.is<core::Pod>()) return {};
  const auto& node = object.as<core::Pod>().spec.nodeName;
  return node.empty() ? std::vector<NodeName>{} : std::vector<NodeName>{node};
}

// Kubernetes checks these after everything else, most of them with generated code.
bool is_reported_last(const Cause& cause) {
  constexpr std::string_view required[] = {"spec.schedule", "spec.maxReplicas", "spec.attacher",
                                           "handler", "driverName"};
  if (cause.reason == "FieldValueForbidden")
    return cause.field.ends_with("spec.ephemeralContainers");
  if (cause.reason != "FieldValueRequired") return false;
  return std::ranges::count(required, cause.field) != 0 ||
         (cause.field.starts_with("rules[") && cause.field.ends_with(".verbs"));
}

// The rules for the pod template come before those of the workload about it.
bool is_about_template(const Cause& cause) {
  return cause.reason == "FieldValueRequired" &&
         cause.field.ends_with("template.spec.restartPolicy");
}

// Without a subresource for it, the status is a field like any other.
bool is_main_part(const schema::Kind& kind, const schema::Field& field) {
  return field.name != "metadata" && (field.name != "status" || !kind.has_status);
}

// Applies the rules of the schema. `update` is null for a new object.
Causes errors_of_fields(const schema::Kind& kind, const schema::Box& object, const Update* update) {
  // An earlier version may have accepted this spec. Its status and finalizers must stay writable.
  const bool keeps_spec = update && !update->changes_main_part;
  Causes causes =
      schema::validate_rest(*kind.structure, object.get(), update ? update->old.get() : nullptr,
                            rules(), keeps_spec ? kind.structure->find("spec") : nullptr);
  order_like_kubernetes(causes);
  if (!keeps_spec || causes.empty()) return causes;

  // The rules of the whole object may also report fields of the spec.
  for (const Cause& known : schema::validate(*kind.structure, update->old.get(), nullptr, rules()))
    if (known.field.starts_with("spec.")) std::erase(causes, known);
  return causes;
}

// Applies the rules that say how an object may change.
void validate_against_old(const schema::Kind& kind, const schema::Box& object, const Update& update,
                          Causes& causes) {
  const Behaviour& behaviour = behaviour_of(kind);
  const auto validate_update = update.part ? update.part->validate : behaviour.validate_update;
  if (validate_update)
    validate_update(object, update.old, causes);
  else
    validate_plain_update(object, update.old, causes);
  if (update.status_of_client && behaviour.validate_status)
    behaviour.validate_status(object, update.old, causes);
}

}  // namespace

void put_object(const objects::View& view, const schema::Kind& kind, schema::Box& object,
                FreeCapacity free_capacity, log::Transaction& transaction) {
  auto& metadata = objects::metadata_of(kind, object);
  // encode() would copy the whole object to leave the version out.
  std::string version = std::exchange(metadata.resourceVersion, {});
  auto encoded = objects::encode(kind, object, view.keys());
  metadata.resourceVersion = std::move(version);
  log::Write write;
  write.key = objects::key_of(kind, metadata.namespace_, metadata.name);
  write.uid = metadata.uid;
  write.flags = encoded.flags;
  write.indexes = std::move(encoded.indexes);
  if (free_capacity == FreeCapacity::reduced) write.touched_nodes = touched_nodes(object);
  write.encoding = encoded.encoding;
  write.body = std::move(encoded.body);
  transaction.writes.push_back(std::move(write));
}

void drop_object(const schema::Kind& kind, const schema::Box& object,
                 log::Transaction& transaction) {
  const auto& metadata = objects::metadata_of(kind, object);
  log::Write write;
  write.key = objects::key_of(kind, metadata.namespace_, metadata.name);
  write.uid = metadata.uid;
  transaction.writes.push_back(std::move(write));
  if (object.is<core::Service>()) release_service(object.as<core::Service>(), transaction);
  if (object.is<core::ResourceQuota>()) drop_usage(object.as<core::ResourceQuota>(), transaction);
}

void drop_newer_fields(const objects::View& view, const schema::Kind& kind, schema::Box& object,
                       std::vector<std::string>& warnings) {
  const uint32_t level = view.snapshot().feature_level();
  if (level >= log::Levels().highest) return;  // this program knows no newer fields
  for (const auto& path : schema::drop_newer_fields(*kind.structure, object.get(), level))
    warnings.push_back(path + ": dropped, because not all nodes of the cluster support it yet");
}

void set_default_times(schema::Box& object, WallTime now) {
  const auto stamp_taint = [now](resource::DeviceTaint& taint) {
    if (taint.timeAdded.is_zero()) taint.timeAdded = api::Time::from_unix_ns(to_unix_ns(now));
  };
  if (object.is<resource::DeviceTaintRule>())
    stamp_taint(object.as<resource::DeviceTaintRule>().spec.taint);
  if (!object.is<resource::ResourceSlice>()) return;
  for (auto& device : object.as<resource::ResourceSlice>().spec.devices)
    for (auto& taint : device.taints) stamp_taint(taint);
}

void set_defaults(const schema::Kind& kind, schema::Box& object) {
  schema::apply_defaults(*kind.structure, object.get(), rules());
  const Behaviour& behaviour = behaviour_of(kind);
  if (behaviour.apply_defaults) behaviour.apply_defaults(kind, object);
}

Status validate(const schema::Kind& kind, const schema::Box& object, const Update* update) {
  const schema::Box* old = update ? &update->old : nullptr;
  // Defaults and admission may have enlarged the object since its body was checked.
  SHOAL_TRY(check_size(*kind.structure, object.get()));
  const Behaviour& behaviour = behaviour_of(kind);
  Causes causes;
  if (!old && behaviour.validate_create) behaviour.validate_create(object, causes);
  std::ranges::move(errors_of_fields(kind, object, update), std::back_inserter(causes));

  // The rules of a custom resource depend on the errors of its name. Others replace all errors.
  const auto* custom_kind = custom::as_custom(kind);
  const bool name_first = custom_kind != nullptr;
  if (!old && name_first) check_name(kind, objects::metadata_of(kind, object), causes);
  if (behaviour.validate) behaviour.validate(kind, object, old, causes);
  // The subresource scale may be newer than the spec. The status must stay writable.
  if (custom_kind && custom_kind->scale && update && update->status_of_client)
    std::erase_if(causes, [&](const Cause& cause) {
      return cause.field == custom_kind->scale->spec_replicas;
    });
  if (!old && !name_first) check_name(kind, objects::metadata_of(kind, object), causes);
  check_finalizer_names(kind, objects::metadata_of(kind, object).finalizers, "metadata.finalizers",
                        causes);
  validate_policy(object, causes);
  if (update)
    validate_against_old(kind, object, *update, causes);
  else if (causes.empty())
    check_name_in_url(objects::metadata_of(kind, object), causes);

  if (causes.empty()) return {};
  std::ranges::stable_partition(causes, std::not_fn(is_about_template));
  std::ranges::stable_partition(causes, std::not_fn(is_reported_last));
  return invalid(resource_name(kind), objects::metadata_of(kind, object).name, std::move(causes));
}

void copy_field(const schema::Struct& type, std::string_view field, const schema::Box& from,
                schema::Box& to) {
  if (const auto* found = type.find(field)) schema::copy_field(*found, from.get(), to.get());
}

void clear_field(const schema::Struct& type, std::string_view field, schema::Box& object) {
  const auto* found = type.find(field);
  if (found) schema::clear_member(*found, schema::member(*found, object.get()));
}

bool main_part_differs(const schema::Kind& kind, const schema::Box& a, const schema::Box& b) {
  for (const auto& field : kind.structure->fields) {
    if (is_main_part(kind, field) && !schema::equal_field(field, a.get(), b.get())) return true;
  }
  return false;
}

void add_admission(PlannedWrite admission, PlannedWrite& planned) {
  auto& preconditions = planned.transaction.preconditions;
  auto& added = admission.transaction.preconditions;
  preconditions.insert(preconditions.end(), added.begin(), added.end());
  planned.warnings.insert(planned.warnings.begin(), admission.warnings.begin(),
                          admission.warnings.end());
}

bool holds_content(const schema::Box& object) {
  return object.is<core::Namespace>() && !object.as<core::Namespace>().spec.finalizers.empty();
}

}  // namespace shoal::api
