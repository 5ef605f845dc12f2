#pragma once
// NodeLiveness makes Node objects agree with the member records, whatever state they are in. The
// *host* of a Node is the member with its name, or the one that simulates it.
//
//   host      Node
//   healthy   no taint `stalled`; no taint `unreachable` once its agent has reported Ready
//   stalled   the condition Stalled and the taint `stalled`, which keeps new pods away
//   lost      all conditions Unknown, the taint `unreachable`, and a higher node epoch
//
// The Node of a host that is not lost has the condition ClockProblem unless its clock agrees with
// the others. With a wrong clock, it also has the taint `wrong-clock`.
//
// A host is lost if it is declared dead or is no longer a member. A Node that a client has created
// and that never belonged to a member is left alone. Pure; it only caches what it has decoded.
//
// If a Node has a spec.podCIDR, it is the range of the member with that name. The Node of a former
// member loses it, because the next member may get that range. A Node also loses the annotation of
// a planned restart that has expired, and so does the ConfigMap of a member without a Node
// (stand_in_name()).

#include <array>
#include <map>
#include <set>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/random.hpp"
#include "storage/log/transaction.hpp"
#include "storage/objects/view.hpp"

namespace shoal::cluster {

inline constexpr std::string_view stalled_condition = "Stalled";
inline constexpr std::string_view stalled_taint = "shoal.dev/stalled";
inline constexpr std::string_view clock_condition = "ClockProblem";
inline constexpr std::string_view wrong_clock_taint = "shoal.dev/wrong-clock";

// Explains a verdict other than `agrees`, and names the next step.
const char* clock_problem(ClockVerdict verdict);

// Limits of one transaction. The remaining Nodes are left for the next one.
inline constexpr size_t liveness_nodes_max = 500;
inline constexpr size_t liveness_bytes_max = 1u << 20;

enum class HostState : uint8_t { healthy, stalled, lost };
HostState state_of(const Member& member);

struct OutdatedNodes {
  HostState host = HostState::healthy;
  std::vector<NodeName> nodes;  // the host's own Node comes first
  std::string pod_cidr = {};    // the host's range; empty if it has none
  bool restart_expired = false;
  ClockVerdict clock = ClockVerdict::agrees;
};

class NodeLiveness {
 public:
  // Returns the Nodes that disagree with `members`, by host. `leader` never counts as removed.
  std::map<NodeName, OutdatedNodes> outdated(const objects::View& view, const Members& members,
                                             const NodeName& leader,
                                             const std::set<NodeName>& expired_restarts = {});
  // Returns the values of planned_restart_annotation.
  std::map<NodeName, std::string> announced_restarts(const objects::View& view);

 private:
  struct Summary {
    Revision revision;
    NodeName hosted_by;
    std::array<bool, 3> agrees{true, true, true};  // with each HostState
    std::string pod_cidr;
    std::string planned_restart;
    std::optional<ClockVerdict> clock;  // nothing: the condition and the taint fit no verdict
  };
  void refresh(const objects::View& view);

  std::map<NodeName, Summary, std::less<>> nodes_;
  std::optional<Revision> last_change_;
};

// Returns the writes that correct these Nodes, and an Event if the host stalls or recovers.
log::Transaction correct_nodes(const objects::View& view, const NodeName& host,
                               const OutdatedNodes& outdated, WallTime now, Random& random);

}  // namespace shoal::cluster
