// Plays the part of the API server around each conversion: it prunes, defaults and validates.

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

constexpr size_t conversion_examples_max = 3;  // of each version
constexpr size_t converted_bytes_max = 600;    // of an object in a story

std::string version_in(const std::string& api_version) {
  return api_version.substr(api_version.find('/') + 1);
}

// Typed classes do not tell an empty value from an absent one, nor a zero in a built-in struct.
bool is_blank(const json::Value& value, Within within) {
  if (value.is_null() || value == "" || value == json::Value::array()) return true;
  return within == Within::built_in_struct && (value == 0 || value == false);
}

bool is_same_quantity(const json::Value& a, const json::Value& b) {
  const auto read = [](const json::Value& value) {
    return api::Quantity::parse(value.is_text() ? value.text() : json::print(value));
  };
  return read(a).ok() && read(b).ok() && *read(a) == *read(b);
}

// Whether two unequal values mean the same.
bool is_equivalent(const json::Value& before, const json::Value& after, const json::Value& schema,
                   Within within) {
  if (after.is_null() && is_blank(before, within)) return true;
  return schema.find("x-kubernetes-int-or-string") && is_same_quantity(before, after);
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

  // The examples may have any version.
  std::optional<Finding> check(const json::Array& examples) {
    for (json::Value example : examples) {
      convert(example, from_);
      if (!finding_) check_variants(example);
      if (finding_) return finding_;
    }

    for (const auto& [path, checked] : checked_paths_)
      if (!checked && !path.empty())
        harness_.notes.insert(fmt::format(
            "The conversion of {} in {} was not checked with generated values, because the API "
            "refuses them. Use the field in the scenario",
            path, from_));
    return std::nullopt;
  }

  size_t count() const { return count_; }

 private:
  bool ignores(const std::string& path) const {
    return scenario::ignores(harness_.scenario, harness_.primary_kind(), path);
  }

  void check_variants(const json::Value& example) {
    for (const Variant& variant : filled_variants_of(example, schema_)) {
      if (ignores(variant.path)) continue;
      const bool took_place = try_object(variant.object);
      if (finding_) return;
      if (took_place) ++count_;
      const bool has_value = !is_blank(variant.value, Within::own_struct);
      checked_paths_[variant.path] |= took_place && has_value;
    }

    for (const Variant& variant : variants_of(example, schema_)) {
      if (ignores(variant.path)) continue;
      const bool took_place = try_object(variant.object);
      if (finding_) return;
      if (took_place) ++count_;
    }
  }

  // Makes one round trip. Returns false if the API would refuse the object, or after a finding.
  bool try_object(json::Value original) {
    story_.clear();
    custom::apply_defaults(original, *compiled_.at(from_));
    if (!violations(original, *compiled_.at(from_)).empty()) return false;
    if (program_refuses(original)) return false;

    json::Value object = original;
    convert(object, through_);
    if (finding_ || program_refuses(object)) return false;
    check_storable(object);
    if (finding_) return false;

    convert(object, from_);
    compare(original, object, schema_, "", Within::own_struct);
    return !finding_;
  }

  void convert(json::Value& object, const std::string& version) {
    const std::string api_version = json::text_at(definition_, {"spec", "group"}) + "/" + version;
    if (json::text_at(object, "apiVersion") != api_version) {
      story_.push_back({"test", "converts " + shortened(json::print(object), converted_bytes_max)});
      auto converted = ask_for_conversion(object, api_version);
      if (!converted.ok())
        return fail(Mistake::failing_review,
                    "The conversion to " + version + " fails: " + converted.status().message());
      object = std::move(*converted);
    }
    custom::prune(object, *compiled_.at(version));
    custom::apply_defaults(object, *compiled_.at(version));
  }

  Result<json::Value> ask_for_conversion(const json::Value& object,
                                         const std::string& api_version) {
    SHOAL_ASSIGN(const auto answer,
                 ask(external::ReviewTask::convert, api_version, json::print(object)));
    if (!answer.error.empty()) return Status(Code::invalid, answer.error);

    json::Value converted;
    if (answer.objects.size() == 1) converted = json::parse_or_null(answer.objects[0]);
    // In place of an object that it cannot convert, the program returns the field `failure`.
    if (json::at(converted, {"metadata", "name"}) != json::at(object, {"metadata", "name"}))
      return Status(Code::invalid, json::text_at(converted, "failure", "the name has changed"));
    return converted;
  }

  Result<external::Reviewed> ask(external::ReviewTask task, const std::string& api_version,
                                 const std::string& object) {
    return harness_.review({0, task, api_version, {object}});
  }

  // The program validates only objects of the primary version, after it has set their defaults.
  bool program_refuses(const json::Value& object) {
    const external::Description& program = harness_.description;
    const std::string& primary = program.primary.api_version;
    if (!program.validates || json::text_at(object, "apiVersion") != primary) return false;

    std::string text = json::print(object);
    if (program.sets_defaults) {
      const auto defaulted = ask(external::ReviewTask::set_defaults, primary, text);
      if (defaulted.ok() && !defaulted->objects.empty()) text = defaulted->objects.back();
    }
    const auto answer = ask(external::ReviewTask::validate, primary, text);
    finding_ = harness_.review_failure;
    return finding_ || !answer->problems.empty();
  }

  // The API checks only the version of the request, but reconcile relies on the primary's schema.
  void check_storable(const json::Value& object) {
    if (through_ != version_in(harness_.description.primary.api_version)) return;
    for (const Cause& cause : violations(object, *compiled_.at(through_))) {
      if (ignores(cause.field)) continue;
      return fail(Mistake::failing_review,
                  fmt::format("A valid object of {} is invalid in {}: {}: {}", from_, through_,
                              cause.field, cause.message));
    }
  }

  // Looks for a value that the round trip has lost. A field that only `after` has is no loss.
  void compare(const json::Value& before, const json::Value& after, const json::Value& schema,
               const std::string& path, Within parent) {
    if (finding_ || before == after || ignores(path)) return;
    const Within within = inside_of(schema, parent);

    if (before.is_object()) {
      for (const auto& [key, value] : before.members())
        compare(value, json::at(after, key), schema_of_member(schema, key),
                path.empty() ? key : path + "." + key, within);
      return;
    }

    const bool are_lists = before.is_array() && after.is_array();
    if (are_lists && before.elements().size() == after.elements().size()) {
      for (size_t i = 0; i < before.elements().size(); ++i)
        compare(before.elements()[i], after.elements()[i], json::at(schema, "items"),
                fmt::format("{}[{}]", path, i), within);
      return;
    }

    if (is_equivalent(before, after, schema, within)) return;
    fail(Mistake::lossy_conversion,
         fmt::format("{} of {} is {}, but after a conversion to {} and back it is {}", path, from_,
                     shortened(json::print(before)), through_,
                     after.is_null() ? "missing" : shortened(json::print(after))));
  }

  void fail(Mistake mistake, std::string problem) {
    finding_ = Finding{mistake, std::move(problem), story_};
  }

  Harness& harness_;
  const json::Value& definition_;  // the CustomResourceDefinition
  // The names of the two versions, such as "v1".
  const std::string from_;
  const std::string through_;
  const json::Value& schema_;                                              // of from_
  std::map<std::string, std::shared_ptr<const custom::Schema>> compiled_;  // by version

  // The conversions of the current round trip.
  Story story_;
  // The first problem. It ends the check.
  std::optional<Finding> finding_;
  // The number of round trips without a finding.
  size_t count_ = 0;
  // For each field that was filled: whether it has had a value in one of these round trips.
  std::map<std::string, bool> checked_paths_;
};

// Returns the primary objects of the scenario, each with a label and an annotation to lose. Objects
// that the schema refuses are left to the run of the scenario, which explains them.
json::Array examples_in(const Harness& harness, const json::Value& definition) {
  json::Array examples;
  std::map<std::string, size_t> counts;  // by version
  for (auto& object : harness.applied_objects(harness.scenario.steps)) {
    const std::string version = version_in(object.api_version());
    const json::Value& schema = project::schema_in(definition, version);
    if (object.kind() != harness.primary_kind() || schema.is_null()) continue;

    const auto compiled = custom::Schema::compile(schema);
    custom::apply_defaults(object.tree, *compiled);
    if (!violations(object.tree, *compiled).empty()) continue;
    if (counts[object.api_version()] == conversion_examples_max) continue;
    ++counts[object.api_version()];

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
  // A definition that names its own way of conversion does not use the program for it.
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

  const auto check = [&](const std::string& from, const std::string& through) {
    RoundTrips trips(harness, definition, from, through);
    auto finding = trips.check(examples);
    round_trips += trips.count();
    return finding;
  };
  for (const auto& other : other_versions(harness.description)) {
    if (auto finding = check(other, primary)) return finding;
    if (auto finding = check(primary, other)) return finding;
  }
  return std::nullopt;
}

}  // namespace shoal::tester
