#include "tools/chaos/workload/application.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/workload/observer.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration pods_start_max = 30s, baseline_length = 3s;
constexpr Duration errors_baseline_length = 10s;  // a share of errors needs more attempts
constexpr size_t shortages_shown_max = 16;

}  // namespace

Application::Application(Connections& connections, Recorder& recorder, Probes& probes,
                         const WorkloadOptions& options, const std::string& own_namespace)
    : connections_(connections),
      recorder_(recorder),
      probes_(probes),
      options_(options),
      pods_(own_namespace, options.application_namespace),
      watch_(connections, recorder, "/api/v1/pods?",
             {.listed = [this](const json::Value& list) { note_pod_list(list); },
              .received = [this](const json::Value& event) { note_pod_event(event); }}),
      stops_(connections, recorder, "/api/v1/events?fieldSelector=reason%3DKilling",
             {.listed = [](const json::Value&) {},
              .received = [this](const json::Value& event) { note_stop_event(event); }}) {}

void Application::note_pod_list(const json::Value& list) {
  recorder_.with([&](Run& run) { pods_.replace(list, recorder_.now(), run); });
}

void Application::note_pod_event(const json::Value& event) {
  const bool gone = json::text_at(event, "type") == "DELETED";
  recorder_.with(
      [&](Run& run) { pods_.update(json::at(event, "object"), gone, recorder_.now(), run); });
}

void Application::note_stop_event(const json::Value& event) {
  if (json::text_at(event, "type") == "DELETED") return;
  recorder_.with(
      [&](Run& run) { pods_.note_stop(json::at(event, "object"), recorder_.now(), run); });
}

void Application::stop() {
  watch_.stop();
  stops_.stop();
}

Status Application::measure_baseline(const std::stop_token& interrupt) {
  SHOAL_TRY(watch_.start(interrupt));
  SHOAL_TRY(stops_.start(interrupt));

  const auto have_started = [&] {
    return recorder_.with([&](Run&) { return !pods_.has_starting_pods(); });
  };
  exists_ = !options_.probes.empty() || recorder_.with([&](Run&) { return !pods_.empty(); });
  if (!have_started()) options_.say("waiting for pods of the application that are starting");
  recorder_.wait_for(pods_start_max, 100ms, interrupt, have_started);

  const Duration began = recorder_.now();
  SHOAL_TRY(measure_probes(interrupt));
  note_recovery();

  const Reply volumes =
      connections_.send_any({.target = "/api/v1/persistentvolumes", .stop = interrupt});
  recorder_.with([&](Run& run) {
    pods_.note_volumes(json::parse_or_null(volumes.body), run);
    run.baseline = {began, recorder_.now()};
  });
  return {};
}

Status Application::measure_probes(const std::stop_token& interrupt) {
  probes_.begin_wait(pods_start_max);
  probes_.record();
  if (exists_) {
    options_.say("measuring the baseline of the application");
    const bool may_fail = std::ranges::any_of(
        options_.probes, [](const Probe& probe) { return probe.errors.has_value(); });
    recorder_.sleep(may_fail ? errors_baseline_length : baseline_length, interrupt);
  }

  const auto are_steady = [&] { return probes_.end_baseline(BaselineErrors::refuse).ok(); };
  if (!are_steady()) options_.say("a probe has failed; waiting until it works steadily");
  recorder_.wait_for(pods_start_max, 100ms, interrupt, are_steady);
  SHOAL_TRY(probes_.end_baseline(BaselineErrors::tolerate));

  const bool asked_all = probes_.measure_endpoints(interrupt);
  if (!asked_all)
    options_.say("this run cannot check each endpoint: the callers have not asked all in time");
  return {};
}

ApplicationState Application::check(bool lenient, const std::stop_token& stop) {
  ApplicationState state;
  const auto faults = options_.faults();
  const auto shortages =
      recorder_.with([&](Run&) { return pods_.shortages(recorder_.now(), faults); });
  for (const Shortage& shortage : shortages) {
    if (state.unmet.size() == shortages_shown_max) break;
    if (shortage.lacks_pods) follow_scale(shortage.workload, stop);
    state.unmet.push_back(shortage.sentence);
    state.crashing |= shortage.crashing;
    state.backs_off |= shortage.backs_off;
  }

  // The answers of an endpoint count only when the pods no longer restart.
  EndpointState endpoints = state.unmet.empty() ? probes_.ask_endpoints(stop) : EndpointState();
  state.crashing |= endpoints.has_broken;
  endpoints.failing.resize(std::min(endpoints.failing.size(), shortages_shown_max));
  if (!lenient || endpoints.has_broken)
    std::ranges::move(endpoints.failing, std::back_inserter(state.unmet));
  std::ranges::move(probes_.unrecovered(lenient), std::back_inserter(state.unmet));

  state.unasked = state.unmet.empty() && endpoints.unasked > 0;
  if (state.unasked) state.unmet.push_back("the callers have not asked every endpoint");
  return state;
}

void Application::follow_scale(const std::string& workload, const std::stop_token& stop) {
  // The name of a workload is "KIND NAMESPACE/NAME".
  const size_t space = workload.find(' ');
  const size_t slash = workload.find('/');
  const std::string kind = workload.substr(0, space);
  if (kind != "Deployment" && kind != "StatefulSet" && kind != "ReplicaSet" && kind != "DaemonSet")
    return;
  const std::string namespace_ = workload.substr(space + 1, slash - space - 1);
  const std::string name = workload.substr(slash + 1);

  const std::string path = apps_path(namespace_, to_lower(kind) + "s/" + name);
  const Reply reply = connections_.send_any({.target = path, .stop = stop});
  const bool deleted = reply.status == 404;
  const bool has_replicas = reply.ok() && kind != "DaemonSet";
  if (!deleted && !has_replicas) return;

  // For a workload that was deleted, the reply has no such field, which counts as 0.
  const int64_t replicas = json::integer_at(json::parse_or_null(reply.body), {"spec", "replicas"});
  recorder_.with([&](Run& run) { pods_.scaled_to(workload, replicas, recorder_.now(), run); });
}

void Application::await_readiness_probes(Duration limit, const std::stop_token& stop) {
  const auto faults = options_.faults();
  const Duration known_at = recorder_.with([&](Run&) { return pods_.readiness_known_at(faults); });
  const Duration left = known_at - recorder_.now();
  if (left > 1s && !stop.stop_requested())
    options_.say("waiting for the readiness probes of the application");
  recorder_.sleep(std::min(left, limit), stop);
}

void Application::note_recovery() {
  recorder_.with([&](Run& run) { pods_.expect_steady_pods(recorder_.now(), run); });
}

size_t Application::missing_pods() const {
  return recorder_.with([&](Run&) { return pods_.missing_pods(); });
}

}  // namespace shoal::chaos
