#include "node/base/sync/writer.hpp"

#include "actors/controllers/framework/admit.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::node {

Writer::Writer(std::string name, WriterSetup setup)
    : name_(std::move(name)), setup_(std::move(setup)), events_(name_, setup_.node) {}

Status Writer::write(const objects::View& view, const objects::Plan& plan) {
  if (setup_.writer.on_worker()) {
    Status first;
    for (const auto& unit : plan.units) {
      const Status status =
          unit.operations.size() == 1 && !fence_
              ? setup_.writer.post(setup_.node, view, unit.operations[0], setup_.clock->wall(), 0)
              : Status(Code::forbidden, "a worker cannot " + unit.why);
      if (first.ok()) first = status;
    }
    return first;
  }
  const controllers::ControllerRow row{.name = name_};
  api::WriteContext context;
  context.caller = controllers::caller_of(row);
  context.manager.name = controllers::manager_of(row);
  context.now = setup_.clock->wall();
  context.seed = Seed::from_kernel();
  auto admitted = controllers::admit(context, view, plan);
  for (auto& proposal : admitted.proposals) {
    if (fence_) proposal.transaction.preconditions.push_back(*fence_);
    setup_.writer.proposer()(std::move(proposal.transaction), {});
  }
  return admitted.settled.reasons.empty() ? Status() : admitted.settled.reasons[0].status;
}

void Writer::report(const objects::View& view, const controllers::About& about,
                    const objects::Report& report) {
  const bool on_worker = setup_.writer.on_worker();
  if (on_worker && about.kind != "Node")
    return log_warning("object_problem", {{"kind", about.kind},
                                          {"object", about.namespace_ + "/" + about.name},
                                          {"problem", report.message}});
  events_.note(about, report, setup_.clock->wall(), setup_.clock->mono());
  // Events may be lost.
  (void)write(view, on_worker ? events_.take_unread(1) : events_.take(view, 1));
}

}  // namespace shoal::node
