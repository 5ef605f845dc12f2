#include <algorithm>

#include "actors/controllers/framework/seconds.hpp"
#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/removed_pod.hpp"
#include "node/agent/lifecycle/resize.hpp"
#include "node/agent/lifecycle/status.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/lease_bound.hpp"

namespace shoal::agent {
namespace {

// Temporary problems (volumes, configuration) are checked again at least this often. Changes of a
// missing object are noticed immediately.
constexpr Duration start_retry_after = 5s;

constexpr Duration sidecar_grace_min = 2s;
constexpr Duration forced_grace = 2s;  // of a pod that was deleted without a grace period

class Decision {
 public:
  explicit Decision(const PodInput& input) : in_(input), all_(facts_of(input)) {}

  PodActions take() {
    const auto& pod = *in_.pod;
    bool deleting = !pod.metadata.deletionTimestamp.is_zero();
    PodPhase phase = phase_of(in_, all_);
    if (deleting || in_.tracked->eviction || past_deadline(in_) || is_terminal(phase.phase))
      end(deleting, is_terminal(pod.status.phase));
    else
      run();
    SHOAL_INVARIANT(out_.start.empty() || !(deleting || is_terminal(pod.status.phase)),
                    "no container starts in a pod that is deleted or has ended");
    SHOAL_INVARIANT(out_.start.empty() || (in_.runtime_status && !out_.remove_sandbox),
                    "a container starts only in a sandbox that stays");
    SHOAL_INVARIANT(!out_.run_sandbox || !(in_.runtime_status || in_.tracked->sandbox_starting),
                    "a pod has one sandbox at a time");
    SHOAL_INVARIANT(!out_.delete_object || (deleting && !in_.runtime_status),
                    "the object of a pod outlives its sandbox");
    return std::move(out_);
  }

 private:
  void requeue_in(Duration d) {
    if (!out_.requeue_after || d < *out_.requeue_after) out_.requeue_after = d;
  }
  bool busy() const {
    if (in_.tracked->sandbox_starting || in_.tracked->sandbox_removing) return true;
    return std::any_of(all_.begin(), all_.end(),
                       [](const ContainerFacts& c) { return c.tracked->starting; });
  }
  Duration pod_grace() const {
    if (in_.tracked->eviction) return in_.tracked->eviction->grace;
    const auto& pod = *in_.pod;
    const bool forced = pod.metadata.deletionGracePeriodSeconds == 0 && !core::is_lease_bound(pod);
    if (forced && !is_abandoned(pod)) return forced_grace;
    if (!forced && pod.metadata.deletionGracePeriodSeconds)
      return controllers::bounded_seconds(*pod.metadata.deletionGracePeriodSeconds);
    return controllers::bounded_seconds(pod.spec.terminationGracePeriodSeconds.value_or(30));
  }

  // The API server deletes such a pod as soon as its last finalizer is removed.
  bool waits_for_finalizers() const {
    const auto& metadata = in_.pod->metadata;
    return metadata.deletionGracePeriodSeconds == 0 && !metadata.finalizers.empty();
  }

  // A pod with finalizers reports its status first, because the exit codes are lost with the
  // sandbox. If the report fails, for example on a full disk, the deletion continues.
  bool waits_for_report() const {
    return !in_.pod->metadata.finalizers.empty() && !in_.tracked->report_failed &&
           status_of(in_) != in_.pod->status;
  }

  void stop(const ContainerFacts& c, Duration grace, std::string why = {}) {
    SHOAL_INVARIANT(c.runs(), "only a running container is stopped");
    const auto& sent = c.tracked->stop_sent;
    if (c.current->attempt == c.tracked->attempt && sent && *sent <= grace) return;
    out_.stop.push_back({c.spec->name, c.current->attempt, grace, std::move(why)});
  }

  // A sidecar may depend on those before it, so they stop one by one, the last one first. When the
  // pod's grace period is nearly over, the rest stop together.
  void stop_sidecars() {
    const Duration left = pod_grace() - (in_.mono - in_.tracked->stopping_since.value_or(in_.mono));
    for (auto c = all_.rbegin(); c != all_.rend(); ++c) {
      if (!c->runs()) continue;
      if (c->tracked->stop_sent.value_or(Duration::max()) > pod_grace())
        stop(*c, std::max(left, std::min(pod_grace(), sidecar_grace_min)));
      if (left > sidecar_grace_min) return;
    }
  }

  // Stops the containers, then the sidecars, then the sandbox, and finally deletes the object.
  void end(bool deleting, bool reported) {
    bool mains = false, any = false;
    for (const auto& c : all_) {
      mains = mains || (c.runs() && !c.sidecar);
      any = any || c.runs();
    }
    for (const auto& c : all_) {
      if (c.runs() && !c.sidecar) stop(c, pod_grace());
      // A terminating container may still serve. Its endpoint must show whether it does.
      if (c.started()) probe(c, ProbeKind::readiness);
    }
    if (any && !mains) stop_sidecars();
    if (any || busy()) return;
    // A full disk can prevent the report until the evicted pod has released its files.
    const auto& eviction = in_.tracked->eviction;
    const bool urgent = eviction && !eviction->for_shutdown() && in_.tracked->report_failed;
    if (in_.runtime_status)
      out_.remove_sandbox = (deleting && !waits_for_report()) || reported || urgent;
    else
      out_.delete_object = deleting && !waits_for_finalizers();
  }

  void run() {
    if (in_.tracked->sandbox_removing || in_.tracked->sandbox_starting) return;
    if (auto left = until_deadline(in_)) requeue_in(*left);
    if (!in_.runtime_status) return run_sandbox();
    if (!in_.runtime_status->ready) {
      out_.remove_sandbox = true;
      return;
    }
    const bool initialized = run_init();
    for (const auto& c : all_)
      if (c.ephemeral || (initialized && !c.init)) bring_up(c);
    watch_running();
  }

  void run_sandbox() {
    const auto& tracked = *in_.tracked;
    if (!in_.volumes_error.empty()) return requeue_in(start_retry_after);
    if (tracked.sandbox_failed) {
      Duration left = back_off(tracked.sandbox_failures) - (in_.mono - *tracked.sandbox_failed);
      if (left > Duration::zero()) return requeue_in(left);
    }
    out_.run_sandbox = true;
  }

  // Returns true if the main containers may run.
  bool run_init() {
    if (initialized(in_, all_)) {
      for (const auto& c : all_)
        if (c.sidecar) bring_up(c);
      return true;
    }
    for (const auto& c : all_) {
      if (!c.init) break;
      if (!c.sidecar && restart_plan(in_, c).phase == ContainerPhase::succeeded) continue;
      bring_up(c);
      if (!c.sidecar || !c.started()) return false;
    }
    return true;
  }

  void bring_up(const ContainerFacts& c) {
    auto o = restart_plan(in_, c);
    if (o.phase == ContainerPhase::backing_off) return requeue_in(o.wait);
    if (o.phase != ContainerPhase::fresh && o.phase != ContainerPhase::due) return;
    for (const auto& [name, why] : in_.config_errors)
      if (name == c.spec->name) return requeue_in(start_retry_after);
    if (const auto& image = c.tracked->image; image.name == c.spec->image) {
      if (image.requested) return;
      if (auto left = image_wait(image, in_.mono); left > Duration::zero()) return requeue_in(left);
    }
    SHOAL_INVARIANT(!c.runs() && !c.tracked->starting, "a container has one instance at a time");
    SHOAL_INVARIANT(c.init || c.ephemeral || initialized(in_, all_),
                    "a container starts after the init containers");
    out_.start.push_back({c.spec->name, o.next_attempt});
    if (c.previous) out_.remove.push_back({c.spec->name, c.previous->attempt});
  }

  void watch_running() {
    for (const auto& c : all_) {
      if (!c.current || c.current->state != runtime::ContainerState::running) continue;
      if (c.tracked->post_start_running || replace_changed(c)) continue;
      if (!end_after_hook(c) && !kill_unhealthy(c)) probe(c);
    }
  }

  // A new image requires a restart. Apart from the image, only the resources can change.
  bool replace_changed(const ContainerFacts& c) {
    const Resize resize = resize_of(in_, c);
    if (resize == Resize::in_place && !c.tracked->resizing)
      out_.resize.push_back({c.spec->name, c.current->attempt});
    if (!c.changed() && resize != Resize::restart) return false;
    stop(c, pod_grace(), std::string(definition_changed));
    return true;
  }

  bool end_after_hook(const ContainerFacts& c) {
    if (c.tracked->post_start_error.empty()) return false;
    stop(c, pod_grace(), "failed postStart hook");
    return true;
  }

  bool kill_unhealthy(const ContainerFacts& c) {
    for (auto kind : {ProbeKind::startup, ProbeKind::liveness}) {
      const auto* probe = probe_of(*c.spec, kind);
      if (!probe || !c.probe(kind).failed) continue;
      auto grace = probe->terminationGracePeriodSeconds;
      stop(c, grace ? controllers::bounded_seconds(*grace) : pod_grace(),
           std::string("failed ") + (kind == ProbeKind::startup ? "startup" : "liveness") +
               " probe, will be restarted");
      return true;
    }
    return false;
  }

  void probe(const ContainerFacts& c) {
    if (c.spec->startupProbe && !c.probe(ProbeKind::startup).passed)
      return probe(c, ProbeKind::startup);
    probe(c, ProbeKind::readiness);
    probe(c, ProbeKind::liveness);
  }

  void probe(const ContainerFacts& c, ProbeKind kind) {
    const auto* probe = probe_of(*c.spec, kind);
    if (!probe) return;
    const MonoTime first_at = c.tracked->running_since.value_or(in_.mono) +
                              controllers::bounded_seconds(probe->initialDelaySeconds);
    out_.probes.push_back({c.spec->name, kind, c.current->attempt, first_at, c.probe(kind)});
  }

  const PodInput& in_;
  const std::vector<ContainerFacts> all_;
  PodActions out_;
};

// The object was deleted or belongs to another node. The containers get a short grace period from
// `stopping_since` on. If that is not set, they are killed at once.
PodActions decide_without_object(const PodInput& input) {
  PodActions out;
  if (input.tracked->sandbox_starting || input.tracked->sandbox_removing) return out;
  const auto& since = input.tracked->stopping_since;
  const Duration left = since ? *since + forced_grace - input.mono : Duration::zero();
  if (input.runtime_status && left > Duration::zero()) {
    for (const auto& run : input.runtime_status->containers) {
      const auto* tracked = find_tracked(*input.tracked, run.name);
      if (!tracked || run.state != runtime::ContainerState::running) continue;
      if (tracked->stop_sent.value_or(Duration::max()) > forced_grace)
        out.stop.push_back({run.name, run.attempt, forced_grace});
      out.requeue_after = left;
    }
    if (out.requeue_after) return out;
  }
  out.remove_sandbox = input.runtime_status != nullptr;
  out.gone = input.runtime_status == nullptr;
  return out;
}

}  // namespace

PodActions decide(const PodInput& input) {
  if (!input.pod) return decide_without_object(input);
  return Decision(input).take();
}

}  // namespace shoal::agent
