// The part of AgentActor that writes the status of pods. Each pod has at most one report in the
// queue, so the queue is bounded by the number of pods.

#include <fmt/format.h>

#include "actors/writes/registry/write.hpp"
#include "node/agent/agent_actor.hpp"
#include "node/agent/node_writes.hpp"

namespace shoal::agent {

void AgentActor::on(const std::shared_ptr<const PodStatusReport>& m) {
  // A pod reports again if it has waited too long.
  if (awaits_permit_)
    std::erase_if(waiting_,
                  [&](const auto& old) { return old->uid == m->uid && old->remove == m->remove; });
  waiting_.push_back(m);
  write_next();
}

bool AgentActor::has_spare_permit() {
  if (!setup().write_permits || permits_.size() > inflight_) return true;
  if (awaits_permit_) return false;
  auto permit = setup().write_permits->take([this, back = context().reentry()](auto granted) {
    back.post(
        [this, granted] {
          awaits_permit_ = false;
          permits_.push_back(granted);
          write_next();
        },
        "permit");
  });
  awaits_permit_ = !permit;
  if (permit) permits_.push_back(std::move(permit));
  return !awaits_permit_;
}

void AgentActor::write_next() {
  while (inflight_ < status_writes_inflight_max && !waiting_.empty() && has_spare_permit()) {
    auto report = std::move(waiting_.front());
    waiting_.pop_front();
    write(*report);
  }
  if (permits_.size() > inflight_) permits_.resize(inflight_);
  runtime_status_.show(waiting_.size(), inflight_);
}

Result<std::optional<log::Transaction>> AgentActor::plan(const PodStatusReport& report) {
  if (!adopted_) return Status(Code::unavailable, "the node has not taken its epoch yet");
  const objects::View view = setup().view();
  auto pod = view.get<core::Pod>(report.namespace_, report.name);
  if (!pod || pod->metadata.uid != report.uid) return Status(Code::not_found, "the pod is gone");
  objects::Operation operation;
  operation.kind = &objects::View::kind_of<core::Pod>();
  operation.namespace_ = report.namespace_;
  operation.name = report.name;
  operation.uid = report.uid;
  if (report.remove) {
    operation.verb = objects::Operation::Verb::remove;
    operation.grace_s = 0;
  } else {
    // Others write parts of the status too, such as the conditions of readiness gates.
    if (pod->metadata.resourceVersion != report.based_on)
      return Status(Code::conflict, "the pod has changed");
    operation.verb = objects::Operation::Verb::update_status;
    core::Pod next = *pod;
    next.status = report.status;
    operation.object = schema::Box::of(std::move(next));
  }
  return plan_as_node(setup(), epoch_, view, operation, context().wall(),
                      context().random().next());
}

void AgentActor::write(const PodStatusReport& report) {
  auto transaction = plan(report);
  if (!transaction.ok()) {
    // The object was deleted; the next check finds this out.
    if (transaction.status().code() == Code::not_found) return report.reply.answer(Done{});
    return report.reply.answer(transaction.status());
  }
  if (!*transaction) return report.reply.answer(Done{});
  ++inflight_;
  auto answer = reply_here<store::Outcome>(
      write_timeout, [this, reply = report.reply](const Result<store::Outcome>& outcome) {
        --inflight_;
        if (!outcome.ok())
          reply.answer(outcome.status());
        else if (outcome->committed())
          reply.answer(Done{});
        else
          reply.answer(store::to_status(*outcome));
        if (outcome.ok() && outcome->refusal == store::Refusal::node_epoch) check_soon();
        write_next();
      });
  setup().propose(std::move(**transaction), answer);
}

}  // namespace shoal::agent
