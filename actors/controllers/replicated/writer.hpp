#pragma once
// The controller's transitions of the state machine in attachment.hpp, and the pods that may fail
// over because of it. Pure.

#include "actors/controllers/replicated/attachment.hpp"
#include "storage/objects/view.hpp"

namespace shoal::core {
struct Pod;
struct PodSpec;
}  // namespace shoal::core

namespace shoal::replicated {

// Only nodes with this label and the value "true" become writers. The controller sets it on the
// replicas that have Ceph's programs. An administrator who sets it on a worker trusts that worker.
inline constexpr const char* writer_label = "node-restriction.kubernetes.io/replicated-volumes";

// While a PersistentVolume has this annotation, it is attached although no pod uses it.
inline constexpr const char* backup_due_annotation = "shoal.dev/backup-due";

// On a claim: "true" lets a pod use the volume together with the pod that it replaces.
inline constexpr const char* shared_annotation = "shoal.dev/shared";

// Returns the first replicated claim that such a pod writes, and that is not shared; or "".
std::string exclusive_claim(const objects::View& view, const std::string& namespace_,
                            const core::PodSpec& spec);
// Whether `pod` must not start on this claim before `holder` has ended, because it replaces that
// pod: both belong to one workload, and the holder is terminating or has another template.
bool must_wait_for(const core::Pod& pod, const core::Pod& holder,
                   const core::PersistentVolumeClaim& claim);

// Who wants a volume.
struct Demand {
  struct Pod {
    std::string uid, node;
    bool can_start = true;  // it is not terminating, and its node is alive and has the label
    std::vector<std::string> waits_for = {};  // the uids of pods; see must_wait_for()
  };
  std::vector<Pod> pods;  // scheduled and unfinished; the oldest first
  bool one_pod = false;   // ReadWriteOncePod
  // A job needs no pod. Pods on other nodes interrupt a backup, and wait for a restore.
  enum class Job : uint8_t { none, backup, restore } job = Job::none;
  std::string job_node;  // empty: no node can run it

  bool writer_is_alive = true;  // its Node exists, and is neither lost nor stalled
  bool release_is_overdue = false;
};

// Returns the same writer if nothing must change.
VolumeWriter next_writer(VolumeWriter writer, const Demand& demand);

// Whether controllers may treat the pod as lease-bound although its node does not kill it: it has a
// replicated volume, can write to no other lasting volume, and has not opted out.
bool is_fenced_by_storage(const objects::View& view, const core::Pod& pod);

}  // namespace shoal::replicated
