#include "tools/chaos/workload/probes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/net/http/uri.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/run/run.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/chaos/workload/observer.hpp"
#include "tools/chaos/workload/trackers.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration first_success_max = 5s;
constexpr Duration endpoints_settle_in = 5s, endpoints_measured_in = 30s;
constexpr Duration time_per_endpoint = 1s;  // in addition to endpoints_measured_in
// A probe that has failed again must work for this share of the limit of the recovery.
constexpr double relapse_debt_share = 0.1;
// A machine that has lost power never closes its log stream, so the stream needs a time limit.
constexpr Duration log_stream_lasts = 5s;
// A call that lasts this much longer than its timeout shows that the caller itself was frozen.
constexpr Duration frozen_after = 1500ms;

struct ServiceName {
  std::string name, namespace_;
  bool certain = false;  // it cannot be a host outside of the cluster
};

std::optional<ServiceName> service_name_of(const std::string& host, const std::string& otherwise) {
  if (host == "localhost" || parse_ipv4(host) || host.find(':') != host.npos) return std::nullopt;
  const auto labels = split_at(host, '.');
  if (labels.size() == 1) return ServiceName{host, otherwise, true};
  if (labels.size() > 2 && labels[2] != "svc") return std::nullopt;
  return ServiceName{std::string(labels[0]), std::string(labels[1]), labels.size() > 2};
}

// Without a port in the URL, this is that of the scheme, or else the only one.
Result<int64_t> service_port(const Probe& probe, const json::Value& service) {
  const auto& ports = json::list_at(json::at(service, "spec"), "ports");
  const int64_t wanted = probe.port ? probe.port : probe.tls ? 443 : 80;
  std::string known;
  for (const auto& port : ports) {
    const int64_t number = json::integer_at(port, "port");
    if (number == wanted || (!probe.port && ports.size() == 1)) return number;
    known += fmt::format("{}{}", known.empty() ? "; it has " : ", ", number);
  }
  if (ports.empty()) return wanted;  // headless, or an external name
  return Status(Code::bad_request, fmt::format("its Service has no port {}{}", wanted, known));
}

// Returns whether the node checks the pods at this path. The root is also a path for users.
bool is_health_path(const json::Value& pods, const std::string& path) {
  for (const auto& pod : json::list_at(pods, "items"))
    for (const auto& container : json::list_at(pod, {"spec", "containers"}))
      for (const char* kind : {"readinessProbe", "livenessProbe"})
        if (path != "/" && json::text_at(container, {kind, "httpGet", "path"}) == path) return true;
  return false;
}

std::string depth_of_service_probe(const Probe& probe, bool of_health) {
  if (probe.tcp) return "only that a TCP connection opens";
  return of_health ? "only the readiness or liveness path of the pods"
                   : "the HTTP status of a path for users";
}

std::string caller_url(const Probe& probe, const std::string& address, int64_t port) {
  return fmt::format("{}://{}:{}{}", probe.tcp ? "tcp" : "http", address, port, probe.path);
}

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
    Target& target = targets_.emplace_back(Target{.probe = probe});
    if (const Status found = resolve_one(target, default_namespace, interrupt); !found.ok())
      return {found.code(),
              fmt::format("the probe '{}' cannot be used: {}", probe.text, found.message())};
  }
  return {};
}

Status Probes::resolve_one(Target& target, const std::string& default_namespace,
                           const std::stop_token& interrupt) {
  const Probe& probe = target.probe;
  if (!probe.command.empty()) {
    target.attempt = command_attempt(probe);
    target.depth = "the exit code of a command";
    return {};
  }
  const auto get = [&](std::string path) {
    return connections_.send_any({.target = std::move(path), .stop = interrupt});
  };
  const auto name = service_name_of(probe.host, default_namespace);
  const bool of_ingress = probe.derived && !probe.port;
  if (!name || of_ingress ||
      (!name->certain && get("/api/v1/namespaces/" + name->namespace_).status == 404)) {
    if (probe.tcp)
      return {Code::bad_request, "tcp:// needs a Service; use a command for other hosts"};
    const auto read = [&](const std::string& path) { return json::parse_or_null(get(path).body); };
    SHOAL_ASSIGN(target.attempt, url_attempt(read, probe));
    target.depth = of_ingress ? "a path for users through the Ingress; a constant 4xx status passes"
                              : "the HTTP status of a URL";
    return {};
  }
  const Reply reply = get(core_path(name->namespace_, "services/" + name->name));
  if (reply.status == 404)
    return {Code::bad_request,
            fmt::format("the namespace {} has no Service {}; name a Service as NAME.NAMESPACE",
                        name->namespace_, name->name)};
  if (!reply.ok()) return reply.error();
  const auto service = json::parse_or_null(reply.body);
  SHOAL_ASSIGN(const int64_t port, service_port(probe, service));
  const Reply pods = get(core_path(
      name->namespace_,
      "pods?resourceVersion=0&labelSelector=" +
          http::percent_encode(labels_query(json::at(service, {"spec", "selector"})), false)));
  const bool of_health = is_health_path(json::parse_or_null(pods.body), probe.path);
  target.depth = depth_of_service_probe(probe, of_health);
  target.shallow = probe.derived && (probe.tcp || of_health);
  const auto proxy = fmt::format("services/{}:{}:{}/proxy{}", probe.tls ? "https" : "http",
                                 name->name, port, probe.path);
  target.attempt = api_attempt(connections_, core_path(name->namespace_, proxy), probe.timeout);
  if (probe.tcp)
    target.attempt = [](const auto&) { return AttemptResult{"tcp:// needs the caller pods"}; };
  if (probe.tls) return {};  // not every busybox has TLS
  auto address = json::text_at(json::at(service, "spec"), "clusterIP");
  if (!parse_ipv4(address)) address = fmt::format("{}.{}.svc", name->name, name->namespace_);
  target.inside = {caller_url(probe, address, port),
                   probe.port ? fmt::format("{}:{}", probe.host, port) : probe.host, probe.every,
                   probe.timeout};
  target.slices = slices_path(name->namespace_, name->name);
  target.port = port;
  for (const auto& entry : json::list_at(service, {"spec", "ports"}))
    if (json::integer_at(entry, "port") == port && json::text_at(entry, "protocol") == "TCP")
      target.port_name = json::text_at(entry, "name");
  return {};
}

std::vector<CallerTarget> Probes::caller_targets(const std::string& web_ip) {
  const Probe& web = targets_[0].probe;
  targets_[0].inside = {fmt::format("http://{}:{}/", web_ip, web_port), "web", web.every,
                        web.timeout};
  std::vector<CallerTarget> found;
  for (size_t i = 0; i < targets_.size(); ++i) {
    if (!targets_[i].inside) continue;
    inside_.push_back(i);
    found.push_back(*targets_[i].inside);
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
    if (!target.inside) continue;
    target.inside.reset();
    target.has_succeeded = false;
  }
}

// The pod's own node is asked first, because that also works while its links are cut.
void Probes::follow_caller(const std::string& node, const std::stop_token& stop) {
  const auto& routes = connections_.routes();
  CallerLog log;
  std::string pod;
  size_t failures = 0;
  for (Duration began{0}; recorder_.sleep_until(began + 300ms, stop);) {
    began = recorder_.now();
    if (pod.empty()) {
      const auto own = "pods?labelSelector=app%3Dcaller&fieldSelector=spec.nodeName%3D" + node;
      const auto pods = json::parse_or_null(
          connections_.send_any({.target = core_path(namespace_, own), .stop = stop}).body);
      for (const auto& item : json::list_at(pods, "items"))
        pod = json::text_at(json::at(item, "metadata"), "name");
      if (pod.empty()) continue;
    }
    // A paused node handles the request late, and its wall clock may step. CallerLog drops the
    // lines that are repeated because of this margin.
    const auto since_s = (began - log.read_until().value_or(0s) + log_stream_lasts) / 1s + 3;
    const auto path = fmt::format("pods/{}/log?follow=true&sinceSeconds={}", pod, since_s);
    const auto& route = failures % 2 ? routes[failures / 2 % routes.size()] : node;
    bool received = false;
    const Reply reply = connections_.stream(
        route, {.target = core_path(namespace_, path), .timeout = log_stream_lasts, .stop = stop},
        [&](std::string_view line) {
          for (auto& event : log.read(line, recorder_.now())) note(node, std::move(event));
          return received = true;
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
  if (event.target >= inside_.size()) return endpoints_.note(event.target, result);
  Target& target = targets_[inside_[event.target]];
  if (result.answered - result.asked > target.probe.timeout + frozen_after) return;
  if (event.target == 0 && result.ok) callers_[node].reached_web = result.asked;
  if (event.target == 0) callers_[node].error = result.ok ? "its log has ended" : result.error;
  result.node = node;
  note_result(target, std::move(result), event.status);
}

void Probes::note_result(Target& target, ProbeResult result, int status) {
  if (target.left_out) return;
  target.has_succeeded = target.has_succeeded || result.ok;
  if (!result.ok) {
    target.error = result.error;
    target.status = status;
  }
  if (!recording_since_ || result.asked < *recording_since_) return;
  if (const Duration took = result.answered - result.asked; result.asked >= wait_began_) {
    auto& score =
        target.scores.try_emplace(result.node, target.new_score(wait_limit_)).first->second;
    if (!result.ok && took >= target.probe.timeout * 9 / 10)
      score.add_timeout();
    else
      score.add(result.ok, 1 + 1.0 * took / target.probe.every);
  }
  if (result.ok) target.succeeded = std::max<Moment>(target.succeeded, result.asked);
  ++calls_;
  failures_ += !result.ok;
  recorder_.with([&](Run& run) {
    auto& results = run.probes[target.record].results;
    if (results.size() < probe_results_max) insert_by_asked(results, std::move(result));
  });
}

void Probes::run_local(Target& target, const std::stop_token& stop) {
  ProbeResult result;
  do {
    result.asked = recorder_.now();
    const auto [error, status] = target.attempt(stop);
    result.error = error;
    result.answered = recorder_.now();
    result.ok = result.error.empty();
    const Lock lock(mutex_);
    if (!stop.stop_requested()) note_result(target, result, status);
  } while (recorder_.sleep_until(result.asked + target.probe.every, stop));
}

Status Probes::try_all(const std::stop_token& interrupt) {
  for (auto& target : targets_)
    if (target.attempt && !target.inside && !std::exchange(target.runs_here, true))
      locals_.emplace_back([this, &target](std::stop_token stop) { run_local(target, stop); });
  const bool has_callers = [this] {
    const Lock lock(mutex_);
    return !callers_.empty();
  }();
  const Duration began = recorder_.now();
  for (size_t i = 1; i < targets_.size(); ++i) {
    Target& target = targets_[i];
    if (target.left_out || (target.inside && !has_callers)) continue;
    const Duration left = began + first_success_max + target.probe.timeout - recorder_.now();
    if (recorder_.wait_for(left, 20ms, interrupt, [&] {
          const Lock lock(mutex_);
          return target.has_succeeded;
        }))
      continue;
    const Lock lock(mutex_);
    target.left_out =
        target.probe.derived && (target.status < 500 || is_wrong_guess(target.status));
    if (target.left_out && !std::ranges::all_of(std::span(targets_).subspan(1), &Target::left_out))
      continue;
    return {Code::bad_request,
            fmt::format("the probe '{}' fails before any fault was injected: {}{}",
                        target.probe.text, target.error, target.remedy())};
  }
  return {};
}

void Probes::record() {
  const Lock lock(mutex_);
  recording_since_ = recorder_.now();
  recorder_.with([&](Run& run) {
    mutex_.assume_held();
    for (size_t i = callers_.empty() ? 1 : 0; i < targets_.size(); ++i) {
      targets_[i].record = run.probes.size();
      run.probes.push_back(probe_record(targets_[i].probe));
      run.probes.back().built_in = i == 0;
      run.probes.back().depth = targets_[i].depth;
      // A redirect may lead out of the cluster, for example to a login page.
      auto& reasons = is_wrong_guess(targets_[i].status) || targets_[i].probe.redirects
                          ? run.unavailable
                          : run.doubts;
      if (targets_[i].left_out)
        reasons[fmt::format("probe-{}", i)] =
            "it failed before any fault: " + targets_[i].error + targets_[i].remedy();
    }
  });
}

// One point stands for the pause between two attempts.
RecoveryScore Probes::Target::new_score(Duration limit) const {
  return {1.0 * steady_after / probe.every, relapse_debt_share * limit / probe.every, usual_errors};
}

std::string Probes::Target::remedy() const {
  if (!inside || status != 0) return "";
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

Status Probes::end_baseline(bool tolerant) {
  const Lock lock(mutex_);
  for (Target& target : std::span(targets_).subspan(1)) {
    const auto [attempts, failures] = recorder_.with([&](Run& run) {
      const auto& results = run.probes[target.record].results;
      return std::pair(results.size(), std::ranges::count(results, false, &ProbeResult::ok));
    });
    if (failures == 0) continue;
    const bool may_fail = tolerant && target.succeeded && target.probe.errors;
    if (may_fail) target.usual_errors = 1.0 * failures / attempts;
    if (!may_fail && !target.is_steady())
      return {Code::bad_request,
              fmt::format("the probe '{}' fails before any fault was injected: {}",
                          target.probe.text, target.error)};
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
  if (const auto failing = endpoints_.state().failing; !asks_endpoints_)
    recorder_.with([&](Run& run) {
      run.doubts[property::application_recovers] = fmt::format(
          "its endpoints were not checked, because not all answered within {} s before the first "
          "fault{}",
          limit / 1s, failing.empty() ? "" : "; " + failing.front());
    });
  endpoints_.end_baseline();
  for (size_t i = 1; i < targets_.size(); ++i)
    if (const size_t passed = endpoints_.passed(i); passed > 0 && asks_endpoints_)
      recorder_.with([&](Run& run) {
        run.probes[targets_[i].record].depth +=
            fmt::format(", after each step also at each endpoint ({} worked before)", passed);
      });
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
  for (const Target& target : std::span(targets_).subspan(1))
    if (!target.left_out &&
        (!(lenient || target.is_steady()) || target.succeeded < wait_began_ + steady_after / 2))
      sentences.push_back(fmt::format("the probe '{}' fails: {}", target.probe.text, target.error));
  return sentences;
}

std::optional<std::vector<Endpoint>> Probes::read_endpoints(const std::stop_token& stop) {
  std::vector<Endpoint> found;
  for (size_t i = 1; i < targets_.size(); ++i) {
    const Target& target = targets_[i];
    if (!target.inside || target.left_out) continue;
    const Reply reply = connections_.send_any({.target = target.slices, .stop = stop});
    if (!reply.ok()) return std::nullopt;
    for (const auto& [pod, address, port] :
         ready_endpoints(json::parse_or_null(reply.body), target.port_name)) {
      found.push_back(
          {i, pod, *target.inside, target.usual_errors, port ? port : target.port, target.shallow});
      found.back().call.url = caller_url(target.probe, address, found.back().port);
    }
  }
  return found;
}

EndpointState Probes::ask_endpoints(const std::stop_token& stop) {
  if (!asks_endpoints_) return {};
  const auto endpoints = read_endpoints(stop);
  if (!endpoints) return {.unasked = 1};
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
  told_ = connections_.send_any(patch, "", true).ok() ? std::optional(list) : std::nullopt;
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

std::pair<uint64_t, uint64_t> Probes::calls_and_failures() const {
  const Lock lock(mutex_);
  return {calls_, failures_};
}

void Probes::stop() {
  followers_.clear();
  locals_.clear();
}

}  // namespace shoal::chaos
