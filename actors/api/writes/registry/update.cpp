#include <algorithm>
#include <set>

#include "actors/api/access/authorization/escalation.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/quota_usage.hpp"
#include "actors/api/writes/registry/managed_fields.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/service_ip.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "actors/api/writes/registry/worker_departure.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/api/writes/webhook/admit.hpp"
#include "schema/custom/schema.hpp"
#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/pod_fields.hpp"
#include "schema/kinds/core/quota.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/disabled_fields.hpp"
#include "schema/kinds/plain_kinds.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/model/walk/defaults.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/versions.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::api {
namespace {

Status check_identity(const schema::Kind& kind, const meta::ObjectMeta& next,
                      const meta::ObjectMeta& old) {
  auto resource = resource_name(kind);
  if (!next.uid.empty() && next.uid != old.uid)
    return conflict(resource, old.name,
                    wrong_uid(kind, next.uid, old.namespace_, old.name, old.uid));
  SHOAL_TRY(check_version_format(next));
  if (!next.resourceVersion.empty() && next.resourceVersion != "0" &&
      next.resourceVersion != old.resourceVersion)
    return conflict(resource, old.name, object_modified);
  return {};
}

// Restores the fields that an update cannot change.
void keep_identity(meta::ObjectMeta& next, const meta::ObjectMeta& old) {
  next.name = old.name;
  next.namespace_ = old.namespace_;

  next.uid = old.uid;
  next.resourceVersion = old.resourceVersion;
  next.creationTimestamp = old.creationTimestamp;
  next.deletionTimestamp = old.deletionTimestamp;
  next.deletionGracePeriodSeconds = old.deletionGracePeriodSeconds;
  next.generation = old.generation;
  next.selfLink = old.selfLink;
}

void check_finalizers(const meta::ObjectMeta& next, const meta::ObjectMeta& old, Causes& causes) {
  if (old.deletionTimestamp.is_zero()) return;
  std::set<std::string> names(next.finalizers.begin(), next.finalizers.end());
  for (const std::string& name : old.finalizers) names.erase(name);
  if (names.empty()) return;
  std::string added;
  for (const std::string& name : names) added += (added.empty() ? "\"" : ", \"") + name + "\"";
  causes.push_back(field_forbidden("metadata.finalizers",
                                   "no new finalizers can be added if the object is being "
                                   "deleted, found new finalizers []string{" +
                                       added + "}"));
}

// An update of the object does not change the status. An update of the status changes only the
// status and, for some kinds, metadata such as labels.
void merge_parts(const schema::Kind& kind, bool of_status, schema::Box& next,
                 const schema::Box& old) {
  if (!of_status) {
    if (kind.has_status) copy_field(*kind.structure, "status", old, next);
    return;
  }
  if (next.is<core::Pod>()) {
    auto& pod = next.as<core::Pod>();
    pod.spec = old.as<core::Pod>().spec;
    pod.metadata.ownerReferences = old.as<core::Pod>().metadata.ownerReferences;
    return;
  }
  schema::Box merged = old.clone();
  copy_field(*kind.structure, "status", next, merged);
  if (!status_keeps_metadata(kind)) copy_field(*kind.structure, "metadata", next, merged);
  if (kind.kind == "Deployment")
    objects::metadata_of(kind, merged).labels = objects::metadata_of(kind, old).labels;
  next = std::move(merged);
}

// Restores the fields that the client cannot change, and records who has written the others. A
// client that leaves out the fields of a deletion ends their ownership, although they stay.
void record_write(const WriteContext& context, RecordedWrite written, schema::Box& next,
                  apply::Entries sent) {
  auto& metadata = objects::metadata_of(written.kind, next);
  const auto& old = objects::metadata_of(written.kind, *written.old);
  const auto deletion = std::pair(metadata.deletionTimestamp, metadata.deletionGracePeriodSeconds);
  keep_identity(metadata, old);
  if (context.by_client && !old.deletionTimestamp.is_zero())
    std::tie(metadata.deletionTimestamp, metadata.deletionGracePeriodSeconds) = deletion;
  metadata.managedFields = managed_fields(context, written, std::move(sent));
  keep_identity(metadata, old);
}

// Returns an empty box unless the write needs RecordedWrite::sent.
schema::Box as_sent(const WriteContext& context, const schema::Kind& kind, const schema::Box& next,
                    const schema::Box& old) {
  const auto& old_metadata = objects::metadata_of(kind, old);
  const bool has_other_version =
      std::ranges::any_of(old_metadata.managedFields,
                          [&](const auto& one) { return one.apiVersion != kind.api_version; });
  if (!context.by_client || !custom::as_custom(kind) || !has_other_version) return {};
  schema::Box sent = next.clone();
  keep_identity(objects::metadata_of(kind, sent), old_metadata);
  return sent;
}

// Undoes changes of webhooks that requests for this part of the object cannot make either.
void keep_rest(const schema::Kind& kind, bool of_status, schema::Box& next,
               const schema::Box& old) {
  auto managed = std::move(objects::metadata_of(kind, next).managedFields);
  merge_parts(kind, of_status, next, old);
  auto& metadata = objects::metadata_of(kind, next);
  keep_identity(metadata, objects::metadata_of(kind, old));
  metadata.managedFields = std::move(managed);
}

// Tolerations count from the time at which a taint got its effect.
void renew_taint_time(schema::Box& next, const schema::Box& old, WallTime now) {
  if (!next.is<resource::DeviceTaintRule>()) return;
  auto& taint = next.as<resource::DeviceTaintRule>().spec.taint;
  const auto& before = old.as<resource::DeviceTaintRule>().spec.taint;
  if (taint.effect != before.effect && taint.timeAdded == before.timeAdded)
    taint.timeAdded = api::Time::from_unix_ns(to_unix_ns(now));
}

const ObjectPart* find_part(const Behaviour& behaviour, std::string_view subresource) {
  const auto found = std::ranges::find(behaviour.parts, subresource, &ObjectPart::subresource);
  return found == behaviour.parts.end() ? nullptr : &*found;
}

// Reports the causes of all rules together.
Status validate_change(const schema::Kind& kind, const schema::Box& next, const Update& update) {
  const schema::Box& old = update.old;
  Causes causes;
  check_finalizers(objects::metadata_of(kind, next), objects::metadata_of(kind, old), causes);
  const Status general = validate(kind, next, &update);
  if (!general.ok() && general.code() != Code::invalid) return general;
  causes.insert(causes.end(), general.details().causes.begin(), general.details().causes.end());
  if (causes.empty()) return general;
  return invalid(resource_name(kind), objects::metadata_of(kind, old).name, std::move(causes));
}

void warn_of_update(const schema::Kind& kind, const schema::Box& next, const schema::Box& old,
                    std::vector<std::string>& warnings) {
  using enum Behaviour::WarnedUpdates;
  const Behaviour& behaviour = behaviour_of(kind);
  warn_of_plain_kind(next, &old, warnings);
  if (behaviour.warn_of_update) return behaviour.warn_of_update(next, old, warnings);
  if (!behaviour.warn || behaviour.warned_updates == none) return;
  if (behaviour.warned_updates == all ||
      objects::metadata_of(kind, next).generation != objects::metadata_of(kind, old).generation)
    behaviour.warn(next, warnings);
}

template <class Entries>
void warn_of_ips(const Entries& entries, const std::string& list,
                 std::vector<std::string>& warnings) {
  for (size_t i = 0; i < entries.size(); ++i)
    warn_of_address(entries[i].ip, list + "[" + std::to_string(i) + "].ip", warnings);
}

void warn_of_pod_status(const core::PodStatus& status, std::vector<std::string>& warnings) {
  warn_of_ips(status.podIPs, "status.podIPs", warnings);
  warn_of_ips(status.hostIPs, "status.hostIPs", warnings);
}

void warn_of_broken_rules(const schema::Kind& kind, const schema::Box& next, const schema::Box& old,
                          std::vector<std::string>& warnings) {
  const auto* custom = custom::as_custom(kind);
  if (!custom || !custom->schema->root().has_rules) return;
  const auto whole = [&](const schema::Box& object) {
    json::Value tree = tree_of(object);
    tree.set("apiVersion", json::Value(kind.api_version));
    tree.set("kind", json::Value(kind.kind));
    return tree;
  };
  for (const Cause& cause : custom::tolerated_errors(whole(next), whole(old), *custom->schema))
    warnings.push_back(cause.field + ": " + cause.message);
}

bool last_finalizer_is_gone(const Behaviour& behaviour, const meta::ObjectMeta& next,
                            const meta::ObjectMeta& old) {
  if (old.deletionTimestamp.is_zero() || !next.finalizers.empty()) return false;
  return !behaviour.grace || next.deletionGracePeriodSeconds.value_or(0) == 0;
}

// A status update discards the spec that was sent, so that of a pod gets no defaults.
void set_sent_defaults(const schema::Kind& kind, bool of_status, schema::Box& next) {
  if (!of_status || !next.is<core::Pod>()) return set_defaults(kind, next);
  schema::apply_defaults(core::PodStatus::descriptor(), &next.as<core::Pod>().status, rules());
}

// Defaults are set again for the changes of the plugins, and for a status that has got the stored
// spec. Kubernetes adds the latter only to an object that stays. No default of a pod depends on
// both its status and its spec.
bool lacks_defaults(const AdmissionRequest& request, bool of_status) {
  if (!of_status) return true;
  const schema::Kind& kind = request.kind;
  return (request.reinvocation.changed || !request.object->is<core::Pod>()) &&
         !last_finalizer_is_gone(behaviour_of(kind), objects::metadata_of(kind, *request.object),
                                 objects::metadata_of(kind, *request.old));
}

void add_write(const objects::View& view, const schema::Kind& kind, schema::Box& next,
               const schema::Box& old, bool main_part_changed, PlannedWrite& planned) {
  const auto& metadata = objects::metadata_of(kind, next);
  auto stored = view.snapshot().get(objects::key_of(kind, metadata.namespace_, metadata.name));
  planned.transaction.preconditions.push_back(
      log::precondition::AtRevision{stored->key, stored->revision});
  if (last_finalizer_is_gone(behaviour_of(kind), metadata, objects::metadata_of(kind, old)) &&
      !holds_content(next)) {
    drop_object(kind, next, planned.transaction);
    planned.removed = true;
  } else {
    put_object(view, kind, next,
               main_part_changed ? FreeCapacity::reduced : FreeCapacity::unchanged,
               planned.transaction);
    const auto& write = planned.transaction.writes.front();
    planned.unchanged =
        write.body == store::body_of(*stored) && write.encoding == store::encoding_of(*stored) &&
        objects::stored_version(write.indexes) == objects::stored_version(stored->indexes) &&
        planned.transaction.records.empty();
  }
}

// The admission plugins see only a Scale, but the rules of a controller concern the whole object.
Status validate_scaled(const AdmissionRequest& request) {
  if (!request.context.webhook_calls) return {};
  auto attributes = admission_attributes(request);
  attributes.subresource = {};
  return webhook::validate_by_controller(*request.context.webhook_calls, attributes);
}

bool may_change_spec(Part part) {
  return part == Part::main || part == Part::scale;
}

// Returns true if the update increases metadata.generation.
bool begins_generation(const schema::Kind& kind, Part part, bool main_part_changed,
                       const meta::ObjectMeta& next, const meta::ObjectMeta& old) {
  if (!kind.generation || kind.group == "scheduling.k8s.io") return false;
  if (main_part_changed) return true;
  const Behaviour& behaviour = behaviour_of(kind);
  return may_change_spec(part) && behaviour.counts_change && behaviour.counts_change(next, old);
}

void add_update_warnings(const WriteContext& context, const schema::Kind& kind, Part part,
                         const schema::Box& next, const schema::Box& old,
                         std::vector<std::string>& warnings) {
  if (context.by_client) warn_of_broken_rules(kind, next, old, warnings);
  warn_of_finalizers(kind, objects::metadata_of(kind, next), &objects::metadata_of(kind, old),
                     warnings);
  if (may_change_spec(part)) {
    warn_of_update(kind, next, old, warnings);
    warn_of_runtime(context.pod_runtime, next, warnings);
  }
  if (part == Part::status && next.is<core::Pod>())
    warn_of_pod_status(next.as<core::Pod>().status, warnings);
}

}  // namespace

Result<PlannedWrite> plan_update(const WriteContext& context, const objects::View& view,
                                 const schema::Kind& kind, const std::string& namespace_,
                                 const std::string& name, schema::Box next, Part part) {
  SHOAL_TRY(check_name_matches_path(kind, objects::metadata_of(kind, next), namespace_, name));
  auto existing = view.get(kind, namespace_, name);
  if (!existing) return not_found(resource_name(kind), name);
  const schema::Box& old = *existing;
  const Behaviour& behaviour = behaviour_of(kind);
  const auto& old_metadata = objects::metadata_of(kind, old);

  SHOAL_TRY(check_identity(kind, objects::metadata_of(kind, next), old_metadata));
  PlannedWrite planned;
  const std::string_view subresource =
      part == Part::status ? "status" : std::string_view(context.manager.subresource);
  const bool of_spec = may_change_spec(part);
  const ObjectPart* own = of_spec ? nullptr : find_part(behaviour, subresource);
  const bool of_status = part == Part::status || (own && own->in_status);
  drop_newer_fields(view, kind, next, planned.warnings);
  set_default_times(next, context.now);
  auto managed = std::move(objects::metadata_of(kind, next).managedFields);
  if (context.by_client && part == Part::main)
    SHOAL_TRY(check_deletion_kept(kind, objects::metadata_of(kind, next), old_metadata));
  set_sent_defaults(kind, of_status, next);
  const schema::Box sent = of_status ? schema::Box() : as_sent(context, kind, next, old);
  merge_parts(kind, of_status, next, old);
  record_write(context, {kind, &old, next, subresource, sent.get() ? &sent : nullptr}, next,
               std::move(managed));
  const ResourceAction action{Action::update, kind, subresource, namespace_, name};
  AdmissionRequest request{action, context, view, &old, &next, planned};
  if (part != Part::scale) SHOAL_TRY(mutate(request));
  if (request.reinvocation.changed) keep_rest(kind, of_status, next, old);
  auto& metadata = objects::metadata_of(kind, next);
  if (lacks_defaults(request, of_status)) set_defaults(kind, next);
  drop_repeated_owners(metadata, true, planned.warnings);
  drop_disabled_fields(*kind.structure, next.get());
  renew_taint_time(next, old, context.now);
  if (own) own->prepare(next, old, context.now);
  if (of_spec && behaviour.prepare_update) behaviour.prepare_update(next, old);
  if (next.is<core::Service>() && part == Part::main)
    SHOAL_TRY(allocate_for_service(view, allocation_seed(context), &old.as<core::Service>(),
                                   next.as<core::Service>(), planned.transaction));
  if (context.by_client) SHOAL_TRY(check_escalation(view, context.caller, kind, next, &old));
  const bool main_part_changed = main_part_differs(kind, next, old);
  SHOAL_TRY(
      validate_change(kind, next, {old, main_part_changed, own, context.by_client && of_status}));
  SHOAL_TRY(part == Part::scale ? validate_scaled(request) : validate(request));
  // The plugin ResourceQuota does not do this: without the plugin, the controller would wait
  // forever for the counters to become correct.
  if (part == Part::status && next.is<core::ResourceQuota>())
    sync_quota_counters(view.snapshot(), old.as<core::ResourceQuota>(),
                        next.as<core::ResourceQuota>(), planned.transaction);
  keep_times(kind, next, old);
  if (begins_generation(kind, part, main_part_changed, metadata, old_metadata))
    ++metadata.generation;

  add_update_warnings(context, kind, part, next, old, planned.warnings);
  add_write(view, kind, next, old, main_part_changed, planned);
  if (planned.removed) plan_departure(view, next, planned);
  planned.object = custom::as_read(kind, std::move(next));
  return planned;
}

}  // namespace shoal::api
