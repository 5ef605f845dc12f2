#include "tools/sdk/project/manifests/breaking_changes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::project {
namespace {

// Errors that the object already has are not caused by the change.
std::string damage_to(json::Value object, const custom::Schema& before,
                      const custom::Schema& after) {
  std::vector<Cause> known, causes;
  custom::validate(object, nullptr, before, known);
  std::vector<std::string> lost;
  custom::prune(object, after, &lost);
  if (!lost.empty()) return "would lose " + lost.front().substr(lost.front().find('"'));
  custom::apply_defaults(object, after);
  custom::validate(object, nullptr, after, causes);
  for (const Cause& cause : causes)
    if (std::ranges::count(known, cause) == 0)
      return fmt::format("would be invalid: {}: {}", cause.field, cause.message);
  return "";
}

std::string damage_of_conversion(Result<json::Value> converted, const custom::Schema& schema) {
  if (!converted.ok()) return "cannot be converted: " + converted.status().message();
  std::vector<Cause> causes;
  custom::prune(*converted, schema);
  custom::apply_defaults(*converted, schema);
  custom::validate(*converted, nullptr, schema, causes);
  if (causes.empty()) return "";
  return fmt::format("would be invalid after its conversion: {}: {}", causes[0].field,
                     causes[0].message);
}

std::string storage_version_in(const json::Value& definition) {
  for (const auto& each : json::list_at(definition, {"spec", "versions"}))
    if (json::is_true_at(each, {"storage"})) return json::text_at(each, "name");
  return "";
}

}  // namespace

const json::Value& schema_in(const json::Value& definition, const std::string& version) {
  static const json::Value none;
  for (const auto& each : json::list_at(definition, {"spec", "versions"}))
    if (json::text_at(each, "name") == version)
      return json::at(each, {"schema", "openAPIV3Schema"});
  return none;
}

Result<std::vector<std::string>> breaking_changes(const json::Value& live, const json::Value& next,
                                                  const EachObject& each_object,
                                                  const ConvertObject& convert) {
  std::vector<std::string> found;
  if (live.is_null()) return found;
  if (json::at(live, {"spec", "scope"}) != json::at(next, {"spec", "scope"}) ||
      json::at(live, {"spec", "names", "kind"}) != json::at(next, {"spec", "names", "kind"}))
    found.push_back("the kind and the scope of a resource cannot change");
  const std::string target = storage_version_in(next);
  const std::string api_version = json::text_at(next, {"spec", "group"}) + "/" + target;
  for (const auto& version : json::texts_at(live, {"status", "storedVersions"})) {
    const json::Value &before = schema_in(live, version), &after = schema_in(next, version);
    if (after.is_null())
      found.push_back(version +
                      " is in status.storedVersions; keep it until its objects are migrated");
    const bool converts = convert && version != target && version == storage_version_in(live);
    if (after.is_null() || (before == after && !converts)) continue;
    const auto target_schema =
        converts ? custom::Schema::compile(schema_in(next, target)) : nullptr;
    const auto old_schema = custom::Schema::compile(before),
               new_schema = custom::Schema::compile(after);
    SHOAL_TRY(each_object(version, [&](const json::Value& object) {
      if (found.size() >= breaking_changes_max) return;
      std::string damage = damage_to(object, *old_schema, *new_schema);
      if (damage.empty() && converts)
        damage = damage_of_conversion(convert(object, api_version), *target_schema);
      const std::string home = json::text_at(object, {"metadata", "namespace"});
      if (!damage.empty())
        found.push_back(fmt::format("{}{} ({}) {}", home.empty() ? "" : home + "/",
                                    json::text_at(object, {"metadata", "name"}), version, damage));
    }));
  }
  return found;
}

}  // namespace shoal::project
