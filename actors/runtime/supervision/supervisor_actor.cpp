#include "actors/runtime/supervision/supervisor_actor.hpp"

#include <optional>

#include "schema/base/log/logging.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {
namespace {

std::vector<ChildRules> rules_of(const SupervisorActor::Table& table) {
  std::map<uint64_t, ChildRules> in_order;
  for (const auto& [id, entry] : table.specs) in_order[entry.first] = entry.second.rules;
  std::vector<ChildRules> rules;
  for (auto& [place, r] : in_order) rules.push_back(std::move(r));
  return rules;
}

}  // namespace

// It has a lock because threads that are not actors start children too, such as that of the links.
class RegisteredSpecs {
 public:
  uint64_t add(ActorSpec spec) {
    const Lock lock(mutex_);
    specs_.emplace(++last_number_, std::move(spec));
    return last_number_;
  }
  std::optional<ActorSpec> find(uint64_t number) const {
    const Lock lock(mutex_);
    const auto found = specs_.find(number);
    if (found == specs_.end()) return std::nullopt;
    return found->second;
  }
  void remove(uint64_t number) {
    Specs::node_type gone;  // its destructor may run any code, so it outlives the lock
    const Lock lock(mutex_);
    gone = specs_.extract(number);
  }

 private:
  using Specs = std::map<uint64_t, ActorSpec>;

  mutable Mutex mutex_;
  Specs specs_ GUARDED_BY(mutex_);
  uint64_t last_number_ GUARDED_BY(mutex_) = 0;
};

SupervisorRef::SupervisorRef(std::shared_ptr<Mailbox> mailbox)
    : Ref<SupervisorMail>(std::move(mailbox)), specs_(std::make_shared<RegisteredSpecs>()) {}

// A reply is also answered when its message is refused or lost, so no spec stays registered.
StartChild SupervisorRef::register_spec(ActorSpec spec, Reply<Done> reply) const {
  std::string id = spec.rules.id;
  const uint64_t number = specs_->add(std::move(spec));
  const auto answered = [specs = specs_, number, reply = std::move(reply)](Result<Done> result) {
    specs->remove(number);
    reply.answer(std::move(result));
  };
  return StartChild{std::move(id), number, Reply<Done>(answered)};
}

Delivery SupervisorRef::start_child(ActorSpec spec, Reply<Done> reply) const {
  if (!specs_) return Delivery::refused_closed;
  return send(register_spec(std::move(spec), std::move(reply)));
}

void SupervisorRef::start_child_unbounded(ActorSpec spec, Reply<Done> reply) const {
  if (specs_) send_unbounded(register_spec(std::move(spec), std::move(reply)));
}

SupervisorRef make_supervisor_ref() {
  return SupervisorRef(std::make_shared<Mailbox>(supervisor_letters_max));
}

ActorSpec supervisor(std::string id, SupervisorFlags flags, std::vector<ActorSpec> children,
                     SupervisorRef ref) {
  ActorSpec spec;
  spec.rules.id = std::move(id);
  spec.rules.type = ChildType::supervisor;
  spec.rules.shutdown = Shutdown::wait_for_ever();
  spec.kind = "Supervisor";
  spec.mailbox = ref.mailbox();
  auto table = std::make_shared<SupervisorActor::Table>();
  for (auto& child : children) table->add(std::move(child));
  spec.make = [flags, table,
               registered = ref.specs()](Context& context) -> std::unique_ptr<ActorBase> {
    return std::make_unique<SupervisorActor>(context, flags, table, registered);
  };
  return spec;
}

void SupervisorActor::Table::add(ActorSpec spec) {
  std::string id = spec.rules.id;
  specs[id] = {next++, std::move(spec)};
}

SupervisorActor::SupervisorActor(Context& context, SupervisorFlags flags,
                                 std::shared_ptr<Table> table,
                                 std::shared_ptr<const RegisteredSpecs> registered)
    : Actor(context),
      table_(std::move(table)),
      registered_(std::move(registered)),
      state_(make_supervisor_state(flags, rules_of(*table_))) {}

// Children are still running only if the supervisor was killed or crashed. They are killed with it.
// Children of the next incarnation attach to the same mailboxes, and therefore wait until the old
// ones have ended.
SupervisorActor::~SupervisorActor() {
  for (auto& [id, run] : runs_) {
    if (!run.incarnation) continue;
    run.incarnation->kill();
    const ActorSpec* child = spec(id);
    if (!child || child->rules.restart != Restart::temporary) continue;
    child->mailbox->close();
    context().spawner().forget(path_of(id));
    table_->specs.erase(id);
  }
}

Status SupervisorActor::start() {
  step(std::nullopt);
  return {};
}

const ActorSpec* SupervisorActor::spec(const std::string& id) const {
  auto at = table_->specs.find(id);
  return at == table_->specs.end() ? nullptr : &at->second.second;
}

void SupervisorActor::on(const StartChild& m) {
  const auto& id = m.id;
  if (spec(id)) return m.reply.answer(Status(Code::already_exists, "child " + id + " exists"));
  if (state_.ending) return m.reply.answer(Status(Code::unavailable, "the supervisor is ending"));
  auto child = registered_->find(m.spec);
  if (!child) return;  // a repeated message, which has been answered
  const ChildRules rules = child->rules;
  child->mailbox->reopen();
  table_->add(std::move(*child));
  runs_[id].started.push_back(m.reply);
  step(AddChild{rules});
}

void SupervisorActor::on(const StopChild& m) {
  if (!spec(m.id)) return m.reply.answer(Status(Code::not_found, "no child " + m.id));
  runs_[m.id].ended.push_back(m.reply);
  step(RemoveChild{m.id});
}

void SupervisorActor::on(const std::shared_ptr<const ChildEvent>& child_event) {
  if (child_event->what == ChildEvent::What::end_yourself) return step(EndSupervisor{});
  if (child_event->parent_generation != context().generation()) return;
  auto run = runs_.find(child_event->id);
  if (run == runs_.end() || run->second.number != child_event->run) return;
  if (child_event->what == ChildEvent::What::started) {
    for (auto& reply : std::exchange(run->second.started, {})) reply.answer(Done{});
    return step(ChildStarted{child_event->id});
  }
  run->second.incarnation = nullptr;
  run->second.number = 0;
  if (child_event->exit == Exit::failure)
    context().spawner().death_noticed(path_of(child_event->id));
  step(ChildEnded{child_event->id, child_event->exit});
}

void SupervisorActor::step(const std::optional<SupervisorEvent>& event) {
  auto decision = decide(std::move(state_), event, context().now(), context().random().next());
  state_ = std::move(decision.state);
  for (const auto& action : decision.actions) {
    std::visit([this](const auto& a) { carry_out(a); }, action);
  }
}

void SupervisorActor::carry_out(const StartChildNow& action) {
  const ActorSpec* child = spec(action.id);
  if (!child) return;
  ChildEvent child_event;
  child_event.id = action.id;
  child_event.parent_generation = context().generation();
  child_event.run = ++next_run_;
  Run& run = runs_[action.id];
  run.number = child_event.run;
  const auto send = [self = self(), child_event](ChildEvent::What what, Exit exit) {
    auto event = std::make_shared<ChildEvent>(child_event);
    event->what = what;
    event->exit = exit;
    self.send_unbounded(std::shared_ptr<const ChildEvent>(std::move(event)));
  };
  ChildMonitor monitor{.started = [send] { send(ChildEvent::What::started, Exit::normal); },
                       .ended = [send](Exit exit) { send(ChildEvent::What::ended, exit); }};
  run.incarnation = context().spawner().spawn(*child, path_of(action.id), std::move(monitor),
                                              context().random().seed(), context().scheduler());
}

void SupervisorActor::carry_out(const StopChildNow& action) {
  auto run = runs_.find(action.id);
  if (run == runs_.end() || !run->second.incarnation) return;
  if (!action.how.infinity && action.how.grace <= Duration::zero())
    return run->second.incarnation->dismiss();
  run->second.incarnation->stop();
  if (action.how.infinity) return;
  auto kill = [weak = std::weak_ptr(run->second.incarnation)] {
    if (auto incarnation = weak.lock()) incarnation->kill();
  };
  context().later(action.how.grace, std::move(kill), "grace");
}

void SupervisorActor::carry_out(const RetryLater& action) {
  auto due = [this, id = action.id] { step(RetryDue{id}); };
  if (action.delay <= Duration::zero()) return context().reentry().post(due, "retry");
  context().later(action.delay, due, "retry");
}

void SupervisorActor::carry_out(const ForgetChild& action) {
  if (const ActorSpec* child = spec(action.id)) child->mailbox->close();
  context().spawner().forget(path_of(action.id));
  table_->specs.erase(action.id);
  auto run = runs_.extract(action.id);
  if (run.empty()) return;
  for (auto& reply : run.mapped().ended) reply.answer(Done{});
}

void SupervisorActor::carry_out(const MarkDegraded& action) {
  if (action.degraded)
    log_error("actor_degraded", {{"child", path_of(action.id)}});
  else
    log_info("actor_recovered", {{"child", path_of(action.id)}});
  context().spawner().mark_degraded(path_of(action.id), action.degraded);
}

void SupervisorActor::carry_out(const EndSelf&) {
  context().stop();
}

}  // namespace shoal
