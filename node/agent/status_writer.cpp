#include "node/agent/status_writer.hpp"

#include "node/agent/lifecycle/status_cause.hpp"

namespace shoal::agent {

void StatusWriter::add(const PodStatusReport& report) {
  // A pod reports again if it has waited too long.
  if (awaits_permit_)
    std::erase_if(waiting_, [&](const PodStatusReport& old) {
      return old.uid == report.uid && !old.status == !report.status;
    });
  waiting_.push_back(report);
  write_next();
}

void StatusWriter::add_permit(WritePermits::Permit permit) {
  awaits_permit_ = false;
  permits_.push_back(std::move(permit));
  write_next();
}

bool StatusWriter::has_spare_permit() {
  if (!setup().write_permits || permits_.size() > inflight_) return true;
  if (awaits_permit_) return false;
  auto permit = setup().write_permits->take(node_.agent);
  awaits_permit_ = !permit;
  if (permit) permits_.push_back(std::move(permit));
  return !awaits_permit_;
}

void StatusWriter::write_next() {
  while (inflight_ < status_writes_inflight_max && !waiting_.empty() && has_spare_permit()) {
    auto report = std::move(waiting_.front());
    waiting_.pop_front();
    write(report);
  }
  if (permits_.size() > inflight_) permits_.resize(inflight_);
  gauge_.show(waiting_.size(), inflight_);
}

Result<std::optional<node::NodeWrite>> StatusWriter::plan(const PodStatusReport& report,
                                                          journal::Cause& cause) {
  if (!epoch_) return Status(Code::unavailable, "the node has not taken its epoch yet");
  const objects::View view = setup().view();
  auto pod = view.get<core::Pod>(report.namespace_, report.name);
  if (!pod || pod->metadata.uid != report.uid) return Status(Code::not_found, "the pod is gone");
  objects::Operation operation;
  operation.kind = &objects::View::kind_of<core::Pod>();
  operation.namespace_ = report.namespace_;
  operation.name = report.name;
  operation.uid = report.uid;
  if (!report.status) {
    operation.verb = objects::Operation::Verb::remove;
    operation.grace_s = 0;
    cause = {{journal::Trigger::version}, "its containers have stopped"};
  } else {
    // Others write parts of the status too, such as the conditions of readiness gates.
    if (pod->metadata.resourceVersion != report.based_on)
      return Status(Code::conflict, "the pod has changed");
    operation.verb = objects::Operation::Verb::update_status;
    cause = status_cause(*pod, *report.status, [&](const auto& container, WallTime ended) {
      if (!setup().find_killing_fault) return std::string();
      return setup().find_killing_fault(report.uid, container, ended);
    });
    core::Pod next;  // a status update takes everything else from the stored pod
    next.metadata.name = report.name;
    next.status = *report.status;
    operation.object = schema::Box::of(std::move(next));
  }
  return setup().writer.plan(setup().node, *epoch_, view, operation, context_.wall(),
                             context_.random().seed());
}

void StatusWriter::write(const PodStatusReport& report) {
  journal::Cause cause;
  auto planned = plan(report, cause);
  if (!planned.ok()) {
    // The object was deleted; the next check finds this out.
    if (planned.status().code() == Code::not_found) return report.reply.answer(Done{});
    return report.reply.answer(planned.status());
  }
  if (!*planned) return report.reply.answer(Done{});
  ++inflight_;
  const IncarnationRef<AgentMail> self(context_);
  setup().writer(std::move(**planned), self.reply_as(StatusWritten{report.reply}, write_timeout),
                 cause);
}

void StatusWriter::on(const StatusWritten& m) {
  --inflight_;
  if (!m.status.ok())
    m.reply.answer(m.status);
  else if (m.value.committed())
    m.reply.answer(Done{});
  else
    m.reply.answer(store::to_status(m.value));
  if (m.status.ok() && m.value.refusal == store::Refusal::node_epoch)
    (void)node_.agent.send(Changed{});
  write_next();
}

}  // namespace shoal::agent
