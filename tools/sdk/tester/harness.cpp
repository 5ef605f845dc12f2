// Starts the processes of the program, and keeps the record of their calls.

#include "tools/sdk/tester/harness.hpp"

#include "actors/controllers/sdk/definition.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/sdk/project/manifests/manifests.hpp"
#include "tools/sdk/tester/state.hpp"

namespace shoal::tester {
namespace {

constexpr size_t calls_max = 4000;
constexpr size_t spare_count = 2;
constexpr size_t reviewed_spec_bytes_max = 400;  // in a story

// Finds a kind among the definitions of a scenario.
Result<project::Resource> defined_resource(const scenario::Scenario& scenario,
                                           const external::Kind& kind) {
  for (const auto& given : scenario.given) {
    const auto& spec = json::at(given.tree, "spec");
    const auto& names = json::at(spec, "names");
    const bool defines_kind = given.kind() == "CustomResourceDefinition" &&
                              json::text_at(names, "kind") == kind.kind &&
                              kind.api_version.starts_with(json::text_at(spec, "group") + "/");
    if (!defines_kind) continue;
    const bool namespaced = json::text_at(spec, "scope") != "Cluster";
    return project::Resource{json::text_at(names, "plural"), namespaced};
  }
  return Status(Code::not_found, "The controller uses the kind " + kind.kind + " of " +
                                     kind.api_version +
                                     ". Add its CustomResourceDefinition under `given`");
}

size_t hash_of_input(const Call& call) {
  std::string input(mail::encode(external::ToProgram(call.request)).bytes.view());
  for (const auto& [read, objects] : call.reads) {
    input += mail::encode(external::FromProgram(read)).bytes.view();
    input += mail::encode(external::ToProgram(objects)).bytes.view();
  }
  return std::hash<std::string>()(input);
}

Status start_sessions(Harness& harness) {
  SHOAL_TRY(harness.revive());
  SHOAL_ASSIGN(harness.description, harness.session->greet());
  if (harness.fake) harness.calls_fake_at_start = !harness.fake->proxy().take_calls().empty();
  harness.start_spares();

  if (!sdk::has_reviews(harness.description)) return {};
  SHOAL_ASSIGN(harness.review_session, Session::start(harness.launch));
  return harness.review_session->greet().status();
}

std::optional<Finding> derive_manifests(Harness& harness) {
  // An optional kind may be undefined, so this error counts only if manifests_of() returns it.
  Status undefined_kind;
  project::Installation installation;
  installation.discover = [&](const external::Kind& kind) {
    auto resource = defined_resource(harness.scenario, kind);
    if (!resource.ok()) undefined_kind = resource.status();
    return resource;
  };
  auto all = project::manifests_of(harness.description, installation);
  if (!all.ok()) {
    const auto mistake = all.status() == undefined_kind ? Mistake::bad_scenario : Mistake::nonsense;
    return Finding{mistake, all.status().message()};
  }

  for (auto& manifest : *all) {
    const bool is_controller = json::text_at(manifest, "apiVersion") == "shoal.dev/v1alpha1";
    if (!is_controller) {
      harness.manifests.push_back(std::move(manifest));
      continue;
    }
    const auto decoded = schema::decode_json_tree(json::at(manifest, "spec"),
                                                  harness.spec.descriptor(), &harness.spec);
    SHOAL_CHECK(decoded.ok(), "the manifests contain a valid Controller");
  }
  return std::nullopt;
}

}  // namespace

std::optional<Finding> Harness::prepare() {
  if (scenario.outside) {
    fake = std::make_unique<FakeSystem>(scenario, launch.answer_timeout);
    if (const Status reset = fake->reset(); !reset.ok())
      return Finding{Mistake::bad_scenario, reset.message()};
    launch.environment = fake->program_environment();
  }

  if (const Status started = start_sessions(*this); !started.ok()) return finding_of(started);
  if (auto finding = derive_manifests(*this)) return finding;

  for (const auto& rule : scenario.actors)
    if (std::ranges::count(description.actor_types, rule.type) == 0)
      return Finding{Mistake::bad_scenario, "The program has no actors of the type " + rule.type};
  return std::nullopt;
}

void Harness::start_spares() {
  if (calls_fake_at_start) return;
  for (size_t i = spares.size(); i < spare_count; ++i)
    if (auto spare = Session::start(launch); spare.ok()) spares.push_back(std::move(*spare));
}

Status Harness::revive() {
  if (session) return {};
  calls.clear();
  call_by_input.clear();
  contradiction.reset();
  SHOAL_ASSIGN(session, fresh_session());
  return {};
}

Result<std::unique_ptr<Session>> Harness::fresh_session() {
  if (spares.empty()) return Session::start(launch);
  auto spare = std::move(spares.front());
  spares.pop_front();
  return spare;
}

Result<external::Reviewed> Harness::review(const external::Review& request) {
  if (review_failure) return Status(Code::unavailable, review_failure->problem);
  auto answer = review_session->review(request);
  if (!answer.ok()) {
    review_failure = finding_of(answer.status());
    return answer;
  }

  // Conversions and defaults also get objects that the schema refuses, and may fail on them.
  if (request.task == external::ReviewTask::validate && !answer->error.empty()) {
    const json::Value object = json::parse_or_null(request.objects.front());
    const auto written = shortened(json::print(json::at(object, "spec")), reviewed_spec_bytes_max);
    review_failure = Finding{.mistake = Mistake::failing_review,
                             .problem = "The validation fails: " + answer->error,
                             .story = {{"user", "writes the spec " + written}}};
  }
  return answer;
}

void Harness::record(Call call) {
  const size_t input = hash_of_input(call);
  if (const auto known = call_by_input.find(input); known != call_by_input.end()) {
    const size_t first = known->second;
    if (!contradiction && disagreement(calls[first], call, scenario))
      contradiction = Contradiction{first, std::move(call)};
  } else if (calls.size() < calls_max) {
    call_by_input[input] = calls.size();
    calls.push_back(std::move(call));
  }
}

std::vector<scenario::Object> Harness::applied_objects(
    std::span<const scenario::Step> steps) const {
  std::vector<scenario::Object> all = scenario.given;
  for (const auto& step : steps)
    if (step.verb == scenario::Step::Verb::apply)
      all.insert(all.end(), step.objects.begin(), step.objects.end());
  return all;
}

json::Value Harness::schema_of(const scenario::Object& object) const {
  json::Array definitions = manifests;
  for (const auto& given : scenario.given) definitions.push_back(given.tree);

  for (const auto& definition : definitions) {
    if (json::text_at(definition, {"spec", "names", "kind"}) != object.kind()) continue;
    for (const auto& version : json::list_at(definition, {"spec", "versions"}))
      if (object.api_version().ends_with("/" + json::text_at(version, "name")))
        return json::at(version, {"schema", "openAPIV3Schema"});
  }
  return {};
}

}  // namespace shoal::tester
