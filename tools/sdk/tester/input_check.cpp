#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr size_t originals_per_kind_max = 3, generated_max = 200;

bool is_input(const external::Description& program, const std::string& kind) {
  return kind == program.primary.kind ||
         std::ranges::count(program.reads, kind, &external::Kind::kind) > 0 ||
         std::ranges::count(program.writes, kind, &external::Kind::kind) > 0 ||
         std::ranges::count(program.children, kind, &external::Kind::kind) > 0;
}

}  // namespace

json::Value schema_of(const Harness& harness, const scenario::Object& object) {
  json::Array definitions = harness.manifests;
  for (const auto& given : harness.scenario.given) definitions.push_back(given.tree);
  for (const auto& definition : definitions) {
    if (json::text_at(definition, {"spec", "names", "kind"}) != object.kind()) continue;
    for (const auto& version : json::list_at(definition, {"spec", "versions"}))
      if (object.api_version().ends_with("/" + json::text_at(version, "name")))
        return json::at(version, {"schema", "openAPIV3Schema"});
  }
  return {};
}

std::string Generated::text() const {
  if (variant.path.empty()) return "no " + title;
  if (variant.value.is_null()) return title + " without " + variant.path;
  return title + " with " + variant.path + " = " + shortened(json::print(variant.value));
}

std::vector<Attempt> with_generated_objects(const Harness& harness, Attempt attempt) {
  std::vector<Generated> all;
  std::map<std::string, size_t> originals;
  const auto add = [&](const scenario::Object& object, size_t step) {
    const std::string kind = object.kind();
    if (!is_input(harness.description, kind) || ++originals[kind] > originals_per_kind_max) return;
    if (kind != harness.description.primary.kind && kind != "Namespace")
      all.push_back({step, object.title()});
    for (auto& variant : variants_of(object.tree, schema_of(harness, object)))
      if (!scenario::ignores(harness.scenario, kind, variant.path))
        all.push_back({step, object.title(), std::move(variant)});
  };
  for (const auto& object : harness.scenario.given) add(object, 0);
  for (const auto& step : attempt.steps)
    for (const auto& object : step.objects)
      if (step.verb == scenario::Step::Verb::apply) add(object, step.number);
  // A generated period may be very short.
  std::erase_if(attempt.steps,
                [](const auto& step) { return step.verb == scenario::Step::Verb::wait; });
  std::vector<Attempt> attempts;
  for (const uint64_t k : controllers::testing::spread(all.size(), generated_max)) {
    attempt.generated = all[k - 1];
    attempts.push_back(attempt);
  }
  return attempts;
}

// The program may refuse a generated object with an error of its own. It may also pass a bad value
// on to the API or to the outside system, but a user who only omits an optional field of the spec
// or makes a choice is not at fault. Nested structs are often passed on as a whole.
void InputCheck::check(size_t step) {
  const Generated& generated = *run_.attempt_.generated;
  const std::string& kind = run_.harness_.description.primary.kind;
  if (step < generated.step) return;
  const json::Value& value = generated.variant.value;
  const bool is_blameless =
      step == generated.step && generated.title.starts_with(kind + " ") &&
      generated.variant.path.starts_with("spec") &&
      std::ranges::count(generated.variant.path, '.') < 2 &&
      (value.is_null() || value.kind() == json::Kind::boolean || !value.text_or_empty().empty());
  for (const auto& failing : run_.relay_->report().failing) {
    const bool qualified = !failing.namespace_.empty() && failing.namespace_ != "default";
    const ObjectId id{kind, (qualified ? failing.namespace_ + "/" : "") + failing.name};
    const std::string text = "With " + generated.text() + ": " + failure_text(failing, kind);
    const bool is_refusal = failing.reason == "WriteRefused" || failing.reason == "InvalidDecision";
    if (run_.decisions_[id].decision.accidental ||
        (is_blameless && (is_refusal || failing.reason == "Forbidden")))
      return run_.fail(Mistake::unhandled_input, text);
    if (failing.reason != "ProgramFailed" && !std::exchange(run_.noted_generated_, true))
      run_.harness_.notes.insert(shortened(text, 300));
  }
}

}  // namespace shoal::tester
