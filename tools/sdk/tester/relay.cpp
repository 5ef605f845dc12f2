// The World calls Relay::step() whenever the program may have work.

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
  options.bounds.write_burst_max = UINT32_MAX;  // a limit would hide endless writes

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
    return true;
  }

  auto from_actor = actors_.take_message(now);
  if (!from_actor) from_actor = real_actors_.take_message();
  if (from_actor) {
    link_->deliver({std::move(*from_actor)}, {});
    listener_.actor_acted();
    return true;
  }

  if (open_) return false;
  const bool actor_has_worked = real_actors_.step();
  if (actor_has_worked) {
    listener_.actor_stepped();
    return true;
  }

  if (waiting_.empty() || waiting_.front().due > now) return false;
  begin_reconcile();
  return true;
}

// Handles a message that the controller has sent to the program.
void Relay::take(external::ToProgram message) {
  const MonoTime now = world_.clock().mono();
  if (auto* request = std::get_if<external::Reconcile>(&message)) {
    waiting_.push_back({.due = now + delay_, .request = std::move(*request)});
    world_.step_program_at(now + delay_);
    return;
  }

  if (auto* objects = std::get_if<external::Objects>(&message)) {
    if (!open_ || objects->reconcile != open_id_) return;
    objects->reconcile = 0;
    open_->reads.back().objects = *objects;
    return pass_on(harness_.session->resume(std::move(*objects)));
  }

  if (changes_leadership(message)) {
    waiting_.clear();
    abandon();
  }
  actors_.handle(message, now);
  real_actors_.handle(message);
  world_.step_program_at(now + actor_delay);
  listener_.actor_acted();
}

void Relay::begin_reconcile() {
  open_ = Call{.request = std::move(waiting_.front().request)};
  waiting_.pop_front();
  open_id_ = open_->request.id;
  open_->request.id = 0;
  pass_on(harness_.session->begin(open_->request));
}

// Records the program's answer to the open reconcile, and gives it to the controller.
void Relay::pass_on(Result<Session::Answer> answer) {
  if (!answer.ok()) {
    harness_.session.reset();
    const Call call = close_call();
    return listener_.failed(call.request, answer.status());
  }

  if (auto* read = std::get_if<external::Read>(&*answer)) {
    open_->reads.push_back({.read = *read});
    read->reconcile = open_id_;
    link_->deliver({std::move(*read)}, {});
    return;
  }

  auto& decision = std::get<external::Decision>(*answer);
  Call call = close_call();
  call.decision = decision;
  decision.reconcile = open_id_;
  link_->deliver({std::move(decision)}, {});
  listener_.decided(call);
  harness_.record(std::move(call));
}

Call Relay::close_call() {
  SHOAL_CHECK(open_, "the program answers only while a reconcile is open");
  Call call = std::move(*open_);
  open_.reset();
  return call;
}

void Relay::abandon() {
  if (!open_) return;
  open_.reset();
  if (!harness_.session) return;

  // A program may end when a read fails. Only the test has caused that, so it is not a finding.
  const Status abandoned = harness_.session->abandon();
  if (abandoned.ok()) return;
  harness_.session.reset();
  (void)harness_.revive();
}

}  // namespace shoal::tester
