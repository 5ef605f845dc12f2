#include "tools/chaos/plan/describe.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::chaos {
namespace {

struct Wording {
  std::string_view type;
  std::string_view text;
};
constexpr Wording wordings[] = {
    {"KillActor", "kill {target}"},
    {"SuspendActor", "suspend {target}"},
    {"SlowActor", "slow {target} by {delay} a message"},
    {"SpinActor", "spin {target}"},
    {"CrashProcess", "crash shoald inside {target}"},
    {"DropMessages", "drop {share}{message} messages to {target}"},
    {"DelayMessages", "delay {share}{message} messages to {target} by {delay}"},
    {"DuplicateMessages", "duplicate {share}{message} messages to {target}"},
    {"KillProcess", "kill {process} on {target}"},
    {"StopProcess", "stop {process} on {target}"},
    {"PauseNode", "pause {target}"},
    {"PowerOff", "power off {target}"},
    {"CutLink", "drop {share}{direction}packets between {target} and {peers}"},
    {"FlapLink", "flap the {direction}links between {target} and {peers} every {period}"},
    {"DelayLink", "delay the links between {target} and {peers} by {delay}"},
    {"SlowDisk", "slow the disk of {target} by {delay} a write"},
    {"HangDisk", "hang the disk of {target}"},
    {"FillDisk", "fill the disk of {target}"},
    {"FailDisk", "fail the disk of {target}"},
    {"JumpClock", "move the clock of {target} by {offset}"},
    {"DriftClock", "let the clock of {target} drift by {drift}%"},
    {"KillPod", "kill {target}"},
    {"FreezePod", "freeze {target}"},
    {"CutPodNetwork", "drop {share}{direction}packets between {target} and {peers}"},
    {"StressCPU", "stress the CPU of {target}"},
    {"StressMemory", "occupy {memory} in {target}"},
    {"FailDNS", "fail DNS in {target}"},
    {"DelayPodNetwork", "delay the packets from {peers} to {target} by {delay}"},
    {"SlowVolume", "slow {target} by {delay} a write"},
    {"FillVolume", "fill {target}"},
    {"FailVolume", "fail {target}"},
    {"DeletePod", "delete {target}"},
    {"EvictPod", "evict {target}"},
    {"RollingRestart", "restart the workload of {target}"},
    {"DrainNode", "drain {target}"},
};

std::string text_of(api::Duration duration) {
  return duration_text(Duration(duration.ns()));
}

std::string part_phrase(const live::FaultSpec& spec) {
  if (!spec.volume.empty()) return "the volume " + spec.volume + " of ";
  return spec.container.empty() ? "" : "the container " + spec.container + " of ";
}

std::string peers_phrase(const live::FaultSpec& spec, const std::vector<std::string>& peers) {
  if (!spec.type.ends_with("PodNetwork"))
    return peers.empty() ? "the other nodes" : fmt::format("{}", fmt::join(peers, ", "));
  if (!spec.remote) return "the network";
  const live::FaultRemote& remote = *spec.remote;
  const std::string place = remote.namespace_.empty() ? "" : " in " + remote.namespace_;
  if (!remote.service.empty()) return "the Service " + remote.service + place;
  return (remote.pod.empty() ? "the pods with " + remote.pods : "pod " + remote.pod) + place;
}

std::string sentence(const live::FaultSpec& spec, const std::string& target,
                     const std::vector<std::string>& peers) {
  const auto* wording = std::ranges::find(wordings, std::string_view(spec.type), &Wording::type);
  SHOAL_CHECK(wording != std::end(wordings), "every type of fault has a wording");
  const int percent = spec.percent.value_or(100);
  const std::string share = percent == 100 ? "all " : fmt::format("{}% of the ", percent);
  const std::string direction = spec.direction == "Incoming"   ? "incoming "
                                : spec.direction == "Outgoing" ? "outgoing "
                                                               : "";
  const std::string others = peers_phrase(spec, peers);
  const bool full_cut = spec.type.starts_with("Cut") && percent == 100 && direction.empty();
  std::string text = fmt::format(
      fmt::runtime(full_cut ? "cut {target} off from {peers}" : wording->text),
      fmt::arg("target", part_phrase(spec) + target), fmt::arg("peers", others),
      fmt::arg("share", share), fmt::arg("direction", direction), fmt::arg("message", spec.message),
      fmt::arg("process", spec.process), fmt::arg("delay", text_of(spec.delay)),
      fmt::arg("period", text_of(spec.period)), fmt::arg("offset", text_of(spec.offset)),
      fmt::arg("drift", spec.driftPercent), fmt::arg("memory", spec.memory.to_string()));
  if (spec.moment && spec.moment->beforeWrite > 0)
    text += fmt::format(" before write {}", spec.moment->beforeWrite);
  else if (spec.moment)
    text += " while it handles " + spec.moment->handling;
  return happens_once(spec.type) ? text : text + " for " + text_of(spec.duration);
}

std::string counted(size_t count, std::string_view noun) {
  if (count == TargetSelector::all) return fmt::format("all {}s", noun);
  return count == 1 ? fmt::format("a {}", noun) : fmt::format("{} {}s", count, noun);
}

std::string node_phrase(const std::string& node, size_t count) {
  if (node == "leader") return "the leader";
  if (node == "follower" || node == "worker") return counted(count, node);
  return node.empty() ? counted(count, "node") : node;
}

std::string nodes_phrase(const TargetSelector& select, size_t count) {
  std::string text = node_phrase(select.node, count);
  if (!select.node_labels.empty()) text += " with " + select.node_labels;
  if (!select.hosts.empty()) text += " hosting " + select.hosts;
  return text;
}

std::string target_phrase(const TargetSelector& select) {
  if (select.actors.empty() && !select.has_pods()) return nodes_phrase(select, select.count);
  const std::string named =
      "pod " + select.pod + (select.pods.empty() ? "" : " with " + select.pods);
  if (select.node_of_pods)
    return fmt::format("{} running {}{}{}", nodes_phrase(select, select.count),
                       select.pod.empty() ? select.pods : named,
                       select.pod_namespace.empty() ? "" : " in ", select.pod_namespace);
  std::string text;
  if (!select.actors.empty()) {
    text = select.count == 1 ? "the actor " : counted(select.count, "actor") + " ";
    text += fmt::format("{}", fmt::join(select.actors, " or "));
    if (!select.actor_kind.empty()) text += " of the kind " + select.actor_kind;
  } else {
    text = counted(select.count, select.own_pods ? "workload pod" : "pod") + " with " + select.pods;
    if (!select.pod.empty()) text = named;
    if (!select.pod_namespace.empty()) text += " in " + select.pod_namespace;
  }
  const bool anywhere = select.node.empty() && select.node_labels.empty() && select.hosts.empty();
  return anywhere ? text : text + " on " + nodes_phrase(select, 1);
}

}  // namespace

// fmt 9 prints 9.96 with one decimal as "10.".
std::string tenths_text(Duration duration) {
  return fmt::format("{}.{}s", duration / 1s, duration / 100ms % 10);
}

bool happens_once(std::string_view type) {
  return type.starts_with("Kill") || type == "CrashProcess" ||
         (is_graceful(type) && type != "DrainNode");
}

std::string describe_fault(const live::FaultSpec& spec) {
  if (spec.pod) return sentence(spec, "pod " + spec.pod->namespace_ + "/" + spec.pod->name, {});
  return sentence(spec, spec.actor.empty() ? spec.node : spec.actor, spec.peers);
}

std::string describe_template(const FaultTemplate& fault) {
  std::vector<std::string> peers;
  for (const auto& peer : fault.select.peers) peers.push_back(node_phrase(peer, 1));
  return sentence(fault.spec, target_phrase(fault.select), peers);
}

std::string describe_step(const GameStep& step) {
  if (step.faults.empty()) return "wait " + duration_text(step.wait);
  std::vector<std::string> parts;
  for (const auto& fault : step.faults)
    parts.push_back((fault.after > 0s ? "after " + duration_text(fault.after) + ", " : "") +
                    describe_template(fault));
  return fmt::format("{}", fmt::join(parts, " + "));
}

}  // namespace shoal::chaos
