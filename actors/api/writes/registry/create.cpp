#include "actors/api/access/authorization/escalation.hpp"
#include "actors/api/writes/registry/managed_fields.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/service_ip.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/core/pod_fields.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/disabled_fields.hpp"
#include "schema/kinds/plain_kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::api {
namespace {

constexpr size_t generated_suffix = 5;
constexpr size_t generated_prefix_max = 58;  // with the suffix, the name fits into a label value
constexpr int generated_names_max = 8;       // attempts to find a name that is not in use

Status check_namespace(const schema::Kind& kind, const std::string& namespace_,
                       meta::ObjectMeta& metadata) {
  if (!kind.namespaced) {
    metadata.namespace_.clear();
    return {};
  }
  if (metadata.namespace_.empty()) metadata.namespace_ = namespace_;
  if (metadata.namespace_ == namespace_) return {};
  return bad_request(
      "the namespace of the provided object does not match the namespace sent on "
      "the request");
}

void name_it(const objects::View& view, const schema::Kind& kind, meta::ObjectMeta& metadata,
             Random& random) {
  if (metadata.name.empty() && !metadata.generateName.empty()) {
    auto prefix = metadata.generateName.substr(0, generated_prefix_max);
    int drawn = 0;
    do metadata.name = prefix + random.suffix(generated_suffix);
    while (++drawn < generated_names_max && view.get(kind, metadata.namespace_, metadata.name));
  }
  if (metadata.name.empty() && kind.group.empty() && kind.kind == "LimitRange")
    metadata.name = random.uuid();
}

// Clears the metadata that only the server decides.
void clear_system_fields(meta::ObjectMeta& metadata) {
  metadata.uid.clear();
  metadata.creationTimestamp = {};
  metadata.deletionTimestamp = {};
  metadata.deletionGracePeriodSeconds.reset();
  metadata.selfLink.clear();
}

// Sets the metadata that only the server decides.
void stamp(const WriteContext& context, const schema::Kind& kind, Random& random,
           meta::ObjectMeta& metadata) {
  clear_system_fields(metadata);
  metadata.uid = random.uuid();
  metadata.creationTimestamp = api::Time::from_unix_ns(to_unix_ns(context.now));
  if (kind.generation) metadata.generation = 1;
}

// A custom resource can only be created while its definition exists.
Status check_definition(const objects::View& view, const schema::Kind& kind,
                        const std::string& name, log::Transaction& transaction) {
  const auto* custom = custom::as_custom(kind);
  if (!custom) return {};
  const auto definition = view.get<apiextensions::CustomResourceDefinition>("", custom->definition);
  if (!definition) return no_such_resource();
  if (!definition->metadata.deletionTimestamp.is_zero())
    return forbidden(resource_name(kind), name,
                     "create not allowed while custom resource definition is terminating");
  const auto& kind_of_definition =
      objects::View::kind_of<apiextensions::CustomResourceDefinition>();
  transaction.preconditions.push_back(log::precondition::NamespaceActive{
      objects::key_of(kind_of_definition, "", custom->definition)});
  return {};
}

// Approvers of certificates may rely on these attributes of the requester.
void set_requester_extra(const Caller& caller, schema::Box& object) {
  if (!object.is<certificates::CertificateSigningRequest>()) return;
  auto& spec = object.as<certificates::CertificateSigningRequest>().spec;
  for (const auto& [name, values] : caller.extra) spec.extra[name].items = values;
}

// The client also gets the warnings about its object.
Status name_is_taken(const WriteContext& context, const schema::Kind& kind,
                     const meta::ObjectMeta& existing, const std::vector<std::string>& warnings) {
  Status status = already_exists(resource_name(kind), existing.name);
  if (!existing.deletionTimestamp.is_zero())
    status = {status.code(), "object is being deleted: " + status.message(), status.details()};
  if (context.webhook_calls && !warnings.empty())
    context.webhook_calls->refuse(
        status, {code_mapping(status.code()).http, status_json(status), warnings});
  return status;
}

}  // namespace

Result<PlannedWrite> plan_create(const WriteContext& context, const objects::View& view,
                                 const schema::Kind& kind, const std::string& namespace_,
                                 schema::Box object) {
  const Behaviour& behaviour = behaviour_of(kind);
  Random random(context.seed);
  PlannedWrite planned;
  drop_newer_fields(view, kind, object, planned.warnings);
  auto& metadata = objects::metadata_of(kind, object);
  // In Kubernetes, the storage checks this, which a dry run does not reach.
  if (!metadata.resourceVersion.empty() && !context.dry_run)
    return bad_request("resourceVersion should not be set on objects to be created");
  SHOAL_TRY(check_namespace(kind, namespace_, metadata));
  clear_system_fields(metadata);
  drop_repeated_owners(metadata, false, planned.warnings);
  set_default_times(object, context.now);
  set_defaults(kind, object);
  const auto clear_status = [&] {
    if (kind.has_status && !behaviour.keeps_status) clear_field(*kind.structure, "status", object);
  };
  clear_status();
  metadata.managedFields =
      managed_fields(context, {kind, nullptr, object, ""}, std::move(metadata.managedFields));

  SHOAL_TRY(check_definition(view, kind, metadata.name, planned.transaction));
  const std::string asked_name = metadata.name;
  const ResourceAction action{Action::create, kind, "", namespace_, asked_name};
  AdmissionRequest request{action, context, view, nullptr, &object, planned};
  SHOAL_TRY(mutate(request));
  // The plugins see the object as the client has sent it, so the server sets its own fields later.
  clear_status();
  SHOAL_TRY(check_namespace(kind, namespace_, metadata));  // a webhook may have changed it
  drop_repeated_owners(metadata, true, planned.warnings);
  name_it(view, kind, metadata, random);
  stamp(context, kind, random, metadata);
  request.name = metadata.name;
  set_defaults(kind, object);  // for what the plugins have added
  drop_disabled_fields(*kind.structure, object.get());
  if (behaviour.prepare_create)
    behaviour.prepare_create(object,
                             {context.caller.user, context.caller.uid, context.caller.groups});
  set_requester_extra(context.caller, object);
  if (object.is<core::Service>())
    SHOAL_TRY(allocate_for_service(view, allocation_seed(context), nullptr,
                                   object.as<core::Service>(), planned.transaction));
  if (context.by_client) SHOAL_TRY(check_escalation(view, context.caller, kind, object, nullptr));
  SHOAL_TRY(validate(kind, object, nullptr));
  SHOAL_TRY(validate(request));

  warn_of_name(kind, metadata.name, planned.warnings);
  warn_of_finalizers(kind, metadata, nullptr, planned.warnings);
  if (behaviour.warn) behaviour.warn(object, planned.warnings);
  warn_of_plain_kind(object, nullptr, planned.warnings);
  warn_of_runtime(context.pod_runtime, object, planned.warnings);
  if (const auto existing = view.get(kind, metadata.namespace_, metadata.name))
    return name_is_taken(context, kind, objects::metadata_of(kind, *existing), planned.warnings);
  planned.transaction.preconditions.push_back(
      log::precondition::Absent{objects::key_of(kind, metadata.namespace_, metadata.name)});
  put_object(view, kind, object, FreeCapacity::reduced, planned.transaction);
  planned.object = custom::as_read(kind, std::move(object));
  return planned;
}

}  // namespace shoal::api
