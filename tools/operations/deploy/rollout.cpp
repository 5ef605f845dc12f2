#include "tools/operations/deploy/steps.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"

namespace shoal::deploy {
namespace {

constexpr Duration rollout_poll_gap = 200ms;
constexpr Duration failure_patience = 15s;  // includes the first retry of a pull or a start
constexpr Duration silence_hint_after = 15s;

struct Progress {
  int ready = 0;
  bool started = false;
  bool silent = false;  // a container runs, but does not listen
  std::string failure;
};

std::string failure_of(const json::Value& pod, const json::Value& container) {
  const std::string_view name = json::at(pod, {"metadata", "name"}).text_or_empty();
  const std::string_view reason =
      json::at(container, {"state", "waiting", "reason"}).text_or_empty();
  if (const json::Value& exit = json::at(container, {"lastState", "terminated"}); !exit.is_null())
    return fmt::format(
        "the program of the pod {0} keeps ending ({1}, exit code {2}). "
        "`kubectl -n {3} logs {0}` shows its output",
        name, json::at(exit, "reason").text_or_empty(), json::integer_at(exit, "exitCode"),
        json::at(pod, {"metadata", "namespace"}).text_or_empty());
  if (reason.empty() || reason == "ContainerCreating" || reason == "PodInitializing") return "";
  return fmt::format("the pod {} cannot start: {}", name,
                     json::at(container, {"state", "waiting", "message"}).text_or_empty());
}

Progress progress_of(const json::Value& pods, const std::string& version) {
  Progress progress;
  for (const json::Value& pod : json::list_at(pods, "items")) {
    if (json::at(json::at(pod, {"metadata", "annotations"}), version_annotation) != version ||
        !json::at(pod, {"metadata", "deletionTimestamp"}).is_null())
      continue;
    const json::Array& containers = json::list_at(json::at(pod, "status"), "containerStatuses");
    const auto is_unready = [](const json::Value& each) { return json::at(each, "ready") != true; };
    const auto unready = std::ranges::find_if(containers, is_unready);
    const auto has_started = [](const json::Value& each) {
      return json::at(each, "started") == true;
    };
    progress.started |= !containers.empty() && std::ranges::all_of(containers, has_started);
    progress.ready += !containers.empty() && unready == containers.end();
    if (unready == containers.end()) continue;
    progress.silent |= !json::at(*unready, {"state", "running"}).is_null();
    if (progress.failure.empty()) progress.failure = failure_of(pod, *unready);
  }
  return progress;
}

bool is_complete(const json::Value& deployment) {
  const int64_t wanted = json::integer_at(deployment, {"spec", "replicas"});
  return json::integer_at(deployment, {"status", "observedGeneration"}) >=
             json::integer_at(deployment, {"metadata", "generation"}) &&
         json::integer_at(deployment, {"status", "updatedReplicas"}) == wanted &&
         json::integer_at(deployment, {"status", "replicas"}) == wanted &&
         json::integer_at(deployment, {"status", "availableReplicas"}) == wanted;
}

}  // namespace

Status await_rollout(const ClusterApi& api, const Application& application, MonoTime deadline) {
  const std::string hint = fmt::format(
      "nothing accepts connections on port {}. Does the program "
      "listen there, on 0.0.0.0 and not only on localhost?",
      application.port);
  const std::string& name = application.name;
  return await_rollout(
      api, Rollout{application.namespace_, name, name, application.version(), hint}, deadline);
}

Status await_rollout(const ClusterApi& api, const Rollout& rollout, MonoTime deadline) {
  const std::string url = fmt::format("/apis/apps/v1/namespaces/{}/deployments/{}",
                                      rollout.namespace_, rollout.deployment);
  const std::string pods_url = fmt::format("/api/v1/namespaces/{}/pods?labelSelector={}%3D{}",
                                           rollout.namespace_, name_label, rollout.name);
  const std::string& hint = rollout.hint;
  MonoTime healthy = api.clock->mono(), listening = healthy;
  bool hinted = false;
  for (int reported = -1;; api.pause(rollout_poll_gap)) {
    SHOAL_ASSIGN(const json::Value deployment, get_object(api, url));
    if (deployment.is_null()) return {Code::not_found, "somebody has deleted the Deployment"};
    SHOAL_ASSIGN(const json::Value pods, get_object(api, pods_url));
    const Progress progress = progress_of(pods, rollout.version);
    if (rollout.until_one_starts && progress.started) return {};
    const std::string count = fmt::format("{} of {} pods are ready", progress.ready,
                                          json::integer_at(deployment, {"spec", "replicas"}));
    if (reported != progress.ready) {
      reported = progress.ready;
      api.say("  " + count);
    }
    if (is_complete(deployment)) return {};
    const MonoTime now = api.clock->mono();
    if (progress.failure.empty()) healthy = now;
    if (!progress.silent || progress.ready > 0) listening = now;
    if (now - listening > silence_hint_after && !hinted) {
      hinted = true;
      api.say("  The program runs, but " + hint);
    }
    if (now - healthy <= failure_patience && now < deadline) continue;
    if (!progress.failure.empty()) return {Code::invalid, progress.failure};
    return {Code::timeout, "the time is over, and " + count + (progress.silent ? ": " + hint : "")};
  }
}

}  // namespace shoal::deploy
