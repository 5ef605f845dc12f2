#include "tools/sdk/tester/conversions.hpp"

#include <fmt/format.h>

#include "actors/controllers/sdk/definition.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/schema.hpp"
#include "schema/model/api/quantity.hpp"
#include "tools/sdk/project/manifests/breaking_changes.hpp"
#include "tools/sdk/tester/generate.hpp"

namespace shoal::tester {
namespace {

constexpr size_t conversion_examples_max = 3;

std::string version_in(const std::string& api_version) {
  return api_version.substr(api_version.find('/') + 1);
}

// Typed classes do not tell an empty value from an absent one, nor a zero in a built-in struct.
bool is_blank(const json::Value& value, bool built_in) {
  return value.is_null() || value == "" || value == json::Value::array() ||
         (built_in && (value == 0 || value == false));
}

bool is_same_quantity(const json::Value& a, const json::Value& b) {
  const auto read = [](const json::Value& value) {
    return api::Quantity::parse(value.is_text() ? value.text() : json::print(value));
  };
  return read(a).ok() && read(b).ok() && *read(a) == *read(b);
}

// Checks the round trips that begin in one version and pass through another.
class RoundTrips {
 public:
  RoundTrips(Harness& harness, const json::Value& definition, std::string from, std::string through)
      : harness_(harness),
        definition_(definition),
        from_(std::move(from)),
        through_(std::move(through)),
        schema_(project::schema_in(definition, from_)) {
    for (const auto& version : {from_, through_})
      compiled_[version] = custom::Schema::compile(project::schema_in(definition, version));
  }

  std::optional<Finding> check(const json::Array& examples, size_t& count) {
    std::set<std::string> unchecked, checked;
    for (json::Value example : examples) {
      if (!convert(example, from_)) break;
      for (const Variant& variant : filled_variants_of(example, schema_)) {
        if (ignores(variant.path)) continue;
        const bool took_place = try_object(variant.object);
        if (finding_) return finding_;
        count += took_place;
        const bool has_value = !is_blank(variant.value, false);
        (took_place && has_value ? checked : unchecked).insert(variant.path);
      }
      for (const Variant& variant : variants_of(example, schema_))
        if (!finding_ && !ignores(variant.path)) count += try_object(variant.object);
      if (finding_) break;
    }
    for (const auto& path : unchecked)
      if (!finding_ && !path.empty() && !checked.contains(path))
        harness_.notes.insert(fmt::format(
            "The conversion of {} in {} was not checked with generated values, because the API "
            "refuses them. Use the field in the scenario",
            path, from_));
    return finding_;
  }

 private:
  bool ignores(const std::string& path) const {
    return scenario::ignores(harness_.scenario, harness_.description.primary.kind, path);
  }

  bool convert(json::Value& object, const std::string& version) {
    const std::string api_version = json::text_at(definition_, {"spec", "group"}) + "/" + version;
    if (json::text_at(object, "apiVersion") != api_version) {
      story_.push_back({"test", "converts " + shortened(json::print(object), 600)});
      const auto answer =
          harness_.review({0, external::ReviewTask::convert, api_version, {json::print(object)}});
      std::string error = answer.ok() ? answer->error : answer.status().message();
      const json::Value name = json::at(object, {"metadata", "name"});
      object = json::parse_or_null(error.empty() && answer->objects.size() == 1 ? answer->objects[0]
                                                                                : "");
      if (error.empty() && json::at(object, {"metadata", "name"}) != name)
        error = json::text_at(object, "failure", "the name has changed");
      if (!error.empty())
        finding_ = Finding{Mistake::failing_review,
                           "The conversion to " + version + " fails: " + error, story_};
    }
    custom::prune(object, *compiled_.at(version));
    custom::apply_defaults(object, *compiled_.at(version));
    return !finding_;
  }

  // Only an object of the primary version can be refused.
  bool program_refuses(const json::Value& object) {
    const std::string& primary = harness_.description.primary.api_version;
    if (!harness_.description.validates || json::text_at(object, "apiVersion") != primary)
      return false;
    std::vector<std::string> objects = {json::print(object)};
    if (harness_.description.sets_defaults) {
      const auto defaulted =
          harness_.review({0, external::ReviewTask::set_defaults, primary, objects});
      if (defaulted.ok() && !defaulted->objects.empty()) objects[0] = defaulted->objects.back();
    }
    const auto answer = harness_.review({0, external::ReviewTask::validate, primary, objects});
    finding_ = harness_.review_failure;
    return finding_ || !answer->problems.empty();
  }

  // The API checks only the version of the request, but reconcile relies on the primary's schema.
  bool is_storable(const json::Value& object) {
    if (through_ != version_in(harness_.description.primary.api_version)) return true;
    std::vector<Cause> causes;
    custom::validate(object, nullptr, *compiled_.at(through_), causes);
    for (const Cause& cause : causes)
      if (!finding_ && !ignores(cause.field))
        finding_ = Finding{Mistake::failing_review,
                           fmt::format("A valid object of {} is invalid in {}: {}: {}", from_,
                                       through_, cause.field, cause.message),
                           story_};
    return !finding_;
  }

  // Returns false if the API would refuse the object.
  bool try_object(json::Value original) {
    story_.clear();
    custom::apply_defaults(original, *compiled_.at(from_));
    std::vector<Cause> causes;
    custom::validate(original, nullptr, *compiled_.at(from_), causes);
    json::Value object = original;
    if (!causes.empty() || program_refuses(object) || !convert(object, through_) ||
        program_refuses(object) || !is_storable(object) || !convert(object, from_))
      return false;
    compare(original, object, schema_, "", false);
    return true;
  }

  // A field that only `after` has is no loss.
  void compare(const json::Value& before, const json::Value& after, const json::Value& schema,
               const std::string& path, bool built_in) {
    if (finding_ || before == after || ignores(path)) return;
    built_in |= schema.find("title") != nullptr;
    if (before.is_object()) {
      for (const auto& [key, value] : before.members()) {
        const json::Value* own = json::at(schema, "properties").find(key);
        compare(value, json::at(after, key), own ? *own : json::at(schema, "additionalProperties"),
                path.empty() ? key : path + "." + key, built_in);
      }
    } else if (before.is_array() && after.is_array() &&
               before.elements().size() == after.elements().size()) {
      for (size_t i = 0; i < before.elements().size(); ++i)
        compare(before.elements()[i], after.elements()[i], json::at(schema, "items"),
                fmt::format("{}[{}]", path, i), built_in);
    } else if (!(after.is_null() && is_blank(before, built_in)) &&
               !(schema.find("x-kubernetes-int-or-string") && is_same_quantity(before, after))) {
      finding_ =
          Finding{Mistake::lossy_conversion,
                  fmt::format("{} of {} is {}, but after a conversion to {} and back it is {}",
                              path, from_, shortened(json::print(before)), through_,
                              after.is_null() ? "missing" : shortened(json::print(after))),
                  story_};
    }
  }

  Harness& harness_;
  const json::Value& definition_;
  const std::string from_, through_;
  const json::Value& schema_;  // of from_
  std::map<std::string, std::shared_ptr<const custom::Schema>> compiled_;
  Story story_;
  std::optional<Finding> finding_;
};

// Objects that the schema refuses are left to the run of the scenario, which explains them.
json::Array examples_in(const Harness& harness, const json::Value& definition) {
  std::vector<scenario::Object> all = harness.scenario.given;
  for (const auto& step : harness.scenario.steps)
    if (step.verb == scenario::Step::Verb::apply)
      all.insert(all.end(), step.objects.begin(), step.objects.end());
  json::Array examples;
  std::map<std::string, size_t> counts;
  for (auto& object : all) {
    const json::Value& schema = project::schema_in(definition, version_in(object.api_version()));
    if (object.kind() != harness.description.primary.kind || schema.is_null()) continue;
    const auto compiled = custom::Schema::compile(schema);
    std::vector<Cause> causes;
    custom::apply_defaults(object.tree, *compiled);
    custom::validate(object.tree, nullptr, *compiled, causes);
    if (!causes.empty() || ++counts[object.api_version()] > conversion_examples_max) continue;
    for (const char* key : {"labels", "annotations"}) {
      json::Value entries = json::at(object.tree, {"metadata", key});
      entries.set("shoal.dev/test", "kept");
      object.tree.find("metadata")->set(key, std::move(entries));
    }
    examples.push_back(object.tree);
  }
  return examples;
}

}  // namespace

std::vector<std::string> other_versions(const external::Description& description) {
  const json::Value definition = json::parse_or_null(description.definition);
  std::vector<std::string> names;
  if (!json::at(definition, {"spec", "conversion"}).is_null()) return names;
  for (const auto& version : json::list_at(definition, {"spec", "versions"}))
    if (!json::is_true_at(version, {"storage"})) names.push_back(json::text_at(version, "name"));
  return names;
}

std::optional<Finding> check_conversions(Harness& harness, size_t& round_trips) {
  if (!harness.review_session) return std::nullopt;
  const json::Value definition = sdk::complete_definition(harness.description);
  const json::Array examples = examples_in(harness, definition);
  const std::string primary = version_in(harness.description.primary.api_version);
  for (const auto& other : other_versions(harness.description))
    for (const auto& [from, through] : {std::pair(other, primary), std::pair(primary, other)})
      if (auto finding =
              RoundTrips(harness, definition, from, through).check(examples, round_trips))
        return finding;
  return std::nullopt;
}

}  // namespace shoal::tester
