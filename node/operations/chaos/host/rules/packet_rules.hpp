#pragma once
// The nftables scripts of the faults that drop packets. Each fault has a table of its own, whose
// rules apply only while its set "active" has elements. These time out, so the kernel ends the
// fault without help. The counter "dropped" is its evidence. Pure.

#include <span>
#include <string>

#include "actors/cluster/rules/member.hpp"
#include "schema/kinds/chaos/fault.hpp"

namespace shoal::chaos {

inline constexpr const char* dropped_counter = "dropped";

std::string fault_table_name(uint64_t fault);
// The script also succeeds if the table does not exist.
std::string removal_script(uint64_t fault);

// Returns why the packets of these links cannot be told from other packets, or an empty string if
// they can. `local` contains the addresses of this machine.
std::string why_packets_are_ambiguous(const live::FaultSpec& spec, const cluster::Members& members,
                                      std::span<const uint32_t> local);

// For CutLink and FlapLink, if the packets are not ambiguous. Affects the links of shoald and the
// traffic of pods between the nodes, but not the API port. `left` is the time until the end.
std::string link_script(uint64_t fault, const live::FaultSpec& spec,
                        const cluster::Members& members, Duration left);

// For CutPodNetwork and FailDNS, in the network namespace of the pod.
std::string pod_script(uint64_t fault, const live::FaultSpec& spec, Duration left);

// The handle of the qdisc of DelayPodNetwork. Its class 1 delays packets.
inline constexpr const char* delay_handle = "5a:";

// For DelayPodNetwork, and for CutPodNetwork with a remote, in the network namespace of the node.
// `device` leads to the pod.
std::string pod_link_script(uint64_t fault, const live::FaultSpec& spec, std::string_view device,
                            Duration left);
// The commands for tc. Only the packets that pod_link_script() classifies are delayed.
std::string delay_script(std::string_view device, Duration delay);

}  // namespace shoal::chaos
