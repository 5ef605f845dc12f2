// Server-side apply to the subresource scale.

#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/writes/registry/scale.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "schema/apply/type_rules.hpp"
#include "schema/kinds/autoscaling/autoscaling.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/access_path.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

constexpr int32_t no_replicas = INT32_MIN;

class ScaleVersion final : public apply::Versions {
 public:
  std::optional<apply::Rule> rule(std::string_view api_version) const override {
    if (api_version != scale_version) return std::nullopt;
    return apply::rule_of(autoscaling::Scale::descriptor());
  }
  Result<json::Value> convert(const json::Value& object, std::string_view,
                              std::string_view) const override {
    return object;  // there is only one version
  }
};

}  // namespace

Result<schema::Box> scale_to_patch(const schema::Kind& kind, const schema::Box& object) {
  auto scale = scale_of(kind, object);
  if (scale.ok()) return scale;
  schema::Box marked = object.clone();
  SHOAL_TRY(schema::set_at(*kind.structure, marked.get(), kind.scale_spec, no_replicas));
  return scale_of(kind, marked);
}

Status check_patched_scale(const schema::Kind& kind, const schema::Box& scale) {
  if (!custom::as_custom(kind) || scale.as<autoscaling::Scale>().spec.replicas != no_replicas)
    return {};
  return bad_request("the spec replicas field \"" + std::string(kind.scale_spec) +
                     "\" cannot be empty");
}

Result<PlannedWrite> plan_apply_scale(const WriteContext& context, const objects::View& view,
                                      const Call& call, const WriteOptions& options) {
  const schema::Kind& kind = *call.kind;
  const auto existing = view.get(kind, call.target.namespace_, call.target.name);
  if (!existing) return not_found(resource_name(kind), call.target.name);
  apply::Request request;
  std::vector<std::string> warnings;
  SHOAL_ASSIGN(request.configuration, read_configuration(call, options.field_validation, warnings));
  request.configuration.erase("apiVersion");
  request.configuration.erase("kind");
  request.manager = {options.field_manager, std::string(scale_version), "scale"};
  request.force = options.force;
  request.now = api::Time::from_unix_ns(to_unix_ns(context.now));

  const auto& entries = objects::metadata_of(kind, *existing).managedFields;
  SHOAL_ASSIGN(const schema::Box scale, scale_to_patch(kind, *existing));
  apply::Entries owners = entries_of_scale(kind, entries);
  if (owners.empty() && scale.as<autoscaling::Scale>().spec.replicas != 0) {
    apply::FieldSet replicas;
    replicas.insert(std::vector<std::string>{"f:spec", "f:replicas"});
    owners.push_back(apply::make_entry({"before-first-apply", std::string(scale_version), "scale"},
                                       apply::operation_update, replicas, {}));
  }
  auto applied = apply::apply({tree_of(scale), std::move(owners)}, request, ScaleVersion());
  if (!applied) return explained(applied.status(), call, request.configuration);
  SHOAL_ASSIGN(const Body body,
               read_tree(expected_body(call), applied->object, FieldValidation::ignore));
  SHOAL_TRY(check_patched_scale(kind, body.value));
  const apply::Entries managed = merged_entries(kind, entries, std::move(applied->entries));
  SHOAL_ASSIGN(auto planned, plan_scale(context, view, kind, call.target.namespace_,
                                        call.target.name, body.value, &managed));
  prepend_warnings(warnings, planned.warnings);
  return planned;
}

}  // namespace shoal::api
