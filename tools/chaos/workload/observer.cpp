#include "tools/chaos/workload/observer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ctime>

#include "actors/chaos/checkers/api_wire.hpp"
#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration sample_interval = 250ms, sample_interval_per_member = 25ms;
// A list of peers takes a second if a member is silent, so several samples are taken at a time.
constexpr int samplers = 6;
constexpr Duration read_timeout = 800ms, peers_timeout = 2500ms;
constexpr size_t pinged_nodes_max = 16;
constexpr Duration ping_timeout = 1s, tick_interval = 1s;
constexpr Duration scaled_timeout_max = 10s;
constexpr int pings_per_request = 4;  // a read may need a connection, and the leader
constexpr size_t selected_members_max = 200;

// The load meter computes for longer than a time slice, because the kernel prefers a thread that
// has just woken. The machine is overloaded while that keeps taking several times as long.
constexpr Duration metered_work = 20ms, meter_interval = 1s, overload_min = 3s;
constexpr int overload_factor = 4;
// A single fast measurement does not end an overload, but a calm time of this length does.
constexpr Duration overload_pause_max = 3 * meter_interval;

void compute_for(Duration length) {
  const auto used = [] {
    timespec time{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return 1s * time.tv_sec + 1ns * time.tv_nsec;
  };
  const Duration end = used() + length;
  while (used() < end) {
  }
}

}  // namespace

std::string member_nodes_path(const std::vector<std::string>& members) {
  if (members.size() > selected_members_max) return "/api/v1/nodes?";
  const auto selector = fmt::format("kubernetes.io/hostname in ({})", fmt::join(members, ","));
  return "/api/v1/nodes?labelSelector=" + http::percent_encode(selector, /*keep_slash=*/false);
}

std::string core_path(const std::string& namespace_, std::string_view resource) {
  return fmt::format("/api/v1/namespaces/{}/{}", namespace_, resource);
}

std::string apps_path(const std::string& namespace_, std::string_view resource) {
  return fmt::format("/apis/apps/v1/namespaces/{}/{}", namespace_, resource);
}

std::string slices_path(const std::string& namespace_, const std::string& service) {
  return "/apis/discovery.k8s.io/v1/namespaces/" + namespace_ +
         "/endpointslices?labelSelector=kubernetes.io/service-name%3D" + service;
}

std::string web_slices_path(const std::string& namespace_) {
  return slices_path(namespace_, "web");
}

Observer::Observer(Connections& connections, Recorder& recorder, std::string namespace_name,
                   int slowdown)
    : connections_(connections),
      recorder_(recorder),
      namespace_(std::move(namespace_name)),
      nodes_path_(member_nodes_path(connections.members())),
      interval_(slowdown * std::max(sample_interval, sample_interval_per_member *
                                                         std::ssize(connections.members()))),
      nodes_(connections, recorder, nodes_path_,
             {[this](const json::Value& list) {
                for (const auto& node : json::list_at(list, "items")) note_verdict(node);
              },
              [this](const json::Value& event) { note_verdict(json::at(event, "object")); }}) {}

Status Observer::start(const std::stop_token& interrupt) {
  SHOAL_TRY(nodes_.start(interrupt));
  for (const auto& node : connections_.routes())
    if (threads_.size() < pinged_nodes_max)
      threads_.emplace_back([this, node](std::stop_token stop) { run_pinger(node, stop); });
  for (int i = 0; i < samplers; ++i)
    threads_.emplace_back([this](std::stop_token stop) { run_sampler(stop); });
  threads_.emplace_back([this](std::stop_token stop) { run_ticker(stop); });
  threads_.emplace_back([this](std::stop_token stop) { run_load_meter(stop); });
  return {};
}

void Observer::stop() {
  for (auto& thread : threads_) thread.request_stop();
  threads_.clear();
  nodes_.stop();
}

Sample Observer::latest() const {
  const Lock lock(mutex_);
  return latest_;
}

Duration Observer::scaled_timeout(Duration timeout) const {
  const Lock lock(mutex_);
  Duration fastest = pings_.empty() ? Duration(0) : scaled_timeout_max;
  for (const auto& [node, pings] : pings_) fastest = std::min(fastest, pings.took);
  return std::max(timeout, std::min(pings_per_request * fastest, scaled_timeout_max));
}

// A node that is dead at the first list has got its verdict before the run.
void Observer::note_verdict(const json::Value& node) {
  const auto name = json::text_at(json::at(node, "metadata"), "name");
  if (!std::ranges::binary_search(connections_.members(), name)) return;
  const bool dead = has_unreachable_taint(node);
  const bool changed = dead_.contains(name) && dead_[name] != dead;
  dead_[name] = dead;
  if (!changed) return;

  const NodeVerdict verdict{recorder_.now(), read_revision(node), name, dead};
  recorder_.with([&](Run& run) { run.verdicts.push_back(verdict); });
}

void Observer::run_pinger(const std::string& node, const std::stop_token& stop) {
  Duration began{0};
  while (recorder_.sleep_until(began + interval_, stop)) {
    began = recorder_.now();
    const Request ping{.target = "/version", .timeout = scaled_timeout(ping_timeout), .stop = stop};
    const bool answered = connections_.send(node, ping).status != 0;
    const Lock lock(mutex_);
    pings_[node].answered = answered;
    pings_[node].took = recorder_.now() - began;
    if (!answered) pings_[node].failed = recorder_.now();
  }
}

// All lists come from one node. The peers are read last, because their health is that of the local
// replica, which the linearizable reads have brought up to date.
Sample Observer::take_sample(const std::stop_token& stop) {
  Sample sample{.asked = recorder_.now(), .work_done = work_done_};
  Lock lock(mutex_);
  const std::string preferred = reader_;
  lock.unlock();
  const Reply first = connections_.send_any(
      {.target = nodes_path_, .timeout = scaled_timeout(read_timeout), .stop = stop}, preferred);
  sample.current = first.ok();

  // After the first read that fails, the sample is not current, and the others are skipped.
  const auto read = [&](std::string target, Duration timeout = read_timeout) {
    if (!sample.current) return json::Value();
    const Reply reply = connections_.send(
        first.node,
        {.target = std::move(target), .timeout = scaled_timeout(timeout), .stop = stop});
    sample.current = reply.ok();
    return json::parse_or_null(reply.body);
  };
  SampledLists lists{.nodes = json::parse_or_null(first.body)};
  lists.slices = read(web_slices_path(namespace_));
  if (ticks_) {
    lists.deployments =
        read(apps_path(namespace_, "deployments?fieldSelector=metadata.name%3Dtick"));
    lists.replica_sets = read(apps_path(namespace_, "replicasets?labelSelector=app%3Dtick"));
    lists.pods = read(core_path(namespace_, "pods?labelSelector=app%3Dtick"));
  }
  lists.peers = read("/apis/shoal.dev/v1alpha1/peers", peers_timeout);
  sample.answered = recorder_.now();

  recorder_.with(
      [&](Run& run) { crashes_.update(lists.peers, {sample.asked, sample.answered}, run.deaths); });
  describe_cluster(sample.current ? lists : SampledLists(), connections_.members(), sample);
  lock.lock();
  if (sample.current) reader_ = first.node;
  // The node's own answer to a ping replaces the opinion of the node that was read.
  for (auto& node : sample.nodes) {
    if (!pings_.contains(node.name)) continue;
    const Pings& pings = pings_.at(node.name);
    const bool failed_meanwhile = pings.failed >= sample.asked;
    node.responds = pings.answered && !failed_meanwhile;
  }
  return sample;
}

void Observer::run_sampler(const std::stop_token& stop) {
  const auto take_turn = [&] {
    const Lock lock(mutex_);
    next_sample_ = std::max(next_sample_ + interval_, recorder_.now());
    return next_sample_;
  };
  while (recorder_.sleep_until(take_turn(), stop)) {
    const Sample sample = take_sample(stop);
    if (stop.stop_requested()) return;
    recorder_.with([&](Run& run) { insert_by_asked(run.samples, sample); });
    const Lock lock(mutex_);
    if (sample.asked > latest_.asked) latest_ = sample;
  }
}

void Observer::run_load_meter(const std::stop_token& stop) {
  std::optional<Period> slow;  // the latest series of slow measurements
  int slow_measurements = 0;   // in that series
  for (Duration due = recorder_.now(); recorder_.sleep_until(due, stop);
       due = recorder_.now() + meter_interval) {
    compute_for(metered_work);
    const Duration now = recorder_.now();
    const Duration took = now - due;
    if (took < overload_factor * metered_work) continue;

    if (!slow || due - slow->to >= overload_pause_max) {
      slow = Period{.from = due};
      slow_measurements = 0;
    }
    slow->to = now;
    ++slow_measurements;

    const bool is_overload =
        slow_measurements * meter_interval > overload_min || took >= overload_min;
    if (!is_overload) continue;
    recorder_.with([&](Run& run) {
      const bool is_recorded = !run.overloads.empty() && run.overloads.back().from == slow->from;
      if (is_recorded) run.overloads.pop_back();
      run.overloads.push_back(*slow);
    });
  }
}

// It scales again only when all work is done, so that the text of waiting work stays the same.
void Observer::run_ticker(const std::stop_token& stop) {
  int replicas = 1;
  Duration scaled{0};  // when the last change was accepted
  while (ticks_ && recorder_.sleep(100ms, stop)) {
    const Sample sample = latest();
    if (!sample.current || sample.asked < scaled || !sample.waiting.empty()) continue;
    ++work_done_;

    recorder_.sleep_until(scaled + tick_interval, stop);
    replicas = 1 - replicas;
    const Request scale{.method = "PATCH",
                        .target = apps_path(namespace_, "deployments/tick"),
                        .body = fmt::format(R"({{"spec": {{"replicas": {}}}}})", replicas),
                        .timeout = scaled_timeout(read_timeout),
                        .stop = stop};
    do {
      const Reply reply = connections_.send_idempotent(scale, sample.leader);
      if (reply.ok()) break;
    } while (recorder_.sleep(250ms, stop));
    scaled = recorder_.now();
  }
}

}  // namespace shoal::chaos
