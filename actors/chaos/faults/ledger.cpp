#include "actors/chaos/faults/ledger.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::chaos {
namespace {

// Two faults conflict if undoing one would undo the other, or would hide its evidence.
bool have_same_target(const live::FaultSpec& a, const live::FaultSpec& b) {
  const live::FaultFamily family = live::find_fault_type(a.type)->family;
  if (family != live::find_fault_type(b.type)->family) return false;
  switch (family) {
    case live::FaultFamily::actor:
      return a.actor == b.actor && a.message == b.message;
    case live::FaultFamily::process:  // PauseNode has no process, and includes all of them
      return a.process == b.process || a.process.empty() || b.process.empty();
    case live::FaultFamily::link:
      return std::ranges::find_first_of(a.peers, b.peers) != a.peers.end();
    case live::FaultFamily::pod:
      if (a.pod->uid != b.pod->uid) return false;
      if (!a.volume.empty() && !b.volume.empty()) return true;  // a process has only one tracer
      return a.type == b.type &&
             (a.container == b.container || a.container.empty() || b.container.empty());
    case live::FaultFamily::disk:
    case live::FaultFamily::clock:
      break;
  }
  return true;
}

Status resolve_pod(live::FaultSpec& spec, const Targets& targets) {
  const std::string name = live::fault_target(spec);
  const auto pod = targets.find_pod(*spec.pod);
  if (!pod) return refuse_field("spec.pod.name", "there is no pod " + name);
  if (!spec.pod->uid.empty() && spec.pod->uid != pod->uid)
    return refuse_field("spec.pod.uid", "the pod " + name + " was replaced by " + pod->uid);
  if (pod->node.empty()) return refuse_field("spec.pod", "the pod " + name + " has no node yet");
  if (!spec.node.empty() && spec.node != pod->node)
    return refuse_field("spec.node", "the pod " + name + " runs on " + pod->node);
  spec.node = pod->node;
  spec.pod->uid = pod->uid;
  return {};
}

}  // namespace

Status resolve_targets(live::FaultSpec& spec, const Targets& targets) {
  if (spec.pod) return resolve_pod(spec, targets);
  if (live::find_fault_type(spec.type)->family != live::FaultFamily::link) return {};
  if (targets.peers.empty())
    return refuse_field("spec.peers", "the cluster has only one node, so there are no links");
  if (spec.peers.empty()) spec.peers = targets.peers;
  for (size_t i = 0; i < spec.peers.size(); ++i)
    if (std::ranges::count(targets.peers, spec.peers[i]) == 0)
      return refuse_field(fmt::format("spec.peers[{}]", i), "there is no node " + spec.peers[i]);
  return {};
}

Status check_room(const Ledger& ledger, const live::Fault& fault) {
  const std::string& name = fault.metadata.name;
  const StatusDetails details{.name = name, .group = "shoal.dev", .kind = "faults"};
  if (ledger.contains(name))
    return {Code::already_exists, fmt::format("faults.shoal.dev \"{}\" already exists", name),
            details};
  size_t unfinished = 0;
  for (const auto& [other, record] : ledger) {
    if (record.ended) continue;
    ++unfinished;
    if (have_same_target(record.active.spec, fault.spec))
      return {Code::conflict,
              fmt::format("the fault {} ({}) already affects {} on node {}; delete it, or wait "
                          "until it ends",
                          other, record.active.spec.type, live::fault_target(record.active.spec),
                          fault.spec.node),
              details};
  }
  if (unfinished < unfinished_faults_max) return {};
  return {Code::too_many_requests,
          fmt::format("node {} already has {} faults; delete some, or wait until they end",
                      fault.spec.node, unfinished),
          details};
}

std::vector<std::string> expired_faults(const Ledger& ledger, MonoTime now) {
  std::vector<std::pair<MonoTime, std::string_view>> ended;
  for (const auto& [name, record] : ledger)
    if (record.ended) ended.emplace_back(*record.ended, name);
  std::ranges::sort(ended);
  std::vector<std::string> expired;
  for (const auto& [time, name] : ended)
    if (now - time >= ended_fault_kept || ended.size() - expired.size() > ended_faults_max)
      expired.emplace_back(name);
  return expired;
}

std::string killing_fault(const Ledger& ledger, const std::string& pod_uid,
                          const std::string& container, WallTime ended) {
  // The status of a container has whole seconds, and the runtime notices its end a little later.
  constexpr Duration rounding = 1s, noticed_within = 3s;
  std::pair<WallTime, std::string> newest;
  for (const auto& [name, record] : ledger) {
    const live::FaultSpec& spec = record.active.spec;
    if (!record.begun || (spec.type != "KillPod" && spec.type != "StressMemory")) continue;
    if (spec.pod->uid != pod_uid || (!spec.container.empty() && spec.container != container))
      continue;
    const Duration lasted = record.ended.value_or(record.active.ends) - record.active.armed;
    if (ended + rounding >= record.armed_at && ended <= record.armed_at + lasted + noticed_within)
      newest = std::max(newest, {record.armed_at, name});
  }
  return newest.second;
}

Step next_step(const LedgerEntry& record, MonoTime now) {
  if (record.ended) return Step::none;
  if (record.inherited) return Step::adopt;
  if (!record.end_reason.empty() || record.active.evidence.completed || now >= record.active.ends)
    return Step::end;
  if (record.begun) return Step::observe;
  return now >= record.begins ? Step::begin : Step::none;
}

}  // namespace shoal::chaos
