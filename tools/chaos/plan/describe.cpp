// The wording of each type of fault, and of its targets.

#include "tools/chaos/plan/describe.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::chaos {
namespace {

struct Wording {
  std::string_view type;
  std::string_view text;  // fault_sentence() fills in the names in braces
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

// Returns the words that come before a pod if the fault hits only a part of it.
std::string part_phrase(const live::FaultSpec& spec) {
  if (!spec.volume.empty()) return "the volume " + spec.volume + " of ";
  return spec.container.empty() ? "" : "the container " + spec.container + " of ";
}

std::string in_namespace_phrase(const std::string& namespace_) {
  return namespace_.empty() ? "" : " in " + namespace_;
}

// Names the other end of a fault of a pod's network.
std::string remote_phrase(const live::FaultRemote& remote) {
  const std::string place = in_namespace_phrase(remote.namespace_);
  if (!remote.service.empty()) return "the Service " + remote.service + place;
  if (!remote.pod.empty()) return "pod " + remote.pod + place;
  return "the pods with " + remote.pods + place;
}

std::string peers_phrase(const live::FaultSpec& spec, const std::vector<std::string>& peers) {
  if (spec.type.ends_with("PodNetwork"))
    return spec.remote ? remote_phrase(*spec.remote) : "the network";
  return peers.empty() ? "the other nodes" : fmt::format("{}", fmt::join(peers, ", "));
}

std::string direction_phrase(const live::FaultSpec& spec) {
  if (spec.direction == "Incoming") return "incoming ";
  if (spec.direction == "Outgoing") return "outgoing ";
  return "";
}

std::string moment_phrase(const live::FaultSpec& spec) {
  if (!spec.moment) return "";
  if (spec.moment->beforeWrite > 0)
    return fmt::format(" before write {}", spec.moment->beforeWrite);
  return " while it handles " + spec.moment->handling;
}

std::string fault_sentence(const live::FaultSpec& spec, const std::string& target,
                           const std::vector<std::string>& peers) {
  const auto* wording = std::ranges::find(wordings, std::string_view(spec.type), &Wording::type);
  SHOAL_CHECK(wording != std::end(wordings), "every type of fault has a wording");

  const int percent = spec.percent.value_or(100);
  const std::string share = percent == 100 ? "all " : fmt::format("{}% of the ", percent);
  const std::string direction = direction_phrase(spec);
  const bool full_cut = spec.type.starts_with("Cut") && percent == 100 && direction.empty();
  const std::string_view pattern = full_cut ? "cut {target} off from {peers}" : wording->text;

  std::string text = fmt::format(
      fmt::runtime(pattern), fmt::arg("target", part_phrase(spec) + target),
      fmt::arg("peers", peers_phrase(spec, peers)), fmt::arg("share", share),
      fmt::arg("direction", direction), fmt::arg("message", spec.message),
      fmt::arg("process", spec.process), fmt::arg("delay", text_of(spec.delay)),
      fmt::arg("period", text_of(spec.period)), fmt::arg("offset", text_of(spec.offset)),
      fmt::arg("drift", spec.driftPercent), fmt::arg("memory", spec.memory.to_string()));
  text += moment_phrase(spec);
  if (!happens_once(spec.type)) text += " for " + text_of(spec.duration);
  return text;
}

// Returns "a node", "2 nodes" or "all nodes".
std::string counted(size_t count, std::string_view noun) {
  if (count == TargetSelector::all) return fmt::format("all {}s", noun);
  return count == 1 ? fmt::format("a {}", noun) : fmt::format("{} {}s", count, noun);
}

std::string role_phrase(const std::string& node, size_t count) {
  if (node == "leader") return "the leader";
  if (node == "follower" || node == "worker") return counted(count, node);
  return node.empty() ? counted(count, "node") : node;
}

std::string nodes_phrase(const TargetSelector& select, size_t count) {
  std::string text = role_phrase(select.node, count);
  if (!select.node_labels.empty()) text += " with " + select.node_labels;
  if (!select.hosts.empty()) text += " hosting " + select.hosts;
  return text;
}

std::string actors_phrase(const TargetSelector& select) {
  const std::string noun = select.count == 1 ? "the actor" : counted(select.count, "actor");
  std::string text = fmt::format("{} {}", noun, fmt::join(select.actors, " or "));
  if (!select.actor_kind.empty()) text += " of the kind " + select.actor_kind;
  return text;
}

// Omits the namespace.
std::string pods_phrase(const TargetSelector& select) {
  const std::string with_labels = select.pods.empty() ? "" : " with " + select.pods;
  if (!select.pod.empty()) return "pod " + select.pod + with_labels;
  if (select.node_of_pods) return select.pods;
  return counted(select.count, select.own_pods ? "workload pod" : "pod") + with_labels;
}

std::string target_phrase(const TargetSelector& select) {
  if (select.actors.empty() && !select.has_pods()) return nodes_phrase(select, select.count);

  const std::string selected = select.has_pods()
                                   ? pods_phrase(select) + in_namespace_phrase(select.pod_namespace)
                                   : actors_phrase(select);
  if (select.node_of_pods) return nodes_phrase(select, select.count) + " running " + selected;

  const bool anywhere = select.node.empty() && select.node_labels.empty() && select.hosts.empty();
  return anywhere ? selected : selected + " on " + nodes_phrase(select, 1);
}

}  // namespace

// This uses integers, because fmt 9 prints 9.96 with one decimal as "10.".
std::string tenths_text(Duration duration) {
  return fmt::format("{}.{}s", duration / 1s, duration / 100ms % 10);
}

bool happens_once(std::string_view type) {
  return type.starts_with("Kill") || type == "CrashProcess" ||
         (is_graceful(type) && type != "DrainNode");
}

std::string describe_fault(const live::FaultSpec& spec) {
  if (spec.pod)
    return fault_sentence(spec, "pod " + spec.pod->namespace_ + "/" + spec.pod->name, {});
  return fault_sentence(spec, spec.actor.empty() ? spec.node : spec.actor, spec.peers);
}

std::string describe_template(const FaultTemplate& fault) {
  std::vector<std::string> peers;
  for (const auto& peer : fault.select.peers) peers.push_back(role_phrase(peer, 1));
  return fault_sentence(fault.spec, target_phrase(fault.select), peers);
}

std::string describe_step(const GameStep& step) {
  if (step.faults.empty()) return "wait " + duration_text(step.wait);

  std::vector<std::string> parts;
  for (const auto& fault : step.faults) {
    const std::string delay = fault.after > 0s ? "after " + duration_text(fault.after) + ", " : "";
    parts.push_back(delay + describe_template(fault));
  }
  return fmt::format("{}", fmt::join(parts, " + "));
}

}  // namespace shoal::chaos
