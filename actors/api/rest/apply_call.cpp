#include "actors/api/rest/apply_call.hpp"

#include <algorithm>
#include <set>

#include "actors/api/rest/body.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/writes/registry/managed_fields.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "schema/apply/last_applied.hpp"
#include "schema/apply/tree.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/custom/custom_behaviour.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

using json::Value;

constexpr std::string_view before_first_apply = "before-first-apply";

// For example apps/v1, Kind=Deployment.
std::string applied_type_name(std::string_view api_version, std::string_view kind) {
  const bool core = api_version.find('/') == std::string_view::npos;
  return (core ? "/" : "") + std::string(api_version) + ", Kind=" + std::string(kind);
}

// Duplicate keys are an error, or a warning.
Result<Value> parse_configuration(const Call& call, FieldValidation validation,
                                  std::vector<std::string>& warnings) {
  std::vector<std::string> repeated;
  auto documents = yaml::parse_all(call.body.view(), {}, &repeated);
  if (!documents)
    return bad_request((call.body.view().starts_with('{')
                            ? "error decoding patch: error converting YAML to JSON: "
                            : "error encoding patch: ") +
                       documents.status().message());
  if (!repeated.empty() && validation == FieldValidation::strict)
    return bad_request("error strict decoding YAML patch: error converting YAML to JSON: " +
                       repeated_keys(repeated));
  if (validation == FieldValidation::warn) warnings = std::move(repeated);
  return documents->empty() ? Value() : std::move(documents->front());
}

// The stored object without its managed fields, which are returned separately. If there are none,
// all fields belong to an entry for the time before the first apply.
apply::Managed live_object(const WriteContext& context, const schema::Kind& kind,
                           const schema::Box* existing) {
  if (!existing) return {tree_of(schema::Box(*kind.structure)), {}};
  schema::Box object = existing->clone();
  auto entries = std::move(objects::metadata_of(kind, object).managedFields);
  objects::metadata_of(kind, object).managedFields.clear();
  if (entries.empty()) {
    WriteContext before = context;
    before.manager.name = before_first_apply;
    entries = managed_fields(before, {kind, nullptr, object, context.manager.subresource}, {});
  }
  adapt_to_schema(kind, entries);
  return {tree_of(object), std::move(entries)};
}

bool has_absent_field(const apply::FieldSet::Node& owned, const apply::FieldSet& present) {
  const auto* found = present.find(owned.element);
  return !found || std::ranges::any_of(owned.below.nodes(), [&](const auto& inner) {
    return has_absent_field(inner, found->below);
  });
}

// A conversion may have renamed the fields that the manager applied in another version. If no other
// manager has lost fields in the same part, such as the status, those without an owner are its own.
void adopt_renamed_fields(apply::Managed& live, const apply::FieldOwner& manager,
                          const apply::Rule& rule) {
  const auto own = apply::find_entry(live.entries, manager, apply::operation_apply);
  if (own == live.entries.end() || own->apiVersion == manager.api_version) return;
  std::vector<std::string> errors;
  const apply::FieldSet present = apply::fields_of(live.object, rule, errors);
  apply::FieldSet unowned = present, adopted;
  std::set<std::string> renamed, contested = {"f:metadata"};
  for (const auto& entry : live.entries) {
    const apply::FieldSet fields = apply::fields_of(entry);
    unowned = apply::subtract(unowned, fields);
    for (const auto& part : fields.nodes())
      if (entry.apiVersion != manager.api_version && has_absent_field(part, present))
        (&entry == &*own ? renamed : contested).insert(part.element);
  }
  for (const auto& part : unowned.nodes())
    if (renamed.contains(part.element) && !contested.contains(part.element)) adopted.append(part);
  own->fieldsV1 = Json::trusted(apply::print_fields(apply::unite(apply::fields_of(*own), adopted)));
  own->apiVersion = manager.api_version;
}

// The stored object must be readable in the version of each manager.
Status check_versions(const apply::Managed& live, std::string_view own,
                      const apply::Versions& versions) {
  std::set<std::string_view> seen{own};
  for (const auto& entry : live.entries)
    if (seen.insert(entry.apiVersion).second && versions.rule(entry.apiVersion))
      SHOAL_TRY(versions.convert(live.object, own, entry.apiVersion).status());
  return {};
}

void restore_emptied(Value& applied, const Value& configuration) {
  if (applied.is_null()) applied = configuration;
  if (!applied.is_object()) return;
  const json::MemberIndex configured(&configuration);
  for (json::Member& member : applied.members())
    if (const Value* wanted = configured.find(member.key)) restore_emptied(member.value, *wanted);
}

}  // namespace

Result<schema::Box> applied_object(const WriteContext& context, const Call& call,
                                   const WriteOptions& options, const Value& whole,
                                   const schema::Box* existing, Emptied emptied) {
  const schema::Kind& kind = *call.kind;
  apply::Request request;
  request.manager = {options.field_manager, std::string(kind.api_version),
                     context.manager.subresource};
  request.configuration = whole;
  request.configuration.erase("apiVersion");
  request.configuration.erase("kind");
  request.ignored = unownable_fields(kind, context.manager.subresource);
  request.ignored_in_all_versions = !custom::as_custom(kind) || call.subresource;
  request.force = options.force;
  request.now = api::Time::from_unix_ns(to_unix_ns(context.now));

  const auto versions = versions_of(kind);
  auto live = live_object(context, kind, existing);
  SHOAL_TRY(check_versions(live, kind.api_version, *versions));
  if (const auto* custom = custom::as_custom(kind); custom && custom->conversion)
    adopt_renamed_fields(live, request.manager, *versions->rule(kind.api_version));
  const bool by_kubectl = options.field_manager == apply::kubectl;
  if (by_kubectl)
    request.uncontested = apply::client_side_fields(live.object, request.manager.api_version,
                                                    *versions->rule(kind.api_version));
  auto applied = apply::apply(std::move(live), request, *versions);
  // A value of the wrong type is reported before conflicts, a malformed time or quantity after
  // them.
  if (!applied && applied.status().code() == Code::conflict) {
    const Status read = read_tree(expected_body(call), whole, FieldValidation::ignore).status();
    if (read.message().find("cannot unmarshal") != std::string::npos) return read;
  }
  if (!applied) return explained(applied.status(), call, request.configuration);
  if (by_kubectl) apply::renew_last_applied(applied->object, whole);
  if (emptied == Emptied::as_configured) restore_emptied(applied->object, whole);
  // The server sets this field. Kubernetes does not even parse it in a custom resource.
  if (Value* metadata = applied->object.find("metadata"); metadata && custom::as_custom(kind))
    metadata->erase("creationTimestamp");
  SHOAL_ASSIGN(auto body, read_tree({kind.structure, kind.api_version, kind.kind, &kind},
                                    applied->object, FieldValidation::ignore));
  if (custom::as_custom(kind) && emptied == Emptied::null) {
    auto causes = custom::validate_applied(kind, std::move(applied->object), existing,
                                           context.manager.subresource == "status");
    if (!causes.empty()) return invalid(resource_name(kind), call.target.name, std::move(causes));
  }
  objects::metadata_of(kind, body.value).managedFields = std::move(applied->entries);
  return std::move(body.value);
}

Result<Value> read_configuration(const Call& call, FieldValidation validation,
                                 std::vector<std::string>& warnings) {
  auto tree = parse_configuration(call, validation, warnings);
  if (!tree) return tree;
  if (!tree->is_object() && !tree->is_null())
    return bad_request("error decoding patch: the configuration is not an object");
  const auto version = json::at(*tree, "apiVersion").text_or_empty(),
             kind = json::at(*tree, "kind").text_or_empty();
  const ExpectedType expected = expected_body(call);
  if (version != expected.api_version || kind != expected.kind)
    return bad_request("invalid object type: " + applied_type_name(version, kind));
  const Value* metadata = tree->find("metadata");
  const Value* entries = metadata ? metadata->find("managedFields") : nullptr;
  if (entries && !entries->is_null()) return bad_request("metadata.managedFields must be nil");
  return tree;
}

Status explained(const Status& error, const Call& call, const Value& configuration) {
  if (error.code() != Code::internal || error.message().starts_with("failed to")) return error;
  const Value* metadata = configuration.find("metadata");
  const auto name = metadata ? json::at(*metadata, "name").text_or_empty() : std::string_view();
  const auto namespace_ =
      metadata ? json::at(*metadata, "namespace").text_or_empty() : std::string_view();
  const ExpectedType expected = expected_body(call);
  return {Code::internal, "failed to create typed patch object (" + std::string(namespace_) + "/" +
                              std::string(name) + "; " +
                              applied_type_name(expected.api_version, expected.kind) +
                              "): " + error.message()};
}

Result<PlannedWrite> plan_apply(const WriteContext& context, const objects::View& view,
                                const Call& call, const WriteOptions& options) {
  const schema::Kind& kind = *call.kind;
  const Target& target = call.target;
  const auto existing = view.get(kind, target.namespace_, target.name);
  if (!existing && call.subresource) return not_found(resource_name(kind), target.name);
  std::vector<std::string> warnings;
  SHOAL_ASSIGN(const Value whole, read_configuration(call, options.field_validation, warnings));
  SHOAL_ASSIGN(schema::Box object, applied_object(context, call, options, whole, existing.get()));
  WriteContext recorded = context;  // the object already has its managed fields
  recorded.manager.name.clear();
  if (existing) {
    SHOAL_TRY(check_uid(kind, object, *existing));
    SHOAL_ASSIGN(auto planned, plan_update(recorded, view, kind, target.namespace_, target.name,
                                           std::move(object), part_of(call).value_or(Part::main)));
    prepend_warnings(warnings, planned.warnings);
    return planned;
  }
  auto& metadata = objects::metadata_of(kind, object);
  metadata.resourceVersion.clear();
  if (!metadata.uid.empty())
    return conflict(resource_name(kind), target.name,
                    "uid mismatch: the provided object specified uid " + metadata.uid +
                        ", and no existing object was found");
  SHOAL_TRY(check_name_matches_path(kind, metadata, target.namespace_, target.name));
  SHOAL_ASSIGN(auto planned,
               plan_create(recorded, view, kind, target.namespace_, std::move(object)));
  planned.created = true;
  prepend_warnings(warnings, planned.warnings);
  return planned;
}

FieldOwner field_manager(const Call& call) {
  FieldOwner manager;
  manager.name = query_value(call.query, "fieldManager");
  if (manager.name.empty()) {
    const auto agent = std::string_view(call.user_agent);
    for (const char c : agent.substr(0, agent.find('/')))
      if (is_printable(c) && manager.name.size() < field_manager_max_bytes) manager.name += c;
  }
  if (manager.name.empty()) manager.name = "unknown";
  if (call.subresource) manager.subresource = call.subresource->name;
  return manager;
}

}  // namespace shoal::api
