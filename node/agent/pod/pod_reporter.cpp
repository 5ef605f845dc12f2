#include "node/agent/pod/pod_reporter.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/status.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/base/conditions.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::agent {
namespace {

constexpr Duration report_timeout = 10s;

// Whether the status contains a problem that users should see without delay.
bool has_trouble(const core::PodStatus& status) {
  for (const auto* list : {&status.initContainerStatuses, &status.containerStatuses})
    for (const auto& each : *list)
      if (each.state.waiting && !each.state.waiting->message.empty()) return true;
  return false;
}

// Whether the stored status already says that the attempt has ended.
bool says_ended(const core::PodStatus& status, const runtime::ContainerStatus& run) {
  for (const auto* list : {&status.initContainerStatuses, &status.containerStatuses,
                           &status.ephemeralContainerStatuses})
    for (const auto& each : *list)
      if (each.name == run.name)
        return uint32_t(each.restartCount) == run.attempt && !each.containerID.empty() &&
               !each.state.running;
  return false;
}

}  // namespace

void PodReporter::begin(const core::Pod& pod) {
  logged_ready_ = node::has_true_condition(pod.status, "Ready");
  logged_end_ = is_terminal(pod.status.phase);
  if (!pod.status.startTime.is_zero()) return;
  starting_since_ = pod_.context.now();
  if (!pod_.setup().logs_pods() || logged_end_ || pod_.context.generation() > 1) return;
  const auto rejection = pod_.input(&pod).rejection;
  if (rejection)
    log_info("pod_rejected", {{"pod", pod_.name.text()},
                              {"uid", pod_.name.uid},
                              {"reason", rejection->reason},
                              {"message", rejection->message}});
  else
    log_info("pod_admitted", {{"pod", pod_.name.text()}, {"uid", pod_.name.uid}});
}

// This also finds the exits that only a relist has shown.
void PodReporter::log_exits(const core::Pod* pod) {
  if (!pod_.setup().logs_pods() || !pod_.runtime_status) return;
  for (const runtime::ContainerStatus& run : pod_.runtime_status->containers) {
    if (run.state != runtime::ContainerState::exited) continue;
    auto* tracked = find_tracked(pod_.tracked, run.name);
    if (!tracked || tracked->attempt != run.attempt || tracked->exit_logged) continue;
    tracked->exit_logged = true;
    if (pod && says_ended(pod->status, run)) continue;
    log_info("container_exited", {{"pod", pod_.name.text()},
                                  {"container", run.name},
                                  {"attempt", run.attempt},
                                  {"exit_code", run.exit.code},
                                  {"reason", reason_of(run.exit)}});
    if (pod && pod->metadata.deletionTimestamp.is_zero() && !tracked->stop_sent &&
        run.exit.code != 0)
      pod_.events.record(true, "ContainerCrashed",
                         fmt::format("Container {} exited with code {} ({})", run.name,
                                     run.exit.code, reason_of(run.exit)),
                         field_of(*pod, run.name));
  }
}

void PodReporter::log_status(const core::PodStatus& status) {
  if (const bool ready = node::has_true_condition(status, "Ready"); logged_ready_ != ready) {
    logged_ready_ = ready;
    if (ready)
      log_info("pod_ready", {{"pod", pod_.name.text()}});
    else
      log_info("pod_unready", {{"pod", pod_.name.text()}});
  }
  if (is_terminal(status.phase) && !logged_end_) {
    logged_end_ = true;
    log_info("pod_finished",
             {{"pod", pod_.name.text()}, {"phase", status.phase}, {"reason", status.reason}});
  }
}

// A controller marks the pods of a node that is not ready. Overwriting that would make their
// endpoints flap, and would cancel their early replacement.
void PodReporter::wait_for_ready_node(const core::Pod& pod, core::PodStatus& status) {
  const auto stored = std::ranges::find(pod.status.conditions, "Ready", &core::PodCondition::type);
  if (stored == pod.status.conditions.end() || stored->reason != objects::node_not_ready_reason)
    return;
  const auto next = std::ranges::find(status.conditions, "Ready", &core::PodCondition::type);
  if (next == status.conditions.end() || is_terminal(status.phase)) return;
  const auto node = pod_.setup().view().get<core::Node>("", pod_.setup().node);
  const auto fails = [](const auto& one) { return one.type == "Ready" && one.status != "True"; };
  if (!node || std::ranges::none_of(node->status.conditions, fails)) return;
  *next = *stored;
  pod_.requeue_in(status_write_gap);
}

bool PodReporter::waits_for_answer() {
  held_back_ = in_flight_;
  return in_flight_;
}

// It has a timer of its own, which is cancelled if the status is sent earlier.
void PodReporter::reconcile_at(MonoTime time) {
  if (delay_ && delay_->first <= time) return;
  if (delay_) pod_.context.cancel(*delay_);
  delay_ = pod_.self.send_later(time - pod_.context.now(), PodTimer{PodWait::report});
}

void PodReporter::end_delay() {
  if (delay_) pod_.context.cancel(*std::exchange(delay_, std::nullopt));
  has_waited_ = true;
  pod_.reconcile();
  has_waited_ = false;
}

// Only progress waits for other pods. A problem, an end or the loss of readiness does not.
MonoTime PodReporter::earliest_report(const core::Pod& pod, const core::PodStatus& status) const {
  const bool is_first =
      pod.status.startTime.is_zero() && status.phase == "Pending" && !has_trouble(status);
  const bool is_repeated = reported_ && !is_terminal(status.phase);
  const MonoTime now = pod_.context.now();
  const MonoTime earliest = is_first || is_repeated ? std::max(report_after_, now) : now;

  const bool is_progress = !node::has_true_condition(pod.status, "Ready") &&
                           !is_terminal(status.phase) && !has_trouble(status);
  const bool is_young = earliest < began_ + progress_report_period;
  if (!is_progress || is_young || !pod_.node.table->starts_many_pods()) return earliest;
  if (has_waited_ && earliest == now) return now;
  return earliest + poll_delay(earliest, progress_report_period);
}

void PodReporter::report(const core::Pod& pod, bool address_is_urgent) {
  if (waits_for_answer()) return;
  const PodInput in = pod_.input(&pod);
  core::PodStatus status = status_of(in);
  wait_for_ready_node(pod, status);
  if (in.rejection && !is_terminal(pod.status.phase))
    pod_.events.record_problem(in.rejection->reason.c_str(), in.rejection->message);
  record_problems(pod, status);
  if (pod_.setup().logs_pods()) log_status(status);
  if (starting_since_ && status.phase == "Running" && pod_.setup().metrics)
    pod_.setup().metrics->pod_start.observe(pod_.context.now() -
                                            *std::exchange(starting_since_, {}));
  if (status == pod.status) return;
  const bool urgent = address_is_urgent && status.podIP != pod.status.podIP;
  if (const MonoTime time = earliest_report(pod, status); !urgent && pod_.context.now() < time)
    return reconcile_at(time);
  send(std::make_shared<const core::PodStatus>(std::move(status)), pod.metadata.resourceVersion);
}

void PodReporter::request_deletion() {
  if (!waits_for_answer()) send(nullptr, "");
}

void PodReporter::send(std::shared_ptr<const core::PodStatus> status, std::string based_on) {
  reported_ = true;
  if (delay_) pod_.context.cancel(*std::exchange(delay_, std::nullopt));
  in_flight_ = true;
  auto reply = pod_.self.reply_as(StatusReported{!status}, report_timeout);
  PodStatusReport report{pod_.name.namespace_, pod_.name.name,      pod_.name.uid,
                         std::move(status),    std::move(based_on), std::move(reply)};
  if (is_static_uid(pod_.name.uid))
    (void)pod_.node.static_pods.send(std::move(report));
  else
    (void)pod_.node.agent.send(std::move(report));
}

void PodReporter::on(const StatusReported& m) {
  in_flight_ = false;
  report_after_ = pod_.context.now() + status_write_gap;
  pod_.tracked.report_failed = !m.status.ok() && m.status.code() != Code::conflict;
  const bool held_back = std::exchange(held_back_, false);
  // The pause prevents a busy loop if the deletion has changed nothing.
  if (m.status.ok() && m.deletion) return pod_.requeue_in(status_write_gap);
  // Otherwise the receiver of the report notifies this actor when it sees the new status.
  if (m.status.ok()) return held_back ? pod_.reconcile() : void();
  // The write failed because the object has changed or there is no leader. The next check uses the
  // current state.
  pod_.requeue_in(m.status.code() == Code::conflict ? Duration(10ms) : Duration(500ms));
}

void PodReporter::record_problems(const core::Pod& pod, const core::PodStatus& status) {
  for (const auto& [container, why] : pod_.config_errors)
    if (!why.empty())
      pod_.events.record_problem("Failed", "Error: " + why, field_of(pod, container));
  for (const auto* list : {&status.initContainerStatuses, &status.containerStatuses})
    for (const auto& each : *list) {
      if (!each.state.waiting) continue;
      if (each.state.waiting->reason == "ImagePullBackOff") {
        const std::string field = field_of(pod, each.name);
        const std::string& image = pod_.find_container(pod, each.name)->image;
        pod_.events.record_problem("BackOff", "Back-off pulling image \"" + image + "\"", field,
                                   false);
        pod_.events.record_problem("Failed", "Error: ImagePullBackOff", field);
      }
      if (each.state.waiting->reason == "CrashLoopBackOff")
        pod_.events.record_problem(
            "BackOff",
            fmt::format("Back-off restarting failed container {} in pod {}_{}({})", each.name,
                        pod_.name.name, pod_.name.namespace_, pod_.name.uid),
            field_of(pod, each.name));
    }
}

}  // namespace shoal::agent
