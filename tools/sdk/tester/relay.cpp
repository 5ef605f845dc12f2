#include "tools/sdk/tester/relay.hpp"

#include "actors/controllers/runner/program.capnp.hpp"
#include "schema/actor/fake_actor.hpp"

namespace shoal::tester {

Relay::Relay(Harness& harness, controllers::testing::World& world, ScriptedActors& actors,
             RealActors& real_actors, Duration delay, Listener listener)
    : harness_(harness),
      world_(world),
      actors_(actors),
      real_actors_(real_actors),
      delay_(delay),
      listener_(std::move(listener)) {
  controllers::ExternalOptions options;
  options.name = harness.description.name;
  options.spec = harness.spec;
  options.bounds.write_burst_max = UINT32_MAX;  // it would hide writes without end
  const auto session = fake_actor<controllers::SessionMail>([this](controllers::SessionMail m) {
    sent_.push_back(std::move(std::get<controllers::SendToProgram>(m).message));
  });
  link_ = std::make_shared<controllers::ProgramLink>(session, options);
  world.set_program([this] { return step(); });
  auto& tree = world.tree();
  (void)tree.supervisor.start_child(controllers::external_controller(tree.setup, options, link_));
}

Relay::~Relay() {
  world_.set_program({});
  (void)link_->close();
  abandon();
}

bool Relay::step() {
  if (!harness_.session) return false;
  const MonoTime now = world_.clock().mono();
  if (!sent_.empty()) {
    auto message = std::move(sent_.front());
    sent_.pop_front();
    take(std::move(message));
  } else if (auto message = actors_.next(now)) {
    link_->deliver({std::move(*message)}, {});
    listener_.actor_acted();
  } else if (auto output = real_actors_.next()) {
    link_->deliver({std::move(*output)}, {});
    listener_.actor_acted();
  } else if (!open_ && real_actors_.step()) {
    listener_.actor_stepped();
  } else if (!open_ && !waiting_.empty() && waiting_.front().first <= now) {
    open_ = Call{std::move(waiting_.front().second)};
    waiting_.pop_front();
    open_id_ = std::exchange(open_->request.id, 0);
    pass_on(harness_.session->begin(open_->request));
  } else {
    return false;
  }
  return true;
}

void Relay::take(external::ToProgram message) {
  const MonoTime now = world_.clock().mono();
  if (auto* request = std::get_if<external::Reconcile>(&message)) {
    waiting_.emplace_back(now + delay_, std::move(*request));
    world_.step_program_at(now + delay_);
  } else if (auto* objects = std::get_if<external::Objects>(&message)) {
    if (!open_ || std::exchange(objects->reconcile, 0) != open_id_) return;
    open_->reads.back().second = *objects;
    pass_on(harness_.session->resume(std::move(*objects)));
  } else {
    if (std::holds_alternative<external::StandBy>(message) ||
        std::holds_alternative<external::Lead>(message)) {
      waiting_.clear();
      abandon();
    }
    actors_.handle(message, now);
    real_actors_.handle(message);
    world_.step_program_at(now + actor_delay);
    listener_.actor_acted();
  }
}

void Relay::pass_on(Result<Session::Answer> answer) {
  if (auto* read = answer.ok() ? std::get_if<external::Read>(&*answer) : nullptr) {
    open_->reads.emplace_back(*read, external::Objects{});
    read->reconcile = open_id_;
    link_->deliver({std::move(*read)}, {});
  } else if (answer.ok()) {
    auto& decision = std::get<external::Decision>(*answer);
    open_->decision = decision;
    decision.reconcile = open_id_;
    link_->deliver({std::move(decision)}, {});
    Call call = *std::exchange(open_, {});
    listener_.decided(call);
    harness_.record(std::move(call));
  } else {
    harness_.session.reset();
    listener_.failed(std::exchange(open_, {})->request, answer.status());
  }
}

void Relay::abandon() {
  if (!std::exchange(open_, {}) || !harness_.session) return;
  // A program may end when a read fails, but only the test has caused this failure.
  if (harness_.session->abandon().ok()) return;
  harness_.session.reset();
  (void)harness_.revive();
}

}  // namespace shoal::tester
