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

// Finds a kind among the definitions of a scenario.
Result<project::Resource> defined_resource(const scenario::Scenario& scenario,
                                           const external::Kind& kind) {
  for (const auto& given : scenario.given) {
    const auto& spec = json::at(given.tree, "spec");
    const auto& names = json::at(spec, "names");
    if (given.kind() == "CustomResourceDefinition" && json::text_at(names, "kind") == kind.kind &&
        kind.api_version.starts_with(json::text_at(spec, "group") + "/"))
      return project::Resource{json::text_at(names, "plural"),
                               json::text_at(spec, "scope") != "Cluster"};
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

Status start_reviews(Harness& harness) {
  if (!sdk::has_reviews(harness.description)) return {};
  SHOAL_ASSIGN(harness.review_session, Session::start(harness.launch));
  return harness.review_session->greet().status();
}

}  // namespace

std::optional<Finding> Harness::prepare() {
  if (scenario.outside) {
    fake = std::make_unique<FakeSystem>(scenario, launch.answer_timeout);
    if (const Status reset = fake->reset(); !reset.ok())
      return Finding{Mistake::bad_scenario, reset.message()};
    launch.environment = fake->program_environment();
  }
  const Status started = revive();
  auto described = started.ok() ? session->greet() : started;
  if (!described.ok()) return finding_of(described.status());
  description = std::move(*described);
  calls_fake_at_start = fake && !fake->proxy().take_calls().empty();
  start_spares();
  if (const Status status = start_reviews(*this); !status.ok()) return finding_of(status);

  Status undefined;
  project::Installation installation;
  installation.discover = [&](const external::Kind& kind) {
    auto resource = defined_resource(scenario, kind);
    if (!resource.ok()) undefined = resource.status();
    return resource;
  };
  auto all = project::manifests_of(description, installation);
  // An optional kind may be undefined.
  if (!all.ok() && all.status() == undefined)
    return Finding{Mistake::bad_scenario, undefined.message()};
  if (!all.ok()) return Finding{Mistake::nonsense, all.status().message()};
  for (auto& manifest : *all) {
    if (json::text_at(manifest, "apiVersion") != "shoal.dev/v1alpha1") {
      manifests.push_back(std::move(manifest));
      continue;
    }
    SHOAL_CHECK(schema::decode_json_tree(json::at(manifest, "spec"), spec.descriptor(), &spec).ok(),
                "the manifests contain a valid Controller");
  }
  for (const auto& rule : scenario.actors)
    if (!std::ranges::count(description.actor_types, rule.type))
      return Finding{Mistake::bad_scenario, "The program has no actors of the type " + rule.type};
  return std::nullopt;
}

void Harness::start_spares() {
  for (size_t i = spares.size(); i < spare_count && !calls_fake_at_start; ++i)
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
  if (!answer.ok()) review_failure = finding_of(answer.status());
  // The other functions also get objects that the schema refuses, and may fail on them.
  if (answer.ok() && !answer->error.empty() && request.task == external::ReviewTask::validate)
    review_failure = Finding{
        Mistake::failing_review,
        "The validation fails: " + answer->error,
        {{"user",
          "writes the spec " +
              shortened(json::print(json::at(json::parse_or_null(request.objects.front()), "spec")),
                        400)}}};
  return answer;
}

void Harness::record(Call call) {
  const size_t input = hash_of_input(call);
  if (const auto known = call_by_input.find(input); known != call_by_input.end()) {
    if (!contradiction && disagreement(calls[known->second], call, scenario))
      contradiction.emplace(known->second, std::move(call));
  } else if (calls.size() < calls_max) {
    call_by_input[input] = calls.size();
    calls.push_back(std::move(call));
  }
}

}  // namespace shoal::tester
