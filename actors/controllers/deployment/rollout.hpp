#pragma once
// Rollout holds copies of a Deployment and its ReplicaSets while a plan is made. The steps below
// modify the copies; the plan consists of the differences at the end. Plain values, pure.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr std::string_view revision_annotation = "deployment.kubernetes.io/revision";
inline constexpr std::string_view history_annotation = "deployment.kubernetes.io/revision-history";
inline constexpr std::string_view desired_annotation = "deployment.kubernetes.io/desired-replicas";
inline constexpr std::string_view max_annotation = "deployment.kubernetes.io/max-replicas";

struct RolloutSet {
  objects::Typed<apps::ReplicaSet> read;  // as stored; null if it is to be created
  apps::ReplicaSet next;
  std::vector<objects::Report> reports;
  bool removed = false;
  // Its available pods that are also stable (stable_pods.hpp); counted during a rolling update.
  int32_t stable = 0;
  int32_t restarting = 0;  // pods that have restarted and are not stable since
  int32_t healthy = 0;     // available pods without the restarting ones

  int32_t replicas() const { return next.spec.replicas.value_or(1); }
  int32_t available() const { return next.status.availableReplicas; }
};

struct Rollout {
  const apps::Deployment* deployment = nullptr;
  std::vector<RolloutSet> sets;   // oldest first
  std::optional<size_t> current;  // the one with the Deployment's template
  // The new value of the Deployment's revision annotation.
  std::optional<std::string> revision;
  // Reason and message of the condition Progressing; empty if a step does not change them.
  std::string progress_reason, progress_message;
  // The pods write a volume that admits no new pod while an old one runs.
  bool must_recreate = false;

  int32_t wanted() const { return deployment->spec.replicas.value_or(1); }
  bool rolling() const { return deployment->spec.strategy.type != "Recreate" && !must_recreate; }
  int32_t surge_max() const;        // pods above wanted(), rounded up
  int32_t unavailable_max() const;  // pods below wanted(), rounded down
  RolloutSet* current_set() { return current ? &sets[*current] : nullptr; }
  const RolloutSet* current_set() const { return current ? &sets[*current] : nullptr; }
  std::vector<RolloutSet*> old_sets();
  std::vector<RolloutSet*> active_sets();  // with replicas wanted
  int32_t replicas() const;                // wanted by all sets
};

// Changes the number of replicas of a ReplicaSet and updates the annotations that record the
// Deployment's size. Returns false if nothing changed.
bool scale(Rollout& rollout, RolloutSet& set, int32_t replicas);

// revision.cpp: finds the ReplicaSet with the current template. sync_revision() creates it if it is
// missing and `create` is set, and gives it the highest revision.
void find_current(Rollout& rollout);
void sync_revision(Rollout& rollout, bool create);
// Removes the oldest ReplicaSets without pods beyond revisionHistoryLimit.
void clean_up(Rollout& rollout);
int64_t revision_of(const apps::ReplicaSet& set);
std::string set_name(const apps::Deployment& deployment);

// steps.cpp: each function makes only the next step; the reconcile after its commit makes the
// following one. current_size() returns the allowed size of the current ReplicaSet.
int32_t current_size(const Rollout& rollout, int32_t now_has);
void roll(Rollout& rollout);
void recreate(Rollout& rollout, bool old_pods_run);
// Distributes a change of the Deployment's size over its ReplicaSets. Used when the size changed
// during a rollout, and while the Deployment is paused.
void scale_proportionally(Rollout& rollout);
bool size_has_changed(const Rollout& rollout);
bool is_complete(const apps::Deployment& deployment, const apps::DeploymentStatus& status);

// status.cpp. `rolled`: this reconcile handled a rollout, not only a change of size.
apps::DeploymentStatus status_of(const Rollout& rollout, bool rolled, const Inputs& inputs);
// How long to wait before the progress deadline has to be checked.
std::optional<Duration> deadline_interval(const apps::Deployment& deployment,
                                          const apps::DeploymentStatus& status,
                                          const Inputs& inputs);

// The hash that identifies a pod template. It is the value of the label pod-template-hash and the
// suffix of the ReplicaSet's name. Different versions of this program may compute different hashes
// for the same template. To find the ReplicaSet of a template, therefore compare templates, not
// hashes.

inline constexpr std::string_view template_hash_label = "pod-template-hash";

// Returns ten characters: letters without vowels, and digits. `collisions`: how often the resulting
// name was already taken.
std::string template_hash(const core::PodTemplateSpec& pods, int32_t collisions);

// Whether two templates are equal, ignoring the label pod-template-hash.
bool same_template(const core::PodTemplateSpec& a, const core::PodTemplateSpec& b);

}  // namespace shoal::controllers
