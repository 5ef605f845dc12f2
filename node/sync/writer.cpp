#include "node/sync/writer.hpp"

#include <random>

#include "actors/controllers/framework/admit.hpp"

namespace shoal::node {

Writer::Writer(std::string name, WriterSetup setup)
    : name_(std::move(name)), setup_(std::move(setup)), events_(name_, setup_.node) {}

Status Writer::write(const objects::View& view, const objects::Plan& plan) {
  const controllers::ControllerRow row{.name = name_};
  api::WriteContext context;
  context.caller = controllers::caller_of(row);
  context.manager.name = controllers::manager_of(row);
  context.now = setup_.clock->wall();
  std::random_device entropy;
  context.seed = std::uniform_int_distribution<uint64_t>()(entropy);
  auto admitted = controllers::admit(context, view, plan);
  for (auto& proposal : admitted.proposals) {
    if (fence_) proposal.transaction.preconditions.push_back(*fence_);
    setup_.propose(std::move(proposal.transaction), {});
  }
  return admitted.settled.reasons.empty() ? Status() : admitted.settled.reasons[0].status;
}

void Writer::report(const objects::View& view, const controllers::About& about,
                    const objects::Report& report) {
  events_.note(about, report, setup_.clock->wall(), setup_.clock->mono());
  (void)write(view, events_.take(view, 1));  // Events may be lost
}

}  // namespace shoal::node
