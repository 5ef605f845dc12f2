#pragma once
// Computes the status of a Controller. Several nodes write it: each one maintains the entries of
// its own sessions, removes those of nodes that are not fit, and keeps the rest. The conditions
// follow from these entries, so the nodes agree on them. Pure.

#include <optional>

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/external/controller.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::sessions {

inline constexpr size_t listed_standbys_max = 32;
inline constexpr size_t listed_ends_max = 8;

// The results of the reconciles of one active replica.
struct Progress {
  int64_t reconciles = 0, writes = 0, errors = 0, failing_count = 0;
  std::vector<external::ControllerFailure> failing;
  std::vector<external::ControllerFight> fights;
};

struct ActiveReplica {
  external::ControllerReplica replica;
  int64_t epoch = 0;
  std::string problem_reason, problem_message;  // why it cannot work; empty if it can
  std::string mismatch;                         // see describe_mismatch()
};

// The sessions of one Controller on one node.
struct LocalSessions {
  NodeName node;
  std::optional<ActiveReplica> active;
  std::optional<Progress> progress;  // of `active`, or of a replica that has just ended
  std::vector<external::ControllerReplica> standbys;
  std::vector<external::ControllerSessionEnd> ended;  // oldest first
};

external::ControllerStatus next_status(const external::Controller& controller,
                                       const LocalSessions& local, const store::Snapshot& state,
                                       std::string_view shard, WallTime now);

// Whether the status lists a replica that is connected to the node.
bool lists_node(const external::ControllerStatus& status, const NodeName& node);

// Whether a session that has ended for this reason indicates a defect of the program.
bool is_programs_defect(std::string_view reason);

// Returns how the kinds of a program differ from the spec; empty if they are the same.
std::string describe_mismatch(const external::ControllerSpec& spec,
                              const external::Description& program);

}  // namespace shoal::sessions
