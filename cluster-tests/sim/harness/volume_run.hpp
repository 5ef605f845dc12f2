#pragma once
// Runs the attachment of a replicated volume under the random faults of a seed. The controllers and
// the decisions of the nodes are real. Ceph is a model: a client writes from its mount until it is
// ended, also while shoald is down, and each write arrives seconds later unless the client has been
// blocked by then.

#include "actors/controllers/replicated/attachment.hpp"
#include "cluster-tests/sim/harness/faults.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"

namespace shoal::sim {

class VolumeRun {
 public:
  // Starts three nodes and a StatefulSet with one volume. Without `blocks`, fences have no effect.
  VolumeRun(uint64_t seed, bool blocks);

  SimCluster& cluster() { return sim_; }
  // Meanwhile, mounts fail, clients die, and the pod is deleted by force, all at random.
  void run_with_faults(const std::vector<Fault>& plan);
  // Returns the node that has the pod and the volume, or null after a timeout.
  SimNode* await_writer(Duration limit);

  int mounts = 0;
  int late_writes = 0;  // that Ceph has accepted after another client had mounted the volume

 private:
  SimNode* writer();
  bool mishap(uint64_t one_in);
  void send(SimNode& from, http::Request request);
  void report(SimNode& from, replicated::ReplicatedVolume volume,
              replicated::ReplicatedVolumeStatus status);
  void step_images(SimNode& node, const replicated::ReplicatedVolume& volume);
  void step_mounts(SimNode& node, const replicated::ReplicatedVolume* volume,
                   std::optional<replicated::Attachment>& attached);
  void step_client(replicated::Attachment& attached);
  void tick();

  SimCluster sim_;
  Administrator administrator_{sim_};
  FaultInjector faults_{sim_, administrator_};
  const bool blocks_;
  bool is_unsteady_ = false;
  std::map<size_t, std::optional<replicated::Attachment>> attached_;  // by node
  std::set<std::string> blocked_;
  std::string last_mounted_;
  int clients_ = 0;
};

}  // namespace shoal::sim
