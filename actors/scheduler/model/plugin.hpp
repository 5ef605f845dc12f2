#pragma once
// The interfaces of filters and scores. A *local* filter or score depends only on one node and the
// class of the pod, so its result is kept until that node changes. A *relation* depends on all pods
// of the cluster: it is prepared once for a class and then updated with each pod that is placed.
// All are pure.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/scheduler/model/cluster.hpp"
#include "actors/scheduler/model/pod_class.hpp"

namespace shoal::scheduler {

// Why a node does not fit, in the words of Kubernetes.
struct Refusal {
  std::vector<std::string> reasons;  // the message counts the nodes with each reason
  bool resolvable = true;            // whether removing pods from the node could help
  std::string detail;                // for `shoal why`; not part of the message
};
using Verdict = std::optional<Refusal>;  // nothing: the node fits

// A check that does not depend on the node. Returns why the pod cannot run anywhere, or nothing.
struct Precondition {
  std::string_view name;
  std::optional<std::string> (*check)(const Cluster& cluster, const PodClass& pod);
};

struct LocalFilter {
  std::string_view name;
  Verdict (*check)(const PodClass& pod, const NodeState& node);
};

inline constexpr int64_t score_max = 100;

// How the raw scores of the remaining nodes are converted to the range 0..score_max.
enum class Scale : uint8_t {
  none,           // raw scores are already in this range
  up_to_max,      // proportional to the highest; if all are 0, they stay 0
  down_from_max,  // like up_to_max, but the lowest raw score is best
  between,        // the lowest becomes 0 and the highest score_max; if all are equal, 0
  spread,         // the lowest is best, in proportion to the sum of the lowest and the highest
};

struct LocalScore {
  std::string_view name;
  int64_t weight;
  Scale scale;
  std::function<int64_t(const PodClass& pod, const NodeState& node)> score;
};
inline constexpr size_t local_scores_max = 4;

class Relation {
 public:
  virtual ~Relation() = default;
  // `node` may be a copy of a node of the cluster with other pods; count() was called for those.
  virtual Verdict check(const NodeState&) const { return {}; }
  // Like check(), for relations that are faster if they need not give reasons.
  virtual bool fits(const NodeState& node) const { return !check(node); }
  // Only called for nodes that fit.
  virtual int64_t score(const NodeState&) const { return 0; }
  // Records that pods of a class were added to the node at this position, or removed from it.
  virtual void count(const PodClass&, size_t /*node*/, PodCount) {}
};

struct RelationRow {
  std::string_view name;
  int64_t weight;
  Scale scale;
  // Returns null if the relation never affects pods of this class, wherever other pods are placed.
  std::unique_ptr<Relation> (*prepare)(const Cluster& cluster, const PodClass& pod);
  bool filters = true;  // false: only its score is used
};

inline constexpr std::string_view scheduler_name = "default-scheduler";

// The plugins for the pods with one spec.schedulerName. Filters run in the order of the lists.
// Scores with the weight 0 are not computed.
struct Profile {
  std::string name;
  std::vector<Precondition> preconditions;
  std::vector<LocalFilter> filters;
  std::vector<LocalScore> scores;  // at most local_scores_max
  std::vector<RelationRow> relations;
  bool preempts = true;
  size_t nodes_to_score_percent = 0;  // 0: depends on the size of the cluster
};

// All plugins, with the names and weights that they have in kube-scheduler.
const Profile& default_profile();

struct Profiles {
  std::vector<Profile> all{default_profile()};
  // Returns null if pods with this spec.schedulerName belong to another scheduler.
  const Profile* find(std::string_view name) const;
};

}  // namespace shoal::scheduler
