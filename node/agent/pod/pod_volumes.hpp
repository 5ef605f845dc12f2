#pragma once
// PodVolumes is the part of a pod's actor that writes its volumes: before the sandbox is created,
// again when their sources have changed, and once after a restart of the actor.

#include "node/agent/lifecycle/pod_tokens.hpp"
#include "node/agent/pod/pod_certificates.hpp"
#include "node/agent/pod/pod_drivers.hpp"

namespace shoal::agent {

class PodVolumes {
 public:
  PodVolumes(LocalPod& pod, const PodDrivers& drivers, PodCertificates& certificates);

  void write(const core::Pod& pod, const objects::View& view);
  void on(const VolumesWritten& m);
  void mark_stale() { stale_ = true; }
  // Call this when drivers have provided paths that the plans lack. No container starts without
  // them.
  void forget_plans() {
    plans_.clear();
    stale_ = true;
  }

  bool ready() const { return state_ == State::ready; }
  bool awaits_mount() const { return awaits_mount_; }
  bool writing() const { return state_ == State::writing; }
  const std::vector<VolumePlan>& plans() const { return plans_; }  // without the content of files

 private:
  bool is_due();
  Result<std::vector<VolumePlan>> plan(const core::Pod& pod, const objects::View& view);
  void send(std::vector<VolumePlan> plans);
  Result<std::string> token(const core::Pod& pod, const objects::View& view,
                            const core::ServiceAccountTokenProjection& wanted);

  LocalPod& pod_;
  const PodDrivers& drivers_;
  PodCertificates& certificates_;
  PodTokens tokens_;
  node::TokenFetcher fetcher_;
  bool awaits_token_ = false;  // a token has been requested from a replica
  bool awaits_mount_ = false;  // the last write() found a replicated volume being attached
  std::vector<VolumePlan> plans_;
  enum class State : uint8_t { missing, writing, ready } state_ = State::missing;
  bool stale_ = false;
  std::string pod_version_;  // as last seen; the pod itself is the source of the downward API
  Duration backoff_{};
  std::optional<MonoTime> retry_at_;  // set while a volume cannot be updated
  std::shared_ptr<void> wanted_;      // resetting it cancels a running fsGroup change
};

}  // namespace shoal::agent
