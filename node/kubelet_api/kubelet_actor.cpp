#include "node/kubelet_api/kubelet_actor.hpp"

#include "actors/apiserver/rest/print.hpp"
#include "actors/usage/machine.hpp"
#include "node/agent/agent.hpp"
#include "node/agent/machine/machine.hpp"
#include "node/agent/static_pods/static_pods.hpp"
#include "node/shim/host/files.hpp"
#include "schema/metrics/metrics.hpp"

namespace shoal::kubelet {
namespace {

using Page = api::KubeletRequest::Page;

// The timeout is below the 10 s after which Prometheus gives up by default.
constexpr Duration reuse_for = 1s, measure_timeout = 5s;
constexpr size_t waiting_requests_max = 64;  // for one node

api::Answer metrics_answer(std::string text) {
  return {.content_type = std::string(metrics::content_type), .body = std::move(text)};
}

api::Answer stats_answer(Page page, const NodeStats& stats) {
  if (page == Page::summary) return {.body = print_summary(stats)};
  return metrics_answer(page == Page::resource_metrics ? print_resource_metrics(stats)
                                                       : print_cadvisor_metrics(stats));
}

api::Answer pods_answer(const agent::AgentSetup& node) {
  const auto& kind = objects::View::kind_of<core::Pod>();
  std::vector<objects::BoxPtr> pods;
  node.view().each_by_index(kind, "node", node.node, [&](const objects::BoxPtr& pod) {
    if (pod) pods.push_back(pod);
    return true;
  });
  return {.body = api::print_list(kind, pods, {}, {})};
}

std::optional<Usage> machine_usage() {
  constexpr std::string_view boot_label = "\nbtime ";
  const std::string stat = shim::read_file("/proc/stat");
  const auto counters = usage::machine_counters(stat, shim::read_file("/proc/meminfo"));
  const size_t boot = stat.find(boot_label);
  if (!counters || boot == stat.npos) return std::nullopt;
  return Usage{std::atoll(&stat[boot + boot_label.size()]), int64_t(counters->cpu_ns), 0,
               int64_t(counters->memory_bytes)};
}

}  // namespace

void KubeletActor::on(const ReadPage& m) {
  if (m.page == Page::health) return m.done({.content_type = "text/plain", .body = "ok"});
  if (m.page == Page::pods) return m.done(pods_answer(*m.node));
  if (m.page == Page::metrics) return m.done(metrics_answer(m.metrics->render()));
  auto& node = nodes_[m.node->node];
  if (context().now() - node.last.read < reuse_for) return m.done(stats_answer(m.page, node.last));
  if (node.waiting.size() >= waiting_requests_max)
    return m.done(api::status_answer(
        {Code::too_many_requests, "too many requests wait for this node; try again"}, {}));
  node.waiting.push_back(m);
  if (node.waiting.size() > 1) return;
  node.next = {m.node->node, context().wall(), context().now(), m.node->facts.cpu.value(),
               m.node->facts.memory.value()};
  node.missing_parts = 1;
  if (m.node->machine) measure_machine(*m.node, node);
  measure_pods(*m.node, node);
  finish_part(node);
}

void KubeletActor::measure_machine(const agent::AgentSetup& setup, Measurements& node) {
  node.next.machine = machine_usage();
  ++node.missing_parts;
  const auto reply =
      reply_here<agent::Levels>(measure_timeout, [this, &node](Result<agent::Levels> levels) {
        if (levels.ok()) node.next.levels = std::move(*levels);
        finish_part(node);
      });
  setup.measuring->post([reply, machine = setup.machine] { reply.answer(machine->levels("")); });
}

void KubeletActor::measure_pods(const agent::AgentSetup& setup, Measurements& node) {
  using Stats = std::vector<runtime::ContainerStats>;
  for (const auto& pod : setup.view().by_index<core::Pod>("node", setup.node)) {
    if (!pod || pod->status.phase == "Succeeded" || pod->status.phase == "Failed") continue;
    ++node.missing_parts;
    const auto reply = reply_here<Stats>(measure_timeout, [this, &node, pod](Result<Stats> stats) {
      if (stats.ok())
        node.next.add(*pod, *stats);
      else if (stats.status().code() != Code::not_found)
        node.next.incomplete = true;
      finish_part(node);
    });
    const Uid& uid = pod->metadata.uid;
    setup.runtime->stats(setup.static_pods ? setup.static_pods->runtime_uid(uid) : uid,
                         [reply](Result<Stats> stats) { reply.answer(std::move(stats)); });
  }
}

void KubeletActor::finish_part(Measurements& node) {
  if (--node.missing_parts > 0) return;
  node.next.set_rates(node.last);
  node.last = std::exchange(node.next, {});
  for (const auto& each : std::exchange(node.waiting, {}))
    each.done(stats_answer(each.page, node.last));
}

}  // namespace shoal::kubelet
