#include "tools/chaos/workload/pods.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <utility>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/chaos/workload/observer.hpp"

namespace shoal::chaos {
namespace {

constexpr int64_t nobody = 65534;
constexpr Duration setup_timeout = 5s;
constexpr Duration start_max = 60s;   // enough to pull the image
constexpr Duration trouble_max = 5s;  // after which a pod that reports an error is given up
constexpr Duration first_report_max = 15s;

// Each part needs the ones before it.
struct Part {
  const char* app;       // the name of its owner, and the label of its pods
  const char* resource;  // of that owner
  const char* property;  // the first one that cannot be checked without it
  const char* loss;      // tells the user everything that cannot be checked without it
};
constexpr Part parts[] = {
    {"web", "deployments", property::dead_nodes_leave, "endpoints, Services or lease-bound pods"},
    {"caller", "daemonsets", property::services_answer, "Services or lease-bound pods"},
    {"singleton", "statefulsets", property::lease_bound_pods, "lease-bound pods"},
};

std::string cluster_ip_of(const json::Value& service) {
  return json::text_at(json::at(service, "spec"), "clusterIP");
}

}  // namespace

// The names are new, so an object that exists was created by an earlier attempt of this request.
Result<json::Value> WorkloadPods::post(const std::string& path, const std::string& body,
                                       const std::string& name, const std::stop_token& stop) {
  const Reply reply = connections_.send_idempotent(
      {.method = "POST", .target = path, .body = body, .timeout = setup_timeout, .stop = stop});
  if (reply.status == 409) return get(path + "/" + name, stop);
  if (reply.ok()) return json::parse_or_null(reply.body);
  return Status(reply.error().code(), fmt::format("cannot create {}: {}", name, reply.failure()));
}

json::Value WorkloadPods::get(const std::string& path, const std::stop_token& stop) {
  const Reply reply = connections_.send_any({.target = path, .stop = stop});
  return reply.ok() ? json::parse_or_null(reply.body) : json::Value();
}

void WorkloadPods::remove(const std::string& path, const std::stop_token& stop) {
  connections_.send_any({.method = "DELETE", .target = path, .stop = stop});
}

Status WorkloadPods::create(const std::stop_token& interrupt) {
  placement_ = choose_placement(get(member_nodes_path(connections_.members()), interrupt));

  // A node without root runs processes only as its own user, who has usually started this program.
  const int64_t user = placement_.processes && getuid() != 0 ? getuid() : nobody;
  settings_ = {options_.image.empty() ? default_image : options_.image, user, placement_.hostnames};
  settings_.restricted = !placement_.processes;
  SHOAL_TRY(
      post("/api/v1/namespaces", namespace_manifest(namespace_, settings_), namespace_, interrupt));

  const auto tick =
      post(apps_path(namespace_, "deployments"), tick_manifest(settings_), "tick", interrupt);
  tick_refusal_ = tick.status().message();
  if (placement_.loopback)
    recorder_.with(
        [&](Run& run) { run.unavailable[property::dead_nodes_leave] = placement_.no_calls; });

  const Status web = create_web(interrupt);
  if (!web.ok()) {
    give_up("web", web.message(), interrupt);
    return {};
  }
  const Status callers = create_callers(interrupt);
  if (!callers.ok()) give_up("caller", callers.message(), interrupt);
  return {};
}

Status WorkloadPods::create_web(const std::stop_token& stop) {
  if (placement_.nodes.empty()) return {Code::unavailable, placement_.no_calls};
  SHOAL_ASSIGN(const auto service,
               post(core_path(namespace_, "services"), web_service_manifest(), "web", stop));
  web_ip_ = cluster_ip_of(service);

  const auto manifest = web_manifest(settings_, /*uses_dns=*/placement_.no_calls.empty());
  SHOAL_TRY(post(apps_path(namespace_, "deployments"), manifest, "web", stop));
  wanted_["web"] = web_replicas(settings_);
  return {};
}

Status WorkloadPods::create_callers(const std::stop_token& stop) {
  if (!placement_.no_calls.empty()) return {Code::unavailable, placement_.no_calls};
  SHOAL_ASSIGN(const auto witness, post(core_path(namespace_, "services"),
                                        witness_service_manifest(), "witness", stop));
  SHOAL_TRY(post(core_path(namespace_, "configmaps"), endpoints_manifest(""), endpoints_map, stop));
  SHOAL_TRY(post(apps_path(namespace_, "daemonsets"),
                 caller_manifest(settings_, probes_.caller_targets(web_ip_)), "caller", stop));
  wanted_["caller"] = placement_.nodes.size();
  probes_.follow_callers(placement_.nodes);

  const auto singleton =
      post(apps_path(namespace_, "statefulsets"),
           singleton_manifest(settings_, cluster_ip_of(witness)), "singleton", stop);
  if (singleton.ok())
    wanted_["singleton"] = 1;
  else
    give_up("singleton", singleton.status().message(), stop);
  return {};
}

void WorkloadPods::give_up(const std::string& app, const std::string& why,
                           const std::stop_token& stop) {
  if (stop.stop_requested()) return;
  const Part* first = std::ranges::find(parts, app, &Part::app);
  options_.say(fmt::format("this run cannot check {}: {}", first->loss, why));

  for (const Part& part : std::span(first, std::end(parts))) {
    // A limit of the cluster itself explains the loss of each part.
    const bool follows = &part != first && why != placement_.no_calls;
    const auto reason = follows ? fmt::format("it needs the {} pods, which do not work", app) : why;
    recorder_.with([&](Run& run) { run.unavailable.try_emplace(part.property, reason); });
    if (!wanted_.contains(part.app)) continue;
    wanted_.erase(part.app);
    remove(apps_path(namespace_, fmt::format("{}/{}", part.resource, part.app)), stop);
  }
  if (!wanted_.contains("caller")) probes_.give_up_callers();
}

void WorkloadPods::give_up_start(const std::string& app, const PodGroup& group,
                                 const std::stop_token& stop) {
  const auto why = group.trouble.empty() ? "they are not ready after a minute" : group.trouble;
  const auto advice =
      placement_.processes
          ? "the process runtime needs busybox on each node"
          : fmt::format("their image is {}, and --image replaces it", settings_.image);
  give_up(app, fmt::format("the {} pods do not start: {} ({})", app, why, advice), stop);
}

void WorkloadPods::await_start(const std::stop_token& stop) {
  const Duration began = recorder_.now();
  std::map<std::string, Duration> troubled_since;  // by app
  while (recorder_.sleep(200ms, stop)) {
    const auto pods = get(core_path(namespace_, "pods"), stop);
    const auto events = get(core_path(namespace_, "events?fieldSelector=type%3DWarning"), stop);
    const Duration now = recorder_.now();

    bool waiting = false;
    for (const Part& part : parts) {
      if (!wanted_.contains(part.app)) break;
      const PodGroup group = pod_group(pods, events, part.app);
      if (group.ready == wanted_[part.app]) continue;

      const bool troubled = !group.trouble.empty();
      if (troubled) troubled_since.try_emplace(part.app, now);
      const bool hopeless = troubled && now - troubled_since[part.app] >= trouble_max;
      if (hopeless || now - began >= start_max)
        give_up_start(part.app, group, stop);
      else
        waiting = true;
    }
    if (!waiting) return;
  }
}

void WorkloadPods::await(const std::stop_token& interrupt) {
  await_start(interrupt);

  Conditions calls;
  const bool callers_work = recorder_.wait_for(first_report_max, 50ms, interrupt, [&] {
    calls = {};
    probes_.require_service_answers(/*since=*/0s, calls);
    return calls.unmet.empty();
  });
  if (!callers_work) give_up("caller", calls.unmet.begin()->second, interrupt);
  if (!wanted_.contains("singleton")) return;

  const bool singleton_works = recorder_.wait_for(first_report_max, 50ms, interrupt,
                                                  [&] { return probes_.singleton_ran_since(0s); });
  if (!singleton_works)
    give_up("singleton", "the singleton does not reach the caller on its node", interrupt);
}

void WorkloadPods::require_recovered(Duration since, Conditions& conditions,
                                     const std::stop_token& stop) {
  if (wanted_.empty()) return;
  const auto pods = get(core_path(namespace_, "pods"), stop);
  for (const auto& [pod, count] : restarts_of_running(pods)) {
    if (count > restart_counts_[pod]) restarts_.emplace(pod, recorder_.now());
    restart_counts_[pod] = count;
  }
  for (const auto& pod : pods_in_backoff(pods)) remove(core_path(namespace_, "pods/" + pod), stop);

  require_ready_pods(pods, wanted_, conditions);
  if (!placement_.loopback)
    require_endpoints(get(web_slices_path(namespace_), stop), wanted_.at("web"), conditions);
  probes_.require_service_answers(since, conditions);
  if (wanted_.contains("singleton"))
    conditions.require(probes_.singleton_ran_since(since), "pods singleton",
                       "the singleton has not reported that it runs");
}

std::map<std::string, Duration> WorkloadPods::take_restarts() {
  return std::exchange(restarts_, {});
}

bool WorkloadPods::spread(const std::stop_token& stop) {
  const auto crowded =
      crowded_pods(get(core_path(namespace_, "pods"), stop), placement_.nodes.size());
  for (const auto& pod : crowded) remove(core_path(namespace_, "pods/" + pod), stop);
  return !crowded.empty();
}

}  // namespace shoal::chaos
