#include "actors/api/rest/write_step_parts.hpp"

namespace shoal::api {
namespace {

std::string_view propagation_name(objects::Propagation propagation) {
  switch (propagation) {
    case objects::Propagation::background:
      return "Background";
    case objects::Propagation::foreground:
      return "Foreground";
    case objects::Propagation::orphan:
      return "Orphan";
  }
  return {};
}

void add_removal(const RemoveOptions& removal, json::Value& fields) {
  if (removal.grace_s) fields.set("gracePeriodSeconds", *removal.grace_s);
  if (removal.uid || removal.resource_version) {
    json::Value conditions = json::Value::object();
    if (removal.uid) conditions.set("uid", *removal.uid);
    if (removal.resource_version) conditions.set("resourceVersion", *removal.resource_version);
    fields.set("preconditions", std::move(conditions));
  }
  if (removal.propagation) fields.set("propagationPolicy", propagation_name(*removal.propagation));
}

}  // namespace

json::Value admission_options(const Call& call, const WriteOptions& options,
                              const RemoveOptions& removal) {
  json::Value fields = json::Value::object();
  const Verb verb = call.target.verb;
  if (verb == Verb::remove || verb == Verb::remove_collection) add_removal(removal, fields);
  if (options.dry_run) fields.set("dryRun", json::Array{json::Value("All")});
  if (!options.field_manager.empty()) fields.set("fieldManager", options.field_manager);
  const auto validation = query_value(call.query, "fieldValidation");
  if (!validation.empty()) fields.set("fieldValidation", validation);
  return fields;
}

}  // namespace shoal::api
