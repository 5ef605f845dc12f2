#pragma once
// The types of faults, and the fields that each of them takes. Pure.

#include <span>
#include <string>
#include <string_view>

#include "schema/base/status.hpp"
#include "schema/kinds/chaos/fault.hpp"

namespace shoal::live {

// One implementation of chaos::Family (actors/chaos/faults/family.hpp) injects all types of a
// family. `actor` includes the faults of messages.
enum class FaultFamily { actor, process, link, disk, clock, pod };

// The fields of FaultSpec that only some types have.
enum FaultField : unsigned {
  fault_actor = 1 << 0,
  fault_message = 1 << 1,
  fault_moment = 1 << 2,
  fault_delay = 1 << 3,
  fault_percent = 1 << 4,
  fault_process = 1 << 5,
  fault_peers = 1 << 6,
  fault_direction = 1 << 7,
  fault_period = 1 << 8,
  fault_clock = 1 << 9,
  fault_offset = 1 << 10,
  fault_drift_percent = 1 << 11,
  fault_pod = 1 << 12,
  fault_workers = 1 << 13,
  fault_memory = 1 << 14,
  fault_container = 1 << 15,
  fault_volume = 1 << 16,
  fault_remote = 1 << 17,
};

inline constexpr size_t fault_addresses_max = 256;  // of spec.remote

struct FaultType {
  std::string_view name;  // spec.type
  FaultFamily family;
  unsigned required = 0;  // of FaultField
  unsigned optional = 0;
};

std::span<const FaultType> fault_types();
// Returns null if there is no such type.
const FaultType* find_fault_type(std::string_view name);

// Names the part of the node that a fault affects: "n1/raft", "n2,n3", "default/web-0", "disk".
std::string fault_target(const FaultSpec& spec);

// Sets the defaults that do not depend on the cluster, and validates the fault as the API does.
// The error has the code `invalid`, and a cause for each wrong field.
Status default_and_validate(Fault& fault);

inline constexpr std::string_view fault_armed = "Armed";
inline constexpr std::string_view fault_active = "Active";
inline constexpr std::string_view fault_ended = "Ended";
inline constexpr std::string_view fault_failed = "Failed";

inline bool is_over(const FaultStatus& status) {
  return status.phase == fault_ended || status.phase == fault_failed;
}

}  // namespace shoal::live
