#include <algorithm>

#include "actors/api/writes/registry/scale.hpp"
#include "actors/api/writes/registry/worker_departure.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/autoscaling/autoscaling.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/versions.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::api {
namespace {

Status check_preconditions(const schema::Kind& kind, const RemoveOptions& options,
                           const meta::ObjectMeta& metadata) {
  const std::string group(kind.group == "events.k8s.io" ? "" : kind.group);
  ResourceName by_kind{group, std::string(kind.kind), std::string(kind.kind)};
  if (options.uid && *options.uid != metadata.uid && kind.plural == "namespaces")
    return conflict(resource_name(kind), metadata.name,
                    "Precondition failed: UID in precondition: " + *options.uid +
                        ", UID in object meta: " + metadata.uid);
  if (options.uid && *options.uid != metadata.uid)
    return conflict(by_kind, metadata.name,
                    "the UID in the precondition (" + *options.uid +
                        ") does not match the UID in record (" + metadata.uid +
                        "). The object might have been deleted and then recreated");
  if (options.resource_version && *options.resource_version != metadata.resourceVersion)
    return conflict(by_kind, metadata.name,
                    "the ResourceVersion in the precondition (" + *options.resource_version +
                        ") does not match the ResourceVersion in record (" +
                        metadata.resourceVersion + "). The object might have been modified");
  return {};
}

void set_finalizer(meta::ObjectMeta& metadata, std::string_view finalizer, bool wanted) {
  auto& all = metadata.finalizers;
  auto found = std::find(all.begin(), all.end(), finalizer);
  if (wanted && found == all.end()) all.emplace_back(finalizer);
  if (!wanted && found != all.end()) all.erase(found);
}

// These kinds are older than the garbage collector of Kubernetes.
bool orphans_by_default(const schema::Kind& kind) {
  return (kind.group == "batch" && kind.plural == "jobs") ||
         (kind.group.empty() && kind.plural == "replicationcontrollers");
}

// Sets the finalizer that tells the garbage collector how to handle dependents.
void set_propagation(meta::ObjectMeta& metadata, const RemoveOptions& options) {
  if (!options.propagation) return;
  set_finalizer(metadata, finalizer_orphan, *options.propagation == objects::Propagation::orphan);
  set_finalizer(metadata, finalizer_foreground,
                *options.propagation == objects::Propagation::foreground);
}

// Marks the object as being deleted, with a deadline in `grace_s` seconds. An existing deadline can
// only become earlier.
void mark(const WriteContext& context, const schema::Kind& kind, int64_t grace_s,
          meta::ObjectMeta& metadata) {
  auto now_s = unix_seconds(context.now);
  auto at = api::Time::from_unix_s(now_s + grace_s);
  // A node reports in this way that a pod has stopped, which may be after the deadline.
  if (grace_s == 0) metadata.deletionGracePeriodSeconds = 0;
  if (!metadata.deletionTimestamp.is_zero() && metadata.deletionTimestamp <= at) return;
  if (metadata.deletionTimestamp.is_zero() && metadata.generation > 0) ++metadata.generation;
  metadata.deletionTimestamp = at;
  metadata.deletionGracePeriodSeconds = grace_s;
}

// A further request can only shorten a grace period that has begun. It cannot change a namespace
// that waits for its content.
bool changes_nothing(const schema::Box& object, const meta::ObjectMeta& metadata, int64_t asked_s) {
  if (holds_content(object)) return !metadata.deletionTimestamp.is_zero();
  const int64_t grace_s = metadata.deletionGracePeriodSeconds.value_or(0);
  return grace_s > 0 && (asked_s < 0 || asked_s >= grace_s);
}

bool is_system_priority_class(const schema::Kind& kind, const std::string& name) {
  return kind.group == "scheduling.k8s.io" && kind.kind == "PriorityClass" &&
         name.starts_with("system-");
}

// Returns -1 if the request names no grace period. As in Kubernetes, a negative one means 1 second.
int64_t asked_grace_s(const RemoveOptions& options) {
  if (!options.grace_s) return -1;
  return *options.grace_s < 0 ? 1 : *options.grace_s;
}

// Returns the grace period that the object gets. `asked_s` is the result of asked_grace_s().
int64_t granted_grace_s(const WriteContext& context, const schema::Kind& kind,
                        const schema::Box& object, int64_t asked_s) {
  // Once a grace period has begun, the state of the pod no longer shortens it.
  const int64_t begun_s = objects::metadata_of(kind, object).deletionGracePeriodSeconds.value_or(0);
  if (context.by_client && begun_s > 0) return asked_s < 0 ? begun_s : std::min(asked_s, begun_s);

  const Behaviour& behaviour = behaviour_of(kind);
  return behaviour.grace ? behaviour.grace(object, asked_s) : 0;
}

// Marks an object that waits for its grace period, its finalizers or its content.
void mark_as_remaining(const WriteContext& context, const schema::Kind& kind, int64_t grace_s,
                       schema::Box& object) {
  auto& metadata = objects::metadata_of(kind, object);
  const int64_t generation = metadata.generation;
  mark(context, kind, grace_s, metadata);
  // As in Kubernetes, the deletion of a CustomResourceDefinition does not count as a change, and
  // has no grace period.
  if (behaviour_of(kind).prepare_remove) {
    metadata.generation = generation;
    metadata.deletionGracePeriodSeconds.reset();
  }
  // Namespaces have no grace period; they remain until all objects in them are gone.
  if (holds_content(object)) metadata.deletionGracePeriodSeconds.reset();
}

// A pod gets `last_status` in the same write, unless that is null. `existing` is the object in the
// view, or null.
Result<PlannedWrite> plan_deletion(const WriteContext& context, const objects::View& view,
                                   const schema::Kind& kind, const std::string& namespace_,
                                   const std::string& name, const objects::BoxPtr& existing,
                                   const RemoveOptions& options,
                                   const core::PodStatus* last_status) {
  if (!existing) return not_found(resource_name(kind), name);
  const Behaviour& behaviour = behaviour_of(kind);
  schema::Box object = existing->clone();
  auto& metadata = objects::metadata_of(kind, object);
  SHOAL_TRY(check_preconditions(kind, options, metadata));
  if (is_system_priority_class(kind, name))
    return forbidden(resource_name(kind), name,
                     "this is a system priority class and cannot be deleted");
  PlannedWrite planned;
  if (!options.admitted) {
    const ResourceAction action{Action::remove, kind, "", namespace_, name};
    AdmissionRequest request{action, context, view, existing.get(), nullptr, planned};
    SHOAL_TRY(admit(request));
  }

  const int64_t asked_s = asked_grace_s(options);
  if (context.by_client && !options.prepare && changes_nothing(object, metadata, asked_s)) {
    planned.unchanged = true;
    planned.object = std::move(object);
    return planned;
  }

  const int64_t grace_s = granted_grace_s(context, kind, object, asked_s);
  const bool has_dependents = kind.kind != "Event" || custom::as_custom(kind);
  if (has_dependents) set_propagation(metadata, options);
  for (const auto& finalizer : options.dropped_finalizers)
    set_finalizer(metadata, finalizer, false);
  if (behaviour.prepare_remove && metadata.deletionTimestamp.is_zero())
    behaviour.prepare_remove(object, context.now);
  if (options.prepare) options.prepare(object, context.now);
  if (last_status) object.as<core::Pod>().status = *last_status;

  auto stored = view.snapshot().get(objects::key_of(kind, namespace_, name));
  planned.transaction.preconditions.push_back(
      log::precondition::AtRevision{stored->key, stored->revision});
  bool stays = grace_s > 0 || !metadata.finalizers.empty() || holds_content(object);
  if (stays) {
    mark_as_remaining(context, kind, grace_s, object);
    if (behaviour.prepare_update) behaviour.prepare_update(object, *existing);
    put_object(view, kind, object, FreeCapacity::unchanged, planned.transaction);
    const auto& write = planned.transaction.writes.front();
    planned.unchanged = write.body == store::body_of(*stored);
  } else {
    // Kubernetes stores the new finalizers only together with a new grace period.
    if (!behaviour.grace || metadata.deletionGracePeriodSeconds == 0)
      metadata.finalizers = objects::metadata_of(kind, *existing).finalizers;
    if (behaviour.grace) mark(context, kind, 0, metadata);
    drop_object(kind, object, planned.transaction);
    planned.removed = true;
    plan_departure(view, object, planned);
  }
  planned.object = std::move(object);
  return planned;
}

Result<PlannedWrite> plan_change(const WriteContext& context, const objects::View& view,
                                 const objects::Operation& o, Part part) {
  auto stored = view.snapshot().get(objects::key_of(*o.kind, o.namespace_, o.name));
  auto resource = resource_name(*o.kind);
  if (!stored || (!o.uid.empty() && stored->uid != o.uid)) return not_found(resource, o.name);
  if (o.expected && stored->revision != o.expected)
    return conflict(resource, o.name, object_modified);
  schema::Box next = o.object.clone();
  // The expected version was checked above. The version in the object is the one it was read with.
  objects::metadata_of(*o.kind, next).resourceVersion.clear();
  // Controllers report a status without the newest metadata, which must not be reverted.
  if (part == Part::status)
    if (const auto newest = view.get(*o.kind, o.namespace_, o.name))
      objects::metadata_of(*o.kind, next) = objects::metadata_of(*o.kind, *newest);
  return plan_update(context, view, objects::kind_to_change(view, *o.kind, o.namespace_, o.name),
                     o.namespace_, o.name, std::move(next), part);
}

// All rewrites of a plan share their conversions. This tells whether one rewrite has all it needs.
struct RewriteConverter final : custom::Converter {
  std::shared_ptr<const schema::Box> convert(const schema::Box& object, const schema::Kind& from,
                                             const schema::Kind& to) override {
    auto converted = shared->convert(object, from, to);
    is_complete &= converted != nullptr;
    return converted;
  }

  std::shared_ptr<webhook::Conversions> shared;
  bool is_complete = true;
};

// An update without an object stores the object again, in the present storage version. Admission
// does not treat this as a change.
Result<PlannedWrite> plan_rewrite(const WriteContext& context, const objects::View& view,
                                  const objects::Operation& o) {
  schema::KindPtr kind = o.kind;
  const auto converter = std::make_shared<RewriteConverter>();
  if (custom::is_converted_by_webhook(*kind)) {
    if (!context.webhook_calls) return Status(Code::unavailable, "this node calls no webhooks");
    converter->shared = context.webhook_calls->conversions();
    kind = custom::with_converter(*kind, converter);
  }
  const auto object = view.get(*kind, o.namespace_, o.name);
  if (!object) return not_found(resource_name(*kind), o.name);
  const auto stored = view.snapshot().get(objects::key_of(*kind, o.namespace_, o.name));
  PlannedWrite planned;
  planned.transaction.preconditions.push_back(
      log::precondition::AtRevision{stored->key, stored->revision});
  planned.object = object->clone();
  put_object(view, *kind, planned.object, FreeCapacity::unchanged, planned.transaction);
  if (converter->is_complete) return planned;
  return converter->shared->failure().ok() ? webhook::waiting() : converter->shared->failure();
}

// The decision about a request for a certificate is a part of the status with rules of its own.
bool decides(const objects::View& view, const objects::Operation& o) {
  using certificates::CertificateSigningRequest;
  if (!o.object.is<CertificateSigningRequest>()) return false;
  const auto stored = view.get<CertificateSigningRequest>("", o.name);
  return stored && stored->status.conditions.empty() &&
         !o.object.as<CertificateSigningRequest>().status.conditions.empty();
}

Result<PlannedWrite> plan_status(const WriteContext& context, const objects::View& view,
                                 const objects::Operation& o) {
  if (!decides(view, o)) return plan_change(context, view, o, Part::status);
  WriteContext approver = context;
  approver.manager.subresource = "approval";
  return plan_change(approver, view, o, Part::named);
}

Result<PlannedWrite> plan_verb(const WriteContext& context, const objects::View& view,
                               const objects::Operation& o) {
  using Verb = objects::Operation::Verb;
  switch (o.verb) {
    case Verb::create:
      return plan_create(context, view, *o.kind, o.namespace_, o.object.clone());
    case Verb::update:
      if (!o.object) return plan_rewrite(context, view, o);
      if (o.object.is<autoscaling::Scale>())
        return plan_scale(context, view,
                          objects::kind_to_change(view, *o.kind, o.namespace_, o.name),
                          o.namespace_, o.name, o.object);
      return plan_change(context, view, o, Part::main);
    case Verb::update_status:
      return plan_status(context, view, o);
    case Verb::bind:
      return plan_bind(context, view, o.namespace_, o.name, o.node, o.sequence);
    case Verb::finalize:
      return plan_finalizers(context, view, o.name, o.finalizers, "");
    case Verb::remove:
      break;
  }
  RemoveOptions options;
  if (!o.uid.empty()) options.uid = o.uid;
  if (o.expected) options.resource_version = std::to_string(o.expected.value);
  options.grace_s = o.grace_s;
  options.dropped_finalizers = o.finalizers;
  if (o.propagation != objects::Propagation::background) options.propagation = o.propagation;
  const auto* last_status = o.object.is<core::Pod>() ? &o.object.as<core::Pod>().status : nullptr;
  const auto& kind = objects::kind_to_change(view, *o.kind, o.namespace_, o.name);
  return plan_deletion(context, view, kind, o.namespace_, o.name,
                       view.get(kind, o.namespace_, o.name), options, last_status);
}

}  // namespace

Result<PlannedWrite> plan_remove(const WriteContext& context, const objects::View& view,
                                 const schema::Kind& kind, const std::string& namespace_,
                                 const std::string& name, const RemoveOptions& options) {
  const auto existing = view.get(kind, namespace_, name);
  RemoveOptions own = options;
  // The policy of an earlier deletion takes precedence over the default.
  if (existing && !own.propagation && orphans_by_default(kind) &&
      std::ranges::count(objects::metadata_of(kind, *existing).finalizers, finalizer_foreground) ==
          0)
    own.propagation = objects::Propagation::orphan;
  return plan_deletion(context, view, kind, namespace_, name, existing, own, nullptr);
}

Result<PlannedWrite> plan_operation(const WriteContext& context, const objects::View& view,
                                    const objects::Operation& operation) {
  const objects::ReadCheck reads;
  auto planned = plan_verb(context, view, operation);
  SHOAL_TRY(reads.status());
  return planned;
}

}  // namespace shoal::api
