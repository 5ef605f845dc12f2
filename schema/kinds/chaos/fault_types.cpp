#include "schema/kinds/chaos/fault_types.hpp"

#include <algorithm>

#include "schema/kinds/common/cells.hpp"

namespace shoal::live {
namespace {

constexpr unsigned of_messages = fault_actor | fault_message;

constexpr FaultType fault_type_table[] = {
    {"KillActor", FaultFamily::actor, fault_actor, fault_moment},
    {"SuspendActor", FaultFamily::actor, fault_actor, fault_moment},
    {"SlowActor", FaultFamily::actor, fault_actor | fault_delay, fault_moment},
    {"SpinActor", FaultFamily::actor, fault_actor, fault_moment},
    {"CrashProcess", FaultFamily::actor, fault_actor, fault_moment},
    {"DropMessages", FaultFamily::actor, of_messages, fault_moment | fault_percent},
    {"DelayMessages", FaultFamily::actor, of_messages | fault_delay, fault_moment | fault_percent},
    {"DuplicateMessages", FaultFamily::actor, of_messages, fault_moment | fault_percent},
    {"KillProcess", FaultFamily::process, 0, fault_process},
    {"StopProcess", FaultFamily::process, 0, fault_process},
    {"PauseNode", FaultFamily::process},
    {"CutLink", FaultFamily::link, 0, fault_peers | fault_direction | fault_percent},
    {"FlapLink", FaultFamily::link, 0, fault_peers | fault_direction | fault_period},
    {"DelayLink", FaultFamily::link, fault_delay, fault_peers},
    {"SlowDisk", FaultFamily::disk, fault_delay},
    {"HangDisk", FaultFamily::disk},
    {"FillDisk", FaultFamily::disk},
    {"FailDisk", FaultFamily::disk},
    {"JumpClock", FaultFamily::clock, fault_offset, fault_clock},
    {"DriftClock", FaultFamily::clock, fault_drift_percent, fault_clock},
    {"KillPod", FaultFamily::pod, fault_pod, fault_container},
    {"FreezePod", FaultFamily::pod, fault_pod, fault_container},
    {"CutPodNetwork", FaultFamily::pod, fault_pod, fault_remote | fault_direction | fault_percent},
    {"StressCPU", FaultFamily::pod, fault_pod, fault_workers | fault_container},
    {"StressMemory", FaultFamily::pod, fault_pod | fault_memory, fault_container},
    {"FailDNS", FaultFamily::pod, fault_pod},
    {"DelayPodNetwork", FaultFamily::pod, fault_pod | fault_delay, fault_remote},
    {"SlowVolume", FaultFamily::pod, fault_pod | fault_volume | fault_delay},
    {"FillVolume", FaultFamily::pod, fault_pod | fault_volume},
    {"FailVolume", FaultFamily::pod, fault_pod | fault_volume},
};

}  // namespace

std::span<const FaultType> fault_types() {
  return fault_type_table;
}

const FaultType* find_fault_type(std::string_view name) {
  const auto found = std::ranges::find(fault_type_table, name, &FaultType::name);
  return found == std::end(fault_type_table) ? nullptr : found;
}

std::string fault_target(const FaultSpec& spec) {
  const FaultType* type = find_fault_type(spec.type);
  if (!type) return "";
  switch (type->family) {
    case FaultFamily::actor:
      return spec.message.empty() ? spec.actor : spec.actor + " " + spec.message;
    case FaultFamily::process:
      return spec.process.empty() ? "all processes" : spec.process;
    case FaultFamily::link:
      return spec.peers.empty() ? "all peers" : joined(spec.peers);
    case FaultFamily::disk:
      return "disk";
    case FaultFamily::clock:
      return "clock";
    case FaultFamily::pod:
      return spec.pod ? spec.pod->namespace_ + "/" + spec.pod->name : "";
  }
  return "";
}

}  // namespace shoal::live
