#include "node/agent/pod/pod_volumes.hpp"

#include "actors/runtime/services/skewed_clock.hpp"
#include "node/agent/certificates/trust_bundles.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/volumes/claims/claimed_volume.hpp"
#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "schema/base/backoff.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::agent {
namespace {

constexpr Duration outdated_volume_retry = 30s;
constexpr int64_t default_token_seconds = 3600;

// Creates nothing and stays outside of the pod's folder, so it may overlap with the pod's cleanup.
Status change_groups(const std::vector<VolumePlan>& plans, const std::weak_ptr<void>& wanted) {
  for (const auto& plan : plans) {
    const Status status = prepare_persistent_folder(plan, [&] { return wanted.expired(); });
    if (!status.ok()) return {status.code(), "volume \"" + plan.name + "\": " + status.message()};
  }
  return {};
}

}  // namespace

PodVolumes::PodVolumes(LocalPod& pod, const PodDrivers& drivers, PodCertificates& certificates)
    : pod_(pod),
      drivers_(drivers),
      certificates_(certificates),
      fetcher_(pod.setup().tokens, [self = pod.self] { self.send(ReconcilePod{true}); }) {}

void PodVolumes::write(const core::Pod& pod, const objects::View& view) {
  awaits_mount_ = false;
  if (!pod_.setup().files || pod.spec.volumes.empty()) {
    if (state_ == State::ready) return;
    // Without an executor, no files are written. Mounts still need the name of their volume.
    for (const auto& volume : pod.spec.volumes) plans_.emplace_back().name = volume.name;
    state_ = State::ready;
    return;
  }
  bool ended = !pod.metadata.deletionTimestamp.is_zero() || is_terminal(pod.status.phase);
  if (ended || pod_.tracked.eviction) return wanted_.reset();
  if (state_ == State::writing) return;
  if (certificates_.renew(pod, view)) stale_ = true;
  if (pod.metadata.resourceVersion != pod_version_) stale_ = true;
  pod_version_ = pod.metadata.resourceVersion;
  if (!is_due()) return;
  awaits_token_ = false;
  auto plans = plan(pod, view);
  if (awaits_token_) return;  // the files stay as they are
  if (!plans.ok()) {
    pod_.volumes_error = plans.status().message();
    awaits_mount_ = is_mount_pending(plans.status());
    return;
  }
  state_ = State::writing;
  stale_ = false;
  plans_ = *plans;
  retry_at_.reset();
  for (auto& plan : plans_) {
    plan.files.clear();
    if (plan.outdated.empty()) continue;
    pod_.events.record_problem("FailedMount", plan.outdated);
    retry_at_ = pod_.context.now() + outdated_volume_retry;
  }
  send(std::move(*plans));
}

bool PodVolumes::is_due() {
  auto left = tokens_.until_renewal(true_clock_of(pod_.context.clock()).wall());
  if (retry_at_) left = *retry_at_ - pod_.context.now();
  if (left) {
    if (*left > Duration::zero()) pod_.requeue_in(*left);
    if (*left <= Duration::zero()) stale_ = true;
  }
  return stale_ || (state_ != State::ready && !retry_at_);
}

Result<std::vector<VolumePlan>> PodVolumes::plan(const core::Pod& pod, const objects::View& view) {
  Sources given = pod_.sources(view);
  given.plan_claim = [&](const core::Pod&, const core::Volume& volume, VolumePlan& planned) {
    return drivers_.plan_claim(pod, volume, view, planned);
  };
  given.token = [&](const core::ServiceAccountTokenProjection& wanted) {
    return token(pod, view, wanted);
  };
  given.volumes_exist = pod_.runtime_status && pod_.runtime_status->ready;
  given.runs_images = pod_.node.runs_images;
  given.credentials = [&](const auto& wanted) { return certificates_.credentials(pod, wanted); };
  given.trust_bundle = [&](const auto& wanted) { return trust_bundle_text(view, wanted); };
  const objects::ReadCheck reads;  // an optional source that cannot be read is not missing
  auto plans = plan_volumes(pod, given);
  if (!reads.ok()) plans = reads.status();
  return plans;
}

void PodVolumes::send(std::vector<VolumePlan> plans) {
  const auto done = [self = pod_.self, began = pod_.context.now()](const Status& status) {
    self.send(VolumesWritten{began, status});
  };
  wanted_ = std::make_shared<bool>();
  auto write = [plans = std::move(plans), done, wanted = std::weak_ptr(wanted_), name = pod_.name,
                executor = pod_.setup().changing_groups, mounts = pod_.node.runs_images,
                folder = pod_.folder()]() mutable {
    const auto changes = split_off_group_changes(plans);
    Status status = mounts ? mount_memory_volumes(plans, folder) : Status();
    if (status.ok()) status = write_volumes(plans, folder);
    if (status.ok() && mounts) status = mount_aliases(plans, folder);
    if (!status.ok() || changes.empty()) return done(status);
    executor->post(name.namespace_, name.uid,
                   [changes, wanted, done] { done(change_groups(changes, wanted)); });
  };
  pod_.setup().files->post(pod_.name.namespace_, pod_.name.uid, std::move(write));
}

void PodVolumes::on(const VolumesWritten& m) {
  const Status& status = m.status;
  if (pod_.setup().metrics)
    pod_.setup().metrics->volumes_written(pod_.context.now() - m.began, status.ok());
  state_ = status.ok() ? State::ready : State::missing;
  if (status.ok()) backoff_ = {};
  if (status.ok() || !wanted_) return pod_.reconcile();
  pod_.volumes_error = status.message();
  pod_.events.record_problem("FailedMount", pod_.volumes_error);
  backoff_ = next_backoff(1s, outdated_volume_retry, backoff_);
  retry_at_ = pod_.context.now() + backoff_;
  pod_.requeue_in(backoff_);
}

Result<std::string> PodVolumes::token(const core::Pod& pod, const objects::View& view,
                                      const core::ServiceAccountTokenProjection& wanted) {
  const WallTime now = true_clock_of(pod_.context.clock()).wall();
  const int64_t seconds = wanted.expirationSeconds.value_or(default_token_seconds);
  tokens_.see_signing_key(pod_.setup().tokens.signing_key_id(view));
  return tokens_.get(wanted.audience, seconds, now, [&]() -> Result<VolumeToken> {
    auto issued = fetcher_.get(view, pod, wanted.audience, seconds, now, pod_.context.now(),
                               pod_.context.random().seed());
    awaits_token_ |= issued.status().code() == Code::timeout;
    SHOAL_TRY(issued);
    return VolumeToken{std::move(issued->token), issued->expires};
  });
}

}  // namespace shoal::agent
