#include "node/agent/pod/probe_actor.hpp"

#include "node/agent/parts/agent_metrics.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::agent {
namespace {

constexpr Duration unknown_readiness_max = 1min;
constexpr Duration probe_grid = 1s;  // every period is a multiple of it

// For Events and metrics.
std::string title_of(ProbeKind kind) {
  std::string title = name_of(kind);
  title[0] = char(toupper(title[0]));
  return title;
}

}  // namespace

ProbeActor::ProbeActor(Context& context, std::shared_ptr<const PodContainer> container,
                       ProbeKind kind)
    : Actor(context),
      WorksOnObject(work_on(*container->pod)),
      container_(std::move(container)),
      kind_(kind),
      events_(context, setup(), *container_->pod) {}

Status ProbeActor::start() {
  if (context().generation() > 1)
    container_->pod_actor.send_unbounded(ProbeRestarted{container_->name, kind_});
  return {};
}

// An order is repeated if the pod's actor has restarted. This actor then has the newer verdict.
void ProbeActor::on(const StartProbing& m) {
  reported_ = m.verdict;
  if (plan_ && attempt_ == m.attempt) return report();
  on(StopProbing{});
  plan_ = m.plan;
  attempt_ = m.attempt;
  streak_ = {m.verdict};
  probe_at(m.first_at);
}

void ProbeActor::on(const StopProbing&) {
  ++orders_;
  plan_.reset();
  unknown_since_.reset();
  if (timer_) context().cancel(*std::exchange(timer_, std::nullopt));
}

void ProbeActor::probe_at(MonoTime time) {
  timer_ = send_later(std::max(time - context().now(), Duration::zero()), ProbeDue{orders_});
}

void ProbeActor::on(const ProbeDue& m) {
  if (m.order != orders_) return;
  const MonoTime next = context().now() + plan_->period;
  // A startup probe that has passed only waits until the pod's actor knows that.
  if (kind_ == ProbeKind::startup && streak_.verdict.passed) {
    report();
    return probe_at(next);
  }
  container_->run(plan_->check, attempt_, plan_->timeout,
                  reply_as(ProbeAnswered{orders_, next}, plan_->timeout + 3 * runtime_timeout));
}

void ProbeActor::on(const ProbeAnswered& m) {
  if (m.order != orders_) return;
  if (m.status.ok()) {
    unknown_since_.reset();
    count(m.value);
  } else {
    note_error(m);
  }
  report();
  probe_at(is_routine(m) ? m.next - m.next.time_since_epoch() % probe_grid : m.next);
}

// A request costs less than waking the threads for it, so routine requests of all pods are sent
// together at whole seconds. This makes one try early by less than a second. It never follows a
// failure, so a failing container gets all its time. Commands are costly, and stay spread out.
bool ProbeActor::is_routine(const ProbeAnswered& m) const {
  return plan_->check.network && m.status.ok() && m.value.success && streak_.verdict.passed;
}

// An error says nothing about the container, so it never causes a restart. But a container is ready
// only if it was seen to work recently. A runtime that is down is left to the node's condition,
// because its containers still serve.
void ProbeActor::note_error(const ProbeAnswered& m) {
  events_.record_problem(
      "Unhealthy",
      title_of(kind_) + " probe errored and resulted in unknown state: " + m.status.message(),
      container_->field);
  if (kind_ != ProbeKind::readiness || m.status.code() == Code::unavailable) return;
  if (!unknown_since_) unknown_since_ = m.next - plan_->period;
  if (context().now() - *unknown_since_ >= unknown_readiness_max)
    count({.success = false, .message = "it has had no result for a minute"});
}

void ProbeActor::count(const CheckOutcome& outcome) {
  const PodName& pod = *container_->pod;
  if (setup().metrics)
    setup().metrics->probe(pod.uid, {container_->name, title_of(kind_), outcome.success});
  if (!outcome.success)
    events_.record(true, "Unhealthy", title_of(kind_) + " probe failed: " + outcome.message,
                   container_->field);
  const ProbeVerdict before = streak_.verdict;
  streak_.add(*plan_, outcome.success);
  if (streak_.verdict == before || !setup().logs_pods()) return;
  // The output of a command may contain secrets.
  if (!outcome.success)
    log_info("probe_failed", {{"pod", pod.text()},
                              {"container", container_->name},
                              {"probe", name_of(kind_)},
                              {"error", plan_->check.network ? outcome.message : ""}});
  else if (before.failed)
    log_info("probe_recovered",
             {{"pod", pod.text()}, {"container", container_->name}, {"probe", name_of(kind_)}});
}

// If the pod's mailbox is full, the next try reports again.
void ProbeActor::report() {
  if (streak_.verdict == reported_) return;
  const ProbeChanged changed{container_->name, kind_, attempt_, streak_.verdict};
  if (container_->pod_actor.send(changed) == Delivery::accepted) reported_ = streak_.verdict;
}

}  // namespace shoal::agent
