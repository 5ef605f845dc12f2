// Subresources whose type differs from that of the object they change.

#include "actors/api/rest/body.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/scale.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/cluster/backup/rules/volume_names.hpp"
#include "schema/kinds/autoscaling/autoscaling.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

std::string api_version(std::string_view group, std::string_view version) {
  return group.empty() ? std::string(version) : std::string(group) + "/" + std::string(version);
}

}  // namespace

ExpectedType expected_body(const Call& call) {
  const schema::Subresource* sub = call.subresource;
  const schema::Struct* type = sub ? subresource_type(*sub) : nullptr;
  if (type) return {type, api_version(sub->group, sub->version), sub->kind};
  return {call.kind->structure, call.kind->api_version, call.kind->kind, call.kind.get()};
}

namespace {

// Scale is not a kind with objects of its own, but it is printed like one.
schema::Kind kind_of_scale(const schema::Kind& scaled) {
  static constexpr schema::Column built_in_columns[] = {
      {"Name", "string", "", 0, "", "", false, ""},
      {"Desired", "integer", "", 0, ".spec.replicas", "", false, ""},
      {"Available", "integer", "", 0, ".status.replicas", "", false, ""},
      {"Age", "string", "", 0, "", "", false, ""},
  };
  static constexpr schema::Column custom_columns[] = {
      {"Name", "string", "name", 0, "", "", false, ""},
      built_in_columns[1],
      built_in_columns[2],
      {"Age", "date", "", 0, "", "", false, ""},
  };
  schema::Kind made{};
  made.group = "autoscaling";
  made.version = "v1";
  made.kind = "Scale";
  made.api_version = "autoscaling/v1";
  made.columns = custom::as_custom(scaled) ? custom_columns : built_in_columns;
  made.structure = &autoscaling::Scale::descriptor();
  made.metadata_offset = made.structure->find("metadata")->offset;
  return made;
}

}  // namespace

Result<std::string> print_scale(const schema::Kind& kind, const schema::Box& object,
                                const PrintOptions& options) {
  SHOAL_ASSIGN(const schema::Box scale, scale_of(kind, object));
  return print_object(kind_of_scale(kind), scale, options);
}

namespace {

// Admission refuses an update that changes one of these annotations of a pod.
constexpr std::string_view immutable_annotations[] = {backup::command_annotation,
                                                      core::lease_bound_annotation};

Status check_binding(const core::Binding& asked, const std::string& name) {
  if (asked.metadata.name != name)
    return bad_request("name in URL does not match name in Binding object");
  const auto& kind = asked.target.kind;
  if (!kind.empty() && kind != "Node")
    return {Code::internal, "target.kind: Unsupported value: \"" + kind +
                                "\": supported values: \"Node\", \"<empty>\""};
  if (asked.target.name.empty()) return {Code::internal, "target.name: Required value"};
  const auto errors = schema::check_dns1123_subdomain(asked.target.name);
  if (errors.empty()) return {};
  return bad_request("target.name: " +
                     schema::invalid("", schema::quoted(asked.target.name), errors[0]).message);
}

// The pod gets the labels and annotations of its Binding.
Status add_metadata(const objects::View& view, const meta::ObjectMeta& sent, PlannedWrite& bound) {
  if (sent.labels.empty() && sent.annotations.empty()) return {};
  const auto& pods = objects::View::kind_of<core::Pod>();
  const schema::Box before = bound.object.clone();
  auto& metadata = bound.object.as<core::Pod>().metadata;
  for (const auto& [key, value] : sent.labels) metadata.labels[key] = value;
  for (const auto& [key, value] : sent.annotations) metadata.annotations[key] = value;
  const Update update{.old = before};
  SHOAL_TRY(validate(pods, bound.object, &update));
  bound.transaction.writes.clear();
  put_object(view, pods, bound.object, FreeCapacity::reduced, bound.transaction);
  return {};
}

}  // namespace

Result<PlannedWrite> plan_binding(const WriteContext& context, const objects::View& view,
                                  const Call& call, const schema::Box& binding) {
  const auto& asked = binding.as<core::Binding>();
  const auto& pods = *find_kind("", "v1", "pods");
  auto resource = resource_name(pods);
  auto name = call.target.name.empty() ? asked.metadata.name : call.target.name;
  SHOAL_TRY(check_binding(asked, name));
  // The pod gets the annotations without admission.
  for (const std::string_view key : immutable_annotations)
    if (asked.metadata.annotations.contains(key))
      return forbidden(resource, name, "a binding cannot set " + std::string(key));
  auto existing = view.get(pods, call.target.namespace_, name);
  if (!existing) return not_found(resource, name);
  schema::Box next = existing->clone();
  auto& pod = next.as<core::Pod>();
  if (!asked.metadata.uid.empty() && asked.metadata.uid != pod.metadata.uid)
    return conflict(
        resource, name,
        wrong_uid(pods, asked.metadata.uid, call.target.namespace_, name, pod.metadata.uid));
  if (!pod.metadata.deletionTimestamp.is_zero())
    return conflict({"", "pods/binding", ""}, name,
                    "pod " + pod.metadata.name + " is being deleted, cannot be assigned to a host");
  if (!pod.spec.nodeName.empty())
    return conflict(
        {"", "pods/binding", ""}, name,
        "pod " + pod.metadata.name + " is already assigned to node \"" + pod.spec.nodeName + "\"");
  if (!pod.spec.schedulingGates.empty())
    return conflict({"", "pods/binding", ""}, name,
                    "pod " + pod.metadata.name + " has non-empty .spec.schedulingGates");
  SHOAL_ASSIGN(auto planned, plan_bind(context, view, pod.metadata.namespace_, pod.metadata.name,
                                       asked.target.name));
  SHOAL_TRY(add_metadata(view, asked.metadata, planned));
  return planned;
}

// This is the only way to change spec.finalizers of a namespace. When the last finalizer is removed
// from a namespace that is being deleted, the namespace is deleted.
Result<PlannedWrite> plan_finalize(const WriteContext& context, const objects::View& view,
                                   const Call& call, const schema::Box& object) {
  SHOAL_ASSIGN(auto planned, plan_update(context, view, *call.kind, "", call.target.name,
                                         object.clone(), Part::named));
  Causes causes;
  check_finalizer_names(*call.kind, object.as<core::Namespace>().spec.finalizers, "spec.finalizers",
                        causes);
  if (!causes.empty())
    return invalid(resource_name(*call.kind), call.target.name, std::move(causes));
  return planned;
}

}  // namespace shoal::api
