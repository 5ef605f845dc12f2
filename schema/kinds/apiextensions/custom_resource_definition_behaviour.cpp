// Custom resource definitions, and API groups that another server provides.

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/custom/definition.hpp"
#include "schema/kinds/apiextensions/custom_definition.hpp"
#include "schema/kinds/apiextensions/definition_rules.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

using apiextensions::CustomResourceDefinition;

void default_spec(apiextensions::CustomResourceDefinitionSpec& spec) {
  if (spec.names.singular.empty()) spec.names.singular = to_lower(spec.names.kind);
  if (spec.names.listKind.empty() && !spec.names.kind.empty())
    spec.names.listKind = spec.names.kind + "List";
  if (spec.conversion && spec.conversion->webhook &&
      *spec.conversion->webhook == apiextensions::WebhookConversion())
    spec.conversion->webhook.reset();
}

void default_definition(CustomResourceDefinition& definition) {
  default_spec(definition.spec);
  if (!definition.status.storedVersions.empty()) return;
  for (const auto& version : definition.spec.versions)
    if (version.storage) {
      definition.status.storedVersions = {version.name};
      return;
    }
}

// Adds a new storage version to those that objects may be stored in.
void prepare_definition_update(schema::Box& next, const schema::Box& old) {
  auto& definition = next.as<CustomResourceDefinition>();
  auto& stored = definition.status.storedVersions;
  for (const auto& version : definition.spec.versions)
    if (version.storage) {
      if (std::ranges::count(stored, version.name) == 0) stored.push_back(version.name);
      return;
    }
}

void validate_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  validate_definition_update(next.as<CustomResourceDefinition>(),
                             old.as<CustomResourceDefinition>(), errors);
}

// An update of the status reports only errors in status.acceptedNames.
void validate_definition_status(const schema::Box&, const schema::Box&, FieldErrors& errors) {
  std::erase_if(
      errors, [](const Cause& cause) { return !cause.field.starts_with("status.acceptedNames"); });
}

constexpr ObjectPart definition_parts[] = {
    {"status", [](schema::Box&, const schema::Box&, WallTime) {}, validate_definition_status}};

void warn_of_definition(const schema::Box& object, std::vector<std::string>& warnings) {
  for (const auto& version : object.as<CustomResourceDefinition>().spec.versions)
    if (version.schema_ && version.schema_->openAPIV3Schema)
      custom::warn(schema_tree(*version.schema_->openAPIV3Schema), warnings);
}

void warn_of_changed_definition(const schema::Box& next, const schema::Box& old,
                                std::vector<std::string>& warnings) {
  std::vector<std::string> found, known;
  warn_of_definition(next, found);
  if (!found.empty()) warn_of_definition(old, known);
  for (std::string& warning : found)
    if (std::ranges::count(known, warning) == 0) warnings.push_back(std::move(warning));
}

// The objects of the kind are deleted before their definition.
void prepare_removal(schema::Box& object, WallTime now) {
  auto& definition = object.as<CustomResourceDefinition>();
  definition.metadata.finalizers.emplace_back(definition_finalizer);
  auto& condition = definition.status.conditions.emplace_back();
  condition.type = "Terminating";
  condition.status = "True";
  condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
  condition.reason = "InstanceDeletionPending";
  condition.message =
      "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
}

void write_versions(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  std::vector<std::string> versions;
  for (const auto& version : object.as<CustomResourceDefinition>().spec.versions)
    versions.push_back(version.name + (version.storage ? "(storage)" : ""));
  out.text(joined(versions));
}

void write_established(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  bool established = false;
  for (const auto& condition : object.as<CustomResourceDefinition>().status.conditions)
    established |= condition.type == "Established" && condition.status == "True";
  out.boolean(established);
}

// No other server has to answer for a local API.
void prepare_api_service(schema::Box& object, const Author& author) {
  auto& service = object.as<apiregistration::APIService>();
  if (service.spec.service) return;
  auto& condition = service.status.conditions.emplace_back();
  condition.type = "Available";
  condition.status = "True";
  condition.lastTransitionTime = service.metadata.creationTimestamp;
  condition.reason = "Local";
  condition.message = "Local APIServices are always available";
}

void validate_api_service_status(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  const auto& conditions = next.as<apiregistration::APIService>().status.conditions;
  for (size_t i = 0; i < conditions.size(); ++i)
    add_unless_one_of(errors, item_path("status", "conditions", i) + ".status",
                      conditions[i].status, {"True", "False", "Unknown"});
}

void write_api_server(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& service = object.as<apiregistration::APIService>().spec.service;
  out.text(service ? service->namespace_ + "/" + service->name : "Local");
}

void write_available(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  for (const auto& condition : object.as<apiregistration::APIService>().status.conditions) {
    if (condition.type != "Available") continue;
    const bool explained = condition.status != "True" && !condition.reason.empty();
    return out.text(condition.status + (explained ? " (" + condition.reason + ")" : ""));
  }
  out.text("Unknown");
}

const schema::Rules definition_rules[] = {
    rules_of<CustomResourceDefinition, default_definition, validate_definition>()};
const Cell definition_cells[] = {{"Versions", write_versions}, {"Established", write_established}};
const Cell api_service_cells[] = {{"Service", write_api_server}, {"Available", write_available}};

}  // namespace

const Behaviour CustomResourceDefinition::behaviour{.rules = definition_rules,
                                                    .prepare_update = prepare_definition_update,
                                                    .validate_update = validate_update,
                                                    .parts = definition_parts,
                                                    .warn = warn_of_definition,
                                                    .warn_of_update = warn_of_changed_definition,
                                                    .prepare_remove = prepare_removal,
                                                    .cells = definition_cells};
const Behaviour apiregistration::APIService::behaviour{
    .prepare_create = prepare_api_service,
    .validate_status = validate_api_service_status,
    .cells = api_service_cells};

}  // namespace shoal
