#include "cluster-tests/sim/harness/failover_monitor.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "cluster-tests/sim/harness/rollouts.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::sim {
namespace {

bool reports_ready(const core::Node& node) {
  return std::any_of(node.status.conditions.begin(), node.status.conditions.end(),
                     [](const auto& one) { return one.type == "Ready" && one.status == "True"; });
}

bool is_tainted_as_lost(const core::Node& node) {
  return std::any_of(node.spec.taints.begin(), node.spec.taints.end(), [](const auto& taint) {
    return taint.key == "node.kubernetes.io/unreachable" ||
           taint.key == "node.kubernetes.io/not-ready";
  });
}

bool is_dead_member(const store::ObjectPtr& record) {
  if (!record) return false;
  const auto member = cluster::decode_member(store::body_of(*record));
  return member.ok() && member->dead;
}

template <class T>
void add_unobserved(const objects::View& view, const char* kind, std::vector<std::string>& out) {
  for (const auto& one : view.list<T>(""))
    if (one->status.observedGeneration < one->metadata.generation &&
        !controllers::is_terminating(one->metadata))
      out.push_back(kind + (" " + one->metadata.name) + " (" + one->metadata.uid +
                    ") is still observed at generation " +
                    std::to_string(one->status.observedGeneration));
}

std::vector<std::string> waiting_work(const objects::View& view) {
  std::vector<std::string> out;
  add_unobserved<apps::Deployment>(view, "Deployment", out);
  add_unobserved<apps::ReplicaSet>(view, "ReplicaSet", out);
  add_unobserved<apps::StatefulSet>(view, "StatefulSet", out);
  add_unobserved<apps::DaemonSet>(view, "DaemonSet", out);
  for (const auto& job : view.list<batch::Job>(""))
    if (job->status.startTime.is_zero())
      out.push_back("Job " + job->metadata.name + " has not started");
  for (const auto& pod : view.list<core::Pod>(""))
    if (pod->spec.nodeName.empty() && controllers::is_active(*pod) &&
        !controllers::condition_of(*pod, "PodScheduled"))
      out.push_back("pod " + pod->metadata.name + " waits for the scheduler");
  return out;
}

}  // namespace

FailoverMonitor::FailoverMonitor(SimCluster& cluster, const Administrator& administrator,
                                 const StandingWorkloads& workloads)
    : cluster_(cluster),
      administrator_(administrator),
      workloads_(workloads),
      failover_(cluster.violations()),
      pods_(cluster.violations()) {
  cluster.on_committed([this](const raft::Entry&, const store::Applied& applied) {
    for (const auto& change : applied.changes) committed(change);
  });
  cluster.on_started([this](const std::string& node) { pods_.node_started(node); });
}

void FailoverMonitor::start() {
  // A restored cluster already has pods. Their containers have ended with the old machines.
  if (const auto view = cluster_.newest_view())
    for (const auto& pod : view->list<core::Pod>("")) pod_changed(&*pod, &*pod);
  for (size_t i = 0; i < cluster_.size(); ++i)
    if (cluster_.node(i).up()) pods_.node_started(cluster_.node(i).name());
  sample();
}

void FailoverMonitor::sample() {
  ClusterSample sample{cluster_.loop().now()};
  for (size_t i = 0; i < cluster_.size(); ++i)
    sample.nodes.push_back({cluster_.node(i).name(), health_of(i)});
  const auto view = cluster_.newest_view();
  sample.calm = !disturbed_ && view && is_calm(sample.nodes);
  disturbed_ = false;
  if (view) add_beliefs(*view, sample.nodes);
  if (sample.calm) sample.waiting = waiting_work(*view);
  failover_.sample(sample);
  cluster_.loop().after(sample_every, [this] { this->sample(); });
}

Health FailoverMonitor::health_of(size_t place) {
  auto& node = cluster_.node(place);
  auto& network = cluster_.network();
  if (!node.up() || node.paused()) return Health::dead;
  bool reachable = false;
  for (size_t i = 0; i < cluster_.size() && !reachable; ++i) {
    const auto& other = cluster_.node(i).name();
    reachable = i != place && !cluster_.node(i).worker() &&
                !(network.blocked(other, node.name()) && network.blocked(node.name(), other));
  }
  if (!reachable) return Health::dead;
  const auto& disks = node.speed();
  const bool slow = disks.slowness > 1 || disks.hung_until > cluster_.loop().now();
  return slow ? Health::impaired : Health::healthy;
}

bool FailoverMonitor::is_calm(const std::vector<NodeSample>& nodes) {
  if (!administrator_.registered() || administrator_.busy() || !cluster_.network().good())
    return false;
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i].health == Health::dead) continue;
    // A slow leader slows all nodes down. The trial of its hung disk has its own limit.
    if (nodes[i].health == Health::impaired && &cluster_.node(i) == cluster_.leader()) return false;
    for (const auto& other : nodes)
      if (other.health != Health::dead && cluster_.network().blocked(nodes[i].name, other.name))
        return false;
  }
  return cluster_.is_majority([&](size_t i) { return nodes[i].health == Health::healthy; });
}

void FailoverMonitor::add_beliefs(const objects::View& view, std::vector<NodeSample>& nodes) {
  const auto slices = view.list<discovery::EndpointSlice>(standing_namespace);
  for (auto& node : nodes) {
    const auto object = view.get<core::Node>("", node.name);
    const bool tainted = object && is_tainted_as_lost(*object);
    node.ready = object && reports_ready(*object);
    node.declared_dead =
        tainted || is_dead_member(view.snapshot().get(cluster::member_key(node.name)));
    for (const auto& slice : slices)
      for (const auto& endpoint : slice->endpoints)
        node.serves |= endpoint.nodeName == node.name && endpoint.conditions.ready.value_or(true);
    pods_.node_is(node.name, node.ready && !tainted, cluster_.loop().now());
  }
}

void FailoverMonitor::committed(const store::Change& change) {
  static const auto& pod_kind = objects::View::kind_of<core::Pod>();
  static const auto pods = objects::prefix_of(pod_kind, "");
  static const auto nodes = objects::prefix_of(objects::View::kind_of<core::Node>(), "");
  const std::string_view key = change.key();
  if (key.starts_with(nodes) && !change.after)
    pods_.node_removed(std::string(key.substr(key.rfind('/') + 1)));
  if (key.starts_with(cluster::members_prefix) && is_dead_member(change.after) &&
      !is_dead_member(change.before))
    failover_.declared_dead(std::string(key.substr(cluster::members_prefix.size())),
                            cluster_.loop().now());
  if (!key.starts_with(pods)) return;
  const auto before = change.before ? cluster_.cache().get(pod_kind, change.before) : nullptr;
  const auto after = change.after ? cluster_.cache().get(pod_kind, change.after) : nullptr;
  pod_changed(before ? &before->as<core::Pod>() : nullptr,
              after ? &after->as<core::Pod>() : nullptr);
}

void FailoverMonitor::pod_changed(const core::Pod* before, const core::Pod* after) {
  const Duration now = cluster_.loop().now();
  const core::Pod& pod = after ? *after : *before;
  if (before && after) pod_bound_once(facts_of(*before), facts_of(*after), cluster_.violations());
  if (const auto* owner = controllers::controller_of(pod.metadata); owner && !before)
    pods_.created(owner->kind + " " + owner->name, now);
  const auto toleration = workloads_.toleration_of(pod);
  if (!toleration || pod.spec.nodeName.empty() || pod.status.phase == "Succeeded") return;
  if (!after || controllers::is_terminating(pod.metadata))
    return pods_.ended(pod.metadata.uid, "was deleted", now);
  if (pod.status.phase == "Failed") return pods_.ended(pod.metadata.uid, "has failed", now);
  // After the deletion of a Node, its pods are garbage.
  const auto view = cluster_.newest_view();
  if (!view || !view->get<core::Node>("", pod.spec.nodeName)) return;
  const auto& containers = pod.status.containerStatuses;
  pods_.runs({pod.metadata.name, pod.metadata.uid, pod.spec.nodeName, *toleration,
              containers.empty() ? 0 : static_cast<uint64_t>(containers.front().restartCount)});
}

}  // namespace shoal::sim
