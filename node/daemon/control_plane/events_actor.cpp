#include "node/daemon/control_plane/events_actor.hpp"

#include "actors/controllers/framework/admit.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration write_every = std::chrono::seconds(1);
// Any pod can fill a batch. The rest is written in later rounds.
constexpr size_t events_at_once_max = 64;

}  // namespace

EventsActor::EventsActor(Context& context, std::shared_ptr<const EventsSetup> setup)
    : Actor(context),
      setup_(std::move(setup)),
      book_(setup_->component, setup_->host, {}, setup_->of_machine) {}

void EventsActor::on(const objects::PodReports& m) {
  for (const auto& about : m.all)
    book_.note(
        {"v1", about.namespace_.empty() ? "Node" : "Pod", about.namespace_, about.name, about.uid},
        about.report, about.at == WallTime{} ? context().wall() : about.at, context().now());
  if (due_ || book_.empty()) return;
  due_ = true;
  context().later(write_every, [this] { write_some(); }, "write");
}

void EventsActor::write_some() {
  due_ = false;
  const auto view = setup_->replica->view();
  if (!setup_->writer.on_worker())
    propose_some(view);
  else
    for (const auto& unit : book_.take_unread(events_at_once_max).units)
      (void)setup_->writer.post(setup_->host, view, unit.operations.front(), context().wall(), 0);
  if (book_.empty()) return;
  due_ = true;
  context().later(write_every, [this] { write_some(); }, "write");
}

void EventsActor::propose_some(const objects::View& view) {
  api::WriteContext write;
  write.caller = {setup_->user, "", {}};
  write.manager.name = std::string(setup_->of_machine ? api::manager_node : api::manager_scheduler);
  write.now = context().wall();
  write.seed = context().random().seed();
  auto admitted = controllers::admit(write, view, book_.take(view, events_at_once_max));
  for (auto& proposal : admitted.proposals)
    setup_->writer.proposer()(std::move(proposal.transaction), {});
}

}  // namespace shoal::daemon
