#pragma once
// The rules of a node's ledger of faults: which faults it accepts, what each of them needs next,
// and when an ended one is forgotten. Pure.

#include <functional>
#include <map>
#include <vector>

#include "actors/chaos/faults/record.hpp"

namespace shoal::chaos {

inline constexpr size_t unfinished_faults_max = 64;
inline constexpr size_t ended_faults_max = 256;
inline constexpr Duration ended_fault_kept = std::chrono::minutes(10);
inline constexpr size_t fault_bytes_max = 8 << 10;  // of a new fault as JSON

using Ledger = std::map<std::string, LedgerEntry>;  // by name

// Describes the possible targets of a fault, as this node knows them.
struct Targets {
  std::vector<std::string> peers;  // all other members
  struct Pod {
    std::string uid, node;
  };
  std::function<std::optional<Pod>(const live::FaultPod&)> find_pod;
};

// Checks that the peers and the pod of a valid spec exist, and sets the defaults that depend on
// them: the node of a pod, its uid, and the peers of a link.
Status resolve_targets(live::FaultSpec& spec, const Targets& targets);

// Returns already_exists if the name is taken, conflict if an unfinished fault has the same target,
// and too_many_requests if the ledger is full.
Status check_room(const Ledger& ledger, const live::Fault& fault);

// Returns the names of the ended faults that are too old or too many.
std::vector<std::string> expired_faults(const Ledger& ledger, MonoTime now);

// Returns the newest fault that can have killed this container at `ended`, or an empty text.
std::string killing_fault(const Ledger& ledger, const std::string& pod_uid,
                          const std::string& container, WallTime ended);

// The call of its family that a fault needs now.
enum class Step { none, begin, adopt, observe, end };
Step next_step(const LedgerEntry& record, MonoTime now);

}  // namespace shoal::chaos
