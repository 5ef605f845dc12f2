#include "tools/chaos/workload/probes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/chaos/workload/observer.hpp"
#include "tools/chaos/workload/trackers.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration first_success_max = 5s;
// In the baseline, an endpoint that fails gets this long to begin working.
constexpr Duration endpoints_settle_in = 5s;
constexpr Duration endpoints_measured_in = 30s;
constexpr Duration time_per_endpoint = 1s;  // in addition to endpoints_measured_in
// A probe that has failed again must work for this share of the limit of the recovery.
constexpr double relapse_debt_share = 0.1;
// A machine that has lost power never closes its log stream, so the stream needs a time limit.
constexpr Duration log_stream_lasts = 5s;
constexpr Duration log_reconnect_pause = 300ms;
// A paused node handles a request for the log late, and its wall clock may step. CallerLog drops
// the lines that are repeated because of this margin.
constexpr Duration log_overlap = log_stream_lasts + 3s;
// A call that lasts this much longer than its timeout shows that the caller itself was frozen.
constexpr Duration frozen_after = 1500ms;

ProbeRecord probe_record(const Probe& probe) {
  ProbeRecord record;
  record.name = probe.text;
  record.gap_max = probe.gap;
  record.latency_max = probe.latency;
  record.latency_share = probe.latency_share;
  record.every = probe.every;
  if (probe.errors) record.success_min = 1 - *probe.errors;
  return record;
}

}  // namespace

Probes::Probes(Connections& connections, Recorder& recorder, std::string namespace_name,
               int slowdown)
    : connections_(connections),
      recorder_(recorder),
      namespace_(std::move(namespace_name)),
      targets_{{.probe = {.text = "Service web", .every = 250ms * slowdown, .timeout = 1s}}} {}

Status Probes::resolve(const std::vector<Probe>& probes, const std::string& default_namespace,
                       const std::stop_token& interrupt) {
  if (probes.size() > probes_max)
    return {Code::bad_request, fmt::format("a run can have at most {} probes", probes_max)};

  for (const auto& probe : probes) {
    auto route = find_probe_route(connections_, probe, default_namespace, interrupt);
    if (!route.ok())
      return {route.status().code(), fmt::format("the probe '{}' cannot be used: {}", probe.text,
                                                 route.status().message())};
    targets_.push_back({.probe = probe, .route = std::move(*route)});
  }
  return {};
}

std::vector<CallerTarget> Probes::caller_targets(const std::string& web_ip) {
  Target& web = targets_[web_target];
  web.route.for_callers = CallerTarget{.url = fmt::format("http://{}:{}/", web_ip, web_port),
                                       .host = "web",
                                       .pause = web.probe.every,
                                       .timeout = web.probe.timeout};

  std::vector<CallerTarget> found;
  for (size_t i = 0; i < targets_.size(); ++i) {
    const auto& request = targets_[i].route.for_callers;
    if (!request) continue;
    inside_.push_back(i);
    found.push_back(*request);
  }
  return found;
}

void Probes::follow_callers(const std::vector<std::string>& nodes) {
  const Lock lock(mutex_);
  for (const auto& node : nodes) callers_[node];
  for (const auto& node : nodes)
    followers_.emplace_back([this, node](std::stop_token stop) { follow_caller(node, stop); });
}

void Probes::give_up_callers() {
  followers_.clear();
  const Lock lock(mutex_);
  callers_.clear();
  for (auto& target : targets_) {
    if (!target.route.for_callers) continue;
    target.route.for_callers.reset();
    target.has_succeeded = false;
  }
}

std::string Probes::find_caller_pod(const std::string& node, const std::stop_token& stop) {
  const auto query = "pods?labelSelector=app%3Dcaller&fieldSelector=spec.nodeName%3D" + node;
  const Reply reply = connections_.send_any({.target = core_path(namespace_, query), .stop = stop});
  const auto list = json::parse_or_null(reply.body);
  const auto& pods = json::list_at(list, "items");
  return pods.empty() ? "" : json::text_at(pods.back(), {"metadata", "name"});
}

void Probes::follow_caller(const std::string& node, const std::stop_token& stop) {
  const auto& routes = connections_.routes();
  CallerLog log;
  std::string pod;
  size_t failures = 0;  // streams in a row that had no line
  Duration began{0};
  while (recorder_.sleep_until(began + log_reconnect_pause, stop)) {
    began = recorder_.now();
    if (pod.empty()) pod = find_caller_pod(node, stop);
    if (pod.empty()) continue;

    // Every second stream comes from the pod's own node, because that also works while its links
    // are cut. The others try all routes in turn.
    const auto& route = failures % 2 == 0 ? node : routes[failures / 2 % routes.size()];
    const int64_t since_s = (began - log.read_until().value_or(0s) + log_overlap) / 1s;
    const auto path = fmt::format("pods/{}/log?follow=true&sinceSeconds={}", pod, since_s);
    const Request request{
        .target = core_path(namespace_, path), .timeout = log_stream_lasts, .stop = stop};

    bool received = false;
    const Reply reply = connections_.stream(route, request, [&](std::string_view line) {
      received = true;
      for (auto& event : log.read(line, recorder_.now())) note(node, std::move(event));
      return true;
    });

    failures = received ? 0 : failures + 1;
    if (reply.status == 404) pod.clear();
    const Lock lock(mutex_);
    if (failures > 1 && !reply.ok())
      callers_[node].error = "its log cannot be read: " + reply.failure();
  }
}

void Probes::note(const std::string& node, CallerEvent event) {
  const Lock lock(mutex_);
  ProbeResult& result = event.result;
  if (!event.ran.empty()) {
    singleton_ran_ = std::max<Moment>(singleton_ran_, result.asked);
    if (result.asked < 0s) return;
    return recorder_.with([&](Run& run) {
      mutex_.assume_held();
      lifetimes_.ran(event.ran, node, result.asked, run.lifetimes);
    });
  }

  const bool is_of_endpoint = event.target >= inside_.size();
  if (is_of_endpoint) {
    endpoints_.note(event.target, result);
    return;
  }

  Target& target = targets_[inside_[event.target]];
  if (result.answered - result.asked > target.probe.timeout + frozen_after) return;
  if (event.target == web_target) {
    Caller& caller = callers_[node];
    if (result.ok) caller.reached_web = result.asked;
    // After a success, the caller can seem to fail only if no further line arrives.
    caller.error = result.ok ? "its log has ended" : result.error;
  }
  result.node = node;
  note_result(target, std::move(result), event.status);
}

void Probes::note_result(Target& target, ProbeResult result, int status) {
  if (target.left_out) return;
  if (result.ok) {
    target.has_succeeded = true;
  } else {
    target.last_error = result.error;
    target.last_error_status = status;
  }
  if (!recording_since_ || result.asked < *recording_since_) return;

  if (result.asked >= wait_began_) {
    target.scores.try_emplace(result.node, target.new_score(wait_limit_));
    RecoveryScore& score = target.scores.at(result.node);
    // A slow attempt covers more time, so it earns more points.
    const double weight = 1 + 1.0 * (result.answered - result.asked) / target.probe.every;
    if (is_timeout(result, target.probe.timeout))
      score.add_timeout();
    else
      score.add(result.ok, weight);
  }

  if (result.ok) target.last_success = std::max<Moment>(target.last_success, result.asked);
  recorder_.with([&](Run& run) {
    auto& results = run.probes[target.record].results;
    if (results.size() < probe_results_max) insert_by_asked(results, std::move(result));
  });
}

void Probes::run_local(Target& target, const std::stop_token& stop) {
  ProbeResult result;
  do {
    result.asked = recorder_.now();
    const auto [error, status] = target.route.local_attempt(stop);
    result.error = error;
    result.answered = recorder_.now();
    result.ok = result.error.empty();
    const Lock lock(mutex_);
    if (!stop.stop_requested()) note_result(target, result, status);
  } while (recorder_.sleep_until(result.asked + target.probe.every, stop));
}

Status Probes::try_all(const std::stop_token& interrupt) {
  for (Target& target : user_targets()) {
    if (target.route.for_callers || target.runs_here) continue;
    target.runs_here = true;
    locals_.emplace_back([this, &target](std::stop_token stop) { run_local(target, stop); });
  }

  const bool has_callers = [this] {
    const Lock lock(mutex_);
    return !callers_.empty();
  }();
  const Duration began = recorder_.now();
  for (Target& target : user_targets()) {
    if (target.left_out || (target.route.for_callers && !has_callers)) continue;
    const Duration left = began + first_success_max + target.probe.timeout - recorder_.now();
    const bool works = recorder_.wait_for(left, 20ms, interrupt, [&] {
      const Lock lock(mutex_);
      return target.has_succeeded;
    });
    if (works) continue;

    const Lock lock(mutex_);
    const int status = target.last_error_status;
    const bool is_server_error = status >= 500 && !is_wrong_guess(status);
    target.left_out = target.probe.derived && !is_server_error;
    const bool no_probe_remains = std::ranges::all_of(user_targets(), &Target::left_out);
    if (target.left_out && !no_probe_remains) continue;
    return {Code::bad_request,
            fmt::format("the probe '{}' fails before any fault was injected: {}{}",
                        target.probe.text, target.last_error, target.remedy())};
  }
  return {};
}

void Probes::record() {
  const Lock lock(mutex_);
  recording_since_ = recorder_.now();
  recorder_.with([&](Run& run) {
    mutex_.assume_held();
    for (size_t i = 0; i < targets_.size(); ++i) {
      if (i == web_target && callers_.empty()) continue;

      Target& target = targets_[i];
      target.record = run.probes.size();
      run.probes.push_back(probe_record(target.probe));
      run.probes.back().built_in = i == web_target;
      run.probes.back().depth = target.route.depth;
      if (!target.left_out) continue;

      // A wrong guess says nothing about the application, so it raises no doubt. Nor does a
      // redirect, which may lead out of the cluster, for example to a login page.
      const bool harmless = is_wrong_guess(target.last_error_status) || target.probe.redirects;
      auto& reasons = harmless ? run.unavailable : run.doubts;
      reasons[fmt::format("probe-{}", i)] =
          "it failed before any fault: " + target.last_error + target.remedy();
    }
  });
}

// One point stands for the pause between two attempts.
RecoveryScore Probes::Target::new_score(Duration limit) const {
  const double needed = 1.0 * steady_after / probe.every;
  const double debt_max = relapse_debt_share * limit / probe.every;
  return {needed, debt_max, usual_errors};
}

std::string Probes::Target::remedy() const {
  if (!route.for_callers || last_error_status != 0) return "";
  return fmt::format(
      "; it is called from pods in another namespace, so NetworkPolicies must admit "
      "the namespaces with the label {}",
      workload_label);
}

bool Probes::Target::is_steady() const {
  return !scores.empty() && std::ranges::all_of(scores, [](const auto& entry) {
    return entry.second.has_recovered();
  });
}

Status Probes::end_baseline(BaselineErrors errors) {
  const Lock lock(mutex_);
  for (Target& target : user_targets()) {
    const Totals attempts = recorder_.with([&](Run& run) {
      const auto& results = run.probes[target.record].results;
      const uint64_t successes = std::ranges::count_if(results, &ProbeResult::ok);
      return Totals{.all = results.size(), .failed = results.size() - successes};
    });
    if (attempts.failed == 0) continue;

    const bool may_fail =
        errors == BaselineErrors::tolerate && target.last_success && target.probe.errors;
    if (may_fail)
      target.usual_errors = 1.0 * attempts.failed / attempts.all;
    else if (!target.is_steady())
      return {Code::bad_request,
              fmt::format("the probe '{}' fails before any fault was injected: {}",
                          target.probe.text, target.last_error)};
  }
  return {};
}

bool Probes::measure_endpoints(const std::stop_token& stop) {
  const Duration began = recorder_.now();
  const int64_t count = std::ssize(read_endpoints(stop).value_or(std::vector<Endpoint>()));
  const Duration limit = endpoints_measured_in + count * time_per_endpoint;
  asks_endpoints_ = recorder_.wait_for(limit, 100ms, stop, [&] {
    const EndpointState state = ask_endpoints(stop);
    return state.unasked == 0 &&
           (state.failing.empty() || recorder_.now() - began >= endpoints_settle_in);
  });
  end_wait(stop);

  const Lock lock(mutex_);
  const auto failing = endpoints_.state().failing;
  if (!asks_endpoints_)
    recorder_.with([&](Run& run) {
      run.doubts[property::application_recovers] = fmt::format(
          "its endpoints were not checked, because not all answered within {} s before the first "
          "fault{}",
          limit / 1s, failing.empty() ? "" : "; " + failing.front());
    });
  endpoints_.end_baseline();

  for (size_t i = web_target + 1; i < targets_.size(); ++i) {
    const size_t passed = endpoints_.passed(i);
    if (passed == 0 || !asks_endpoints_) continue;
    recorder_.with([&](Run& run) {
      run.probes[targets_[i].record].depth +=
          fmt::format(", after each step also at each endpoint ({} worked before)", passed);
    });
  }
  return asks_endpoints_;
}

void Probes::begin_wait(Duration limit) {
  const Lock lock(mutex_);
  wait_began_ = recorder_.now();
  wait_limit_ = limit;
  endpoints_.reset();
  for (Target& target : targets_) {
    // An origin that was failing must report again, however long its attempts take.
    std::erase_if(target.scores, [](const auto& entry) { return entry.second.has_recovered(); });
    for (auto& [origin, score] : target.scores) score = target.new_score(limit);
  }
}

std::vector<std::string> Probes::unrecovered(bool lenient) const {
  const Lock lock(mutex_);
  std::vector<std::string> sentences;
  for (const Target& target : user_targets()) {
    // A success at the very beginning of the wait may precede a crash.
    const bool has_succeeded = target.last_success >= wait_began_ + steady_after / 2;
    const bool has_recovered = has_succeeded && (lenient || target.is_steady());
    if (!has_recovered && !target.left_out)
      sentences.push_back(
          fmt::format("the probe '{}' fails: {}", target.probe.text, target.last_error));
  }
  return sentences;
}

std::optional<std::vector<Endpoint>> Probes::read_endpoints(const std::stop_token& stop) {
  std::vector<Endpoint> found;
  for (size_t i = web_target + 1; i < targets_.size(); ++i) {
    const Target& target = targets_[i];
    const ProbeRoute& route = target.route;
    if (!route.for_callers || target.left_out) continue;

    const Reply reply = connections_.send_any({.target = route.slices_path, .stop = stop});
    if (!reply.ok()) return std::nullopt;

    for (const ReadyEndpoint& ready :
         ready_endpoints(json::parse_or_null(reply.body), route.port_name)) {
      const int64_t port = ready.port != 0 ? ready.port : route.port;
      CallerTarget call = *route.for_callers;
      call.url = caller_url(target.probe, ready.address, port);
      found.push_back({.probe = i,
                       .pod = ready.pod,
                       .call = call,
                       .usual_errors = target.usual_errors,
                       .port = port,
                       .shallow = route.shallow});
    }
  }
  return found;
}

EndpointState Probes::ask_endpoints(const std::stop_token& stop) {
  if (!asks_endpoints_) return {};
  const auto endpoints = read_endpoints(stop);
  if (!endpoints) return {.unasked = 1};  // unknown endpoints have not recovered
  Lock lock(mutex_);
  const std::string list = endpoints_.plan(*endpoints);
  const EndpointState state = endpoints_.state();
  lock.unlock();
  tell_callers(list, stop);
  return state;
}

void Probes::tell_callers(const std::string& list, const std::stop_token& stop) {
  if (told_ == list) return;
  const Request patch{.method = "PATCH",
                      .target = core_path(namespace_, "configmaps/") + endpoints_map,
                      .body = endpoints_manifest(list),
                      .stop = stop};
  const Reply reply = connections_.send_idempotent(patch);
  told_ = reply.ok() ? std::optional(list) : std::nullopt;
}

void Probes::require_service_answers(Duration since, Conditions& conditions) const {
  const Lock lock(mutex_);
  for (const auto& [node, caller] : callers_)
    conditions.require(
        caller.reached_web >= since, "caller " + node,
        fmt::format("the caller on {} does not reach the Service web: {}", node, caller.error));
}

bool Probes::singleton_ran_since(Duration since) const {
  const Lock lock(mutex_);
  return singleton_ran_ >= since;
}

void Probes::stop() {
  followers_.clear();
  locals_.clear();
}

}  // namespace shoal::chaos
