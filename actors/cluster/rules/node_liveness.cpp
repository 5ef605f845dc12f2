#include "actors/cluster/rules/node_liveness.hpp"

#include <algorithm>

#include "actors/cluster/rules/dead_node.hpp"
#include "actors/cluster/rules/document_writer.hpp"
#include "actors/cluster/rules/former_member.hpp"
#include "actors/cluster/rules/planned_restart.hpp"
#include "schema/base/text.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::cluster {
namespace {

constexpr const char* stalled_message =
    "The node does not apply the cluster's log. Its duties have moved to other nodes, and it gets "
    "no new pods. Check its disk and its link to the leader.";
constexpr const char* stand_in_namespace = "kube-system";
constexpr const char* progress_message = "The node keeps up with the cluster's log.";

bool is_stalled_taint(const core::Taint& taint) {
  return taint.key == stalled_taint;
}

bool has_stalled_taint(const core::Node& node) {
  return std::any_of(node.spec.taints.begin(), node.spec.taints.end(), is_stalled_taint);
}

bool shows_stalled(const core::Node& node, bool stalled) {
  const auto status = condition_status(node.status, stalled_condition);
  if (stalled) return status == "True" && has_stalled_taint(node);
  return (status.empty() || status == "False") && !has_stalled_taint(node);
}

bool agrees(const core::Node& node, HostState host) {
  if (host == HostState::lost)
    return condition_status(node.status, "Ready") == "Unknown" && is_declared_dead(node);
  return !is_back(node) && shows_stalled(node, host == HostState::stalled);
}

void set_stalled(core::Node& node, bool stalled, api::Time now) {
  auto& all = node.status.conditions;
  auto condition = std::find_if(all.begin(), all.end(),
                                [](const auto& each) { return each.type == stalled_condition; });
  if (condition == all.end()) condition = all.emplace(all.end());
  const char* status = stalled ? "True" : "False";
  if (condition->status != status) condition->lastTransitionTime = now;
  condition->type = stalled_condition;
  condition->status = status;
  condition->lastHeartbeatTime = now;
  condition->reason = stalled ? "NoProgress" : "MakingProgress";
  condition->message = stalled ? stalled_message : progress_message;
  std::erase_if(node.spec.taints, is_stalled_taint);
  if (!stalled) return;
  auto& taint = node.spec.taints.emplace_back();
  taint.key = stalled_taint;
  taint.effect = "NoSchedule";
  taint.timeAdded = now;
}

bool is_clock_taint(const core::Taint& taint) {
  return taint.key == wrong_clock_taint;
}

std::optional<ClockVerdict> shown_clock(const core::Node& node) {
  const auto status = condition_status(node.status, clock_condition);
  const bool tainted = std::ranges::any_of(node.spec.taints, is_clock_taint);
  if (status == "True") return tainted ? ClockVerdict::wrong : ClockVerdict::disputed;
  if (status.empty() && !tainted) return ClockVerdict::agrees;
  return std::nullopt;
}

void show_clock(core::Node& node, ClockVerdict verdict, api::Time now) {
  auto& all = node.status.conditions;
  std::erase_if(all, [](const auto& each) { return each.type == clock_condition; });
  std::erase_if(node.spec.taints, is_clock_taint);
  if (verdict == ClockVerdict::agrees) return;
  auto& condition = *all.emplace(all.begin());  // some clients take the last condition for Ready
  condition.type = clock_condition;
  condition.status = "True";
  condition.lastTransitionTime = condition.lastHeartbeatTime = now;
  condition.reason = verdict == ClockVerdict::wrong ? "WrongClock" : "ClocksDiffer";
  condition.message = clock_problem(verdict);
  if (verdict != ClockVerdict::wrong) return;
  auto& taint = node.spec.taints.emplace_back();
  taint.key = wrong_clock_taint;
  taint.effect = "NoSchedule";
  taint.timeAdded = now;
}

core::Node corrected(core::Node node, HostState host, ClockVerdict clock, WallTime now) {
  if (host == HostState::lost) return declare_dead(std::move(node), now);
  if (is_back(node)) node = declare_back(std::move(node));
  if (const bool stalled = host == HostState::stalled; !shows_stalled(node, stalled))
    set_stalled(node, stalled, api::Time::from_unix_ns(to_unix_ns(now)));
  if (shown_clock(node) != clock) show_clock(node, clock, api::Time::from_unix_ns(to_unix_ns(now)));
  return node;
}

// The agent fills in a missing range, unless it is a loopback range.
bool is_other_range(std::string_view shown, std::string_view range) {
  return !shown.empty() && shown != range;
}

// The API does not allow this change, so the agent cannot make it.
void correct_range(core::NodeSpec& spec, const std::string& range) {
  if (!is_other_range(spec.podCIDR, range)) return;
  spec.podCIDR = range;
  spec.podCIDRs.clear();
  if (!range.empty()) spec.podCIDRs.push_back(range);
}

core::Event stall_event(const core::Node& node, bool stalled, WallTime now, Random& random) {
  const auto time = api::Time::from_unix_s(unix_seconds(now));
  constexpr size_t name_prefix_max = 200;
  core::Event event;
  event.metadata.name = node.metadata.name.substr(0, name_prefix_max) + "." +
                        to_hex(static_cast<uint64_t>(to_unix_ns(now)));
  event.metadata.namespace_ = "default";
  event.metadata.uid = random.uuid();
  event.metadata.creationTimestamp = event.firstTimestamp = event.lastTimestamp = time;
  event.involvedObject.apiVersion = "v1";
  event.involvedObject.kind = "Node";
  event.involvedObject.name = node.metadata.name;
  event.involvedObject.uid = node.metadata.uid;
  event.type = stalled ? "Warning" : "Normal";
  event.reason = stalled ? "NodeStalled" : "NodeMakesProgress";
  event.message = stalled ? stalled_message : progress_message;
  event.source.component = event.reportingComponent = "node-controller";
  event.count = 1;
  return event;
}

template <class T>
log::Write write_of(T value) {
  const auto& kind = objects::View::kind_of<T>();
  log::Write write;
  write.key = objects::key_of(kind, value.metadata.namespace_, value.metadata.name);
  write.uid = value.metadata.uid;
  auto encoded = objects::encode(kind, schema::Box::of(std::move(value)));
  write.flags = encoded.flags;
  write.indexes = std::move(encoded.indexes);
  write.encoding = encoded.encoding;
  write.body = std::move(encoded.body);
  return write;
}

// Returns nothing unless the stand-in announces a restart.
objects::Typed<core::ConfigMap> restarting_stand_in(const objects::View& view,
                                                    const NodeName& member) {
  auto stand_in = view.get<core::ConfigMap>(stand_in_namespace, stand_in_name(member));
  if (stand_in && stand_in->metadata.annotations.get(planned_restart_annotation)) return stand_in;
  return {};
}

void end_restart_of_stand_in(const objects::View& view, const NodeName& member,
                             log::Transaction& transaction) {
  const auto stand_in = restarting_stand_in(view, member);
  if (!stand_in) return;
  core::ConfigMap next = *stand_in;
  next.metadata.annotations.erase(planned_restart_annotation);
  auto write = write_of(std::move(next));
  transaction.preconditions.push_back(log::precondition::AtRevision{write.key, stand_in.revision});
  transaction.writes.push_back(std::move(write));
}

// Returns the host that simulates this Node, or an empty name if the Node is not simulated.
// `annotated` is the value of its hosted_by_annotation.
NodeName simulator_of(const NodeName& node, const NodeName& annotated, const Members& members) {
  if (members.contains(node)) return {};
  // A worker can write any annotation on its Nodes, so the name counts first.
  const NodeName named(simulating_host(node));
  const bool name_counts = !named.empty() && (members.contains(named) || !annotated.empty());
  return name_counts ? named : annotated;
}

// What the Nodes of a host must show. The defaults are those of a host that is not a member.
struct HostRecord {
  HostState state = HostState::lost;
  std::string_view pod_cidr;  // points into the Members
  ClockVerdict clock = ClockVerdict::agrees;
};

HostRecord record_of_host(const Members& members, const NodeName& host) {
  const auto member = members.find(host);
  if (member == members.end()) return {};
  return {state_of(member->second), member->second.pod_cidr, member->second.clock};
}

// Returns true if a host without a member record once had one. The leader never counts as removed.
bool was_removed(const objects::View& view, const NodeName& host, const NodeName& leader) {
  return host != leader && is_former_member(view.snapshot(), host);
}

}  // namespace

const char* clock_problem(ClockVerdict verdict) {
  if (verdict == ClockVerdict::wrong)
    return "The node's clock differs from those of the majority by more than a minute, so it gets "
           "no duties and no new pods. Set its clock, for example with `timedatectl set-ntp true`.";
  return "The node's clock differs from another node's by more than a minute, and no majority "
         "shows which is right. Check the clocks of all nodes with `timedatectl`.";
}

HostState state_of(const Member& member) {
  return member.dead ? HostState::lost : member.stalled ? HostState::stalled : HostState::healthy;
}

// Decodes only the Nodes that have changed since the last call.
void NodeLiveness::refresh(const objects::View& view) {
  const auto prefix = objects::prefix_of(objects::View::kind_of<core::Node>(), {});
  const Revision last_change = view.snapshot().last_change(store::ResourceFilter::bit_of(prefix));
  if (last_change_ == last_change) return;
  last_change_ = last_change;
  auto before = std::exchange(nodes_, {});
  view.snapshot().scan(prefix, {}, [&](const store::ObjectPtr& object) {
    const auto name = std::string_view(object->key).substr(prefix.size());
    const auto known = before.find(name);
    if (known != before.end() && known->second.revision == object->revision) {
      nodes_.insert(nodes_.end(), before.extract(known));
    } else if (const auto node = view.get<core::Node>("", name)) {
      const auto* host = node->metadata.annotations.get(std::string(hosted_by_annotation));
      const auto* restart = node->metadata.annotations.get(planned_restart_annotation);
      nodes_[NodeName(name)] = {object->revision,
                                host ? *host : NodeName(),
                                {agrees(*node, HostState::healthy),
                                 agrees(*node, HostState::stalled), agrees(*node, HostState::lost)},
                                node->spec.podCIDR,
                                restart ? *restart : std::string(),
                                shown_clock(*node)};
    }
    return true;
  });
}

std::map<NodeName, std::string> NodeLiveness::announced_restarts(const objects::View& view) {
  refresh(view);
  std::map<NodeName, std::string> announced;
  for (const auto& [name, summary] : nodes_)
    if (!summary.planned_restart.empty()) announced[name] = summary.planned_restart;
  const auto prefix = objects::key_of(objects::View::kind_of<core::ConfigMap>(), stand_in_namespace,
                                      stand_in_name(""));
  view.snapshot().scan(prefix, {}, [&](const store::ObjectPtr& object) {
    const NodeName name(std::string_view(object->key).substr(prefix.size()));
    if (const auto stand_in = restarting_stand_in(view, name); stand_in && !nodes_.contains(name))
      announced[name] = *stand_in->metadata.annotations.get(planned_restart_annotation);
    return true;
  });
  return announced;
}

std::map<NodeName, OutdatedNodes> NodeLiveness::outdated(
    const objects::View& view, const Members& members, const NodeName& leader,
    const std::set<NodeName>& expired_restarts) {
  refresh(view);
  std::map<NodeName, OutdatedNodes> by_host;
  if (members.empty()) return by_host;  // the first member has not written its record yet
  for (const auto& [name, summary] : nodes_) {
    const NodeName simulator = simulator_of(name, summary.hosted_by, members);
    const bool simulated = !simulator.empty();
    const NodeName& host = simulated ? simulator : name;
    const HostRecord record = record_of_host(members, host);

    const bool shows_state = summary.agrees[static_cast<size_t>(record.state)];
    const bool shows_clock = record.state == HostState::lost || summary.clock == record.clock;
    const bool has_stale_fields =
        !simulated &&
        (is_other_range(summary.pod_cidr, record.pod_cidr) || expired_restarts.contains(name));
    if (shows_state && shows_clock && !has_stale_fields) continue;
    if (!members.contains(host) && !was_removed(view, host, leader)) continue;

    auto& outdated = by_host[host];
    outdated.host = record.state;
    outdated.clock = record.clock;
    outdated.pod_cidr = record.pod_cidr;
    outdated.restart_expired = expired_restarts.contains(host);
    outdated.nodes.insert(simulated ? outdated.nodes.end() : outdated.nodes.begin(), name);
  }

  for (const auto& name : expired_restarts)
    if (const auto member = members.find(name); member != members.end() && !nodes_.contains(name)) {
      by_host[name].host = state_of(member->second);
      by_host[name].restart_expired = true;
    }
  return by_host;
}

log::Transaction correct_nodes(const objects::View& view, const NodeName& host,
                               const OutdatedNodes& outdated, WallTime now, Random& random) {
  log::Transaction transaction;
  if (outdated.restart_expired) end_restart_of_stand_in(view, host, transaction);
  size_t bytes = 0;
  for (const auto& name : outdated.nodes) {
    if (transaction.preconditions.size() >= liveness_nodes_max || bytes >= liveness_bytes_max)
      break;
    const auto node = view.get<core::Node>("", name);
    if (!node) continue;
    core::Node next = corrected(*node, outdated.host, outdated.clock, now);
    if (name == host) correct_range(next.spec, outdated.pod_cidr);
    if (name == host && outdated.restart_expired)
      next.metadata.annotations.erase(planned_restart_annotation);
    auto write = write_of(std::move(next));
    bytes += write.body->size();
    transaction.preconditions.push_back(log::precondition::AtRevision{write.key, node.revision});
    transaction.writes.push_back(std::move(write));
    // The feed of a worker relies on this: it notices the new epoch by the write of the Node.
    if (outdated.host == HostState::lost) {
      const auto epoch = view.snapshot().node_epoch(name).next();
      transaction.records.push_back(log::record::NodeEpochRaise{name, epoch});
      continue;
    }
    const bool stalled = outdated.host == HostState::stalled;
    const bool was_stalled =
        has_stalled_taint(*node) || condition_status(node->status, stalled_condition) == "True";
    if (name == host && stalled != was_stalled)
      transaction.writes.push_back(write_of(stall_event(*node, stalled, now, random)));
  }
  return transaction;
}

}  // namespace shoal::cluster
