#include "actors/runtime/supervision/incarnation.hpp"

#include <caf/all.hpp>
#include <typeinfo>
#include <vector>

#include "actors/runtime/services/cpu.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "schema/actor/caller_runs.hpp"
#include "schema/actor/warms_up.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/work_mark.hpp"

namespace shoal {
namespace {

using WakeAtom = caf::atom_constant<caf::atom("wake")>;
using StopAtom = caf::atom_constant<caf::atom("stop")>;

caf::exit_reason to_exit_reason(Exit exit) {
  if (exit == Exit::normal) return caf::exit_reason::normal;
  return exit == Exit::shutdown ? caf::exit_reason::user_shutdown : caf::exit_reason::kill;
}

Exit from_exit_reason(const caf::error& reason) {
  if (!reason) return Exit::normal;
  return reason == caf::exit_reason::user_shutdown ? Exit::shutdown : Exit::failure;
}

class Handle final : public IncarnationHandle {
 public:
  Handle(bool supervisor, std::shared_ptr<Mailbox> mailbox)
      : supervisor_(supervisor), mailbox_(std::move(mailbox)) {}
  void set(const caf::actor& incarnation) {
    incarnation_ = caf::actor_cast<caf::actor_addr>(incarnation);
  }

  void stop() override {
    // A supervisor has to end its children first and needs to handle messages for that.
    if (supervisor_) {
      auto end = std::make_shared<ChildEvent>();
      end->what = ChildEvent::What::end_yourself;
      return SupervisorRef(mailbox_).send_unbounded(std::shared_ptr<const ChildEvent>(end));
    }
    if (auto incarnation = caf_actor()) {
      caf::anon_send<caf::message_priority::high>(incarnation, StopAtom::value);
    }
  }
  void kill() override { send_exit(Exit::failure); }
  void dismiss() override { send_exit(Exit::shutdown); }
  void wake() override {
    if (auto incarnation = caf_actor()) caf::anon_send(incarnation, WakeAtom::value);
  }

 private:
  caf::actor caf_actor() const { return caf::actor_cast<caf::actor>(incarnation_); }
  void send_exit(Exit exit) const {
    // The high priority lets this message overtake all waiting ones.
    if (auto incarnation = caf_actor()) {
      caf::anon_send<caf::message_priority::high>(
          incarnation, caf::exit_msg{incarnation.address(), to_exit_reason(exit)});
    }
  }

  const bool supervisor_;
  const std::shared_ptr<Mailbox> mailbox_;
  caf::actor_addr incarnation_;
};

class Incarnation : public caf::event_based_actor {
 public:
  Incarnation(caf::actor_config& config, IncarnationSetup setup, std::shared_ptr<Handle> handle)
      : caf::event_based_actor(config), setup_(std::move(setup)), handle_(std::move(handle)) {}

  caf::behavior make_behavior() override;
  void on_exit() override {
    end(Exit::failure, "killed");
    exited_.store(true, std::memory_order_release);
  }
  ~Incarnation() override { (void)exited_.load(std::memory_order_acquire); }

 private:
  bool is_on_wrong_thread() const;
  void on_wake();
  bool start();
  void process();
  // These return false if the incarnation has ended.
  bool handle(FaultInterceptor* interceptor);
  bool handle_under_faults(const Injections::List& faults, uint8_t stage);
  void run(const Letter& letter);
  void report_if_started();
  void note_if_working();
  void end(Exit exit, const std::string& reason);
  void report(const std::string& reason);
  // Runs `action`. Returns false if it threw an exception, which ended this incarnation.
  template <class Action>
  bool guarded(Action action);

  IncarnationSetup setup_;
  std::shared_ptr<Handle> handle_;
  std::unique_ptr<Context> context_;
  Reentry self_;
  std::unique_ptr<ActorBase> body_;
  const WorksOnObject* object_ = nullptr;    // a base of body_, if it has one
  const WarmsUp* warms_up_ = nullptr;        // the same
  const RunsOnCaller* on_caller_ = nullptr;  // the same
  std::unique_ptr<Letter> in_hand_;
  MonoTime now_;  // in process(): the end of the last handler
  // For a crash report. A process can have 100,000 actors, so these are smaller than
  // HandledMessage.
  struct Recent {
    std::string_view name;
    TraceId trace;
    MonoTime at;
  };
  std::vector<Recent> last_;  // oldest first
  bool quarantined_ = false;
  bool has_handled_ = false;  // a message; jobs of earlier incarnations do not count
  bool working_ = false;
  bool ended_ = false;
  // Any thread may run the destructor. CAF's reference count orders that after on_exit(), but
  // ThreadSanitizer cannot see it there.
  std::atomic<bool> exited_ = false;
};

caf::behavior Incarnation::make_behavior() {
  set_exit_handler(
      [this](caf::exit_msg& message) { end(from_exit_reason(message.reason), "killed"); });
  return {[this](WakeAtom) { on_wake(); },
          [this](StopAtom) {
            if (body_ && !guarded([this] { body_->stopped(); })) return;
            end(Exit::shutdown, "shutdown");
          }};
}

bool Incarnation::is_on_wrong_thread() const {
  return CallerRuns::is_running() && !(on_caller_ && on_caller_->may_run_on_caller());
}

void Incarnation::on_wake() {
  const ActorScope scope(self_);
  const LogScope log_scope(setup_.path);
  if (ended_) return;
  if (is_on_wrong_thread()) return caf::anon_send(this, WakeAtom::value);
  thread_local CpuMeter meter(system_clock(), thread_cpu_clock());
  const bool measures = !setup_.injections->setup.deterministic;
  if (measures) meter.begin();
  if (body_ || start()) process();
  if (measures) setup_.record->add_cpu_time(meter.end());
}

template <class Action>
bool Incarnation::guarded(Action action) {
  try {
    action();
    return true;
  } catch (const ActorDeath& death) {
    end(Exit::failure, death.why);
  } catch (const std::exception& error) {
    end(Exit::failure, std::string("exception: ") + error.what());
  } catch (...) {
    end(Exit::failure, "unknown exception");
  }
  return false;
}

// Returns false if the previous incarnation is still attached to the mailbox, or if the start
// failed.
bool Incarnation::start() {
  auto wake = [incarnation = caf::actor(this)] { caf::anon_send(incarnation, WakeAtom::value); };
  auto generation = setup_.spec.mailbox->attach(std::move(wake), *setup_.clock);
  if (!generation) return false;
  context_ = std::make_unique<Context>(
      Context::World{setup_.path, setup_.spec.mailbox, *generation, setup_.clock, setup_.timers,
                     setup_.spawner, setup_.seed, setup_.blocking_pool, setup_.scheduler});
  self_ = context_->reentry();
  const TraceScope scope({{}, setup_.record->message_id(0)});
  Status started;
  if (!guarded([&] {
        body_ = setup_.spec.make(*context_);
        object_ = dynamic_cast<const WorksOnObject*>(body_.get());
        warms_up_ = dynamic_cast<const WarmsUp*>(body_.get());
        on_caller_ = dynamic_cast<const RunsOnCaller*>(body_.get());
        const WorkMark mark(object_);
        started = body_->start();
      })) {
    return false;
  }
  if (!started.ok()) {
    end(Exit::failure, "start: " + started.to_string());
    return false;
  }
  setup_.record->running(*generation, setup_.clock->wall());
  setup_.injections->reach(*setup_.record, Milestone::started, *generation);
  report_if_started();
  if (context_->stopping()) end(Exit::normal, "done");
  return !ended_;
}

void Incarnation::process() {
  RunningPage* page = setup_.running_page;
  now_ = setup_.clock->mono();
  const MonoTime until = now_ + batch_time_max;
  for (size_t i = 0; i < batch_messages_max && now_ < until; ++i) {
    // Read before the letter is taken, so that the letter cannot overtake those which an ending
    // fault returns.
    auto faults = setup_.injections->any() ? setup_.injections->list() : nullptr;
    // A fault must not block the links or the disk.
    if (is_on_wrong_thread() || (faults && CallerRuns::is_running())) break;
    auto [returned, stage] = setup_.record->take_returned();
    if (returned) faults = setup_.injections->list();  // it may come from a new fault
    in_hand_ = returned ? std::move(returned) : setup_.spec.mailbox->take();
    if (!in_hand_) return note_if_working();
    if (page) page->begin(setup_.path, in_hand_->id);
    const bool alive = faults ? handle_under_faults(*faults, stage) : handle(nullptr);
    if (page) page->end();
    if (!alive) return;
    in_hand_ = nullptr;
    note_if_working();
  }
  caf::anon_send(this, WakeAtom::value);
}

bool Incarnation::handle(FaultInterceptor* interceptor) {
  const Letter& letter = *in_hand_;
  const MonoTime began = setup_.clock->mono();
  if (last_.size() == crash_messages_max) last_.erase(last_.begin());
  last_.push_back({letter.name, letter.trace, began});
  setup_.record->begin(letter, began);
  const TraceScope scope({letter.trace, setup_.record->message_id(letter.id)});
  if (setup_.tap->active())
    setup_.tap->observe(setup_.path, context_->generation(), letter,
                        *setup_.injections->setup.registry, *setup_.clock);
  if (interceptor) interceptor->in_handler();
  if (!guarded([&] { run(letter); })) return false;
  now_ = setup_.clock->mono();
  setup_.record->finish(now_);
  report_if_started();
  if (!context_->stopping()) return true;
  in_hand_ = nullptr;
  end(Exit::normal, "done");
  return false;
}

bool Incarnation::handle_under_faults(const Injections::List& faults, uint8_t stage) {
  FaultInterceptor interceptor(faults, setup_.record, stage);
  interceptor.before_handler(in_hand_);
  if (in_hand_ && !handle(&interceptor)) return false;
  if (interceptor.death().empty()) {
    interceptor.after_handler(in_hand_);
    return true;
  }
  in_hand_ = nullptr;  // its handler has returned
  end(Exit::failure, interceptor.death());
  return false;
}

void Incarnation::run(const Letter& letter) {
  const WorkMark mark(object_);
  if (letter.generation != 0 && letter.generation != context_->generation()) return;
  // A dynamic_cast would search the base classes of every message.
  if (typeid(letter) == typeid(JobLetter))
    static_cast<const JobLetter&>(letter).run();
  else
    body_->receive(letter);
  has_handled_ = true;
}

void Incarnation::report_if_started() {
  if (!setup_.monitor.started) return;
  if (setup_.spec.rules.type == ChildType::supervisor && !warms_up_->warm()) return;
  std::exchange(setup_.monitor.started, nullptr)();
}

void Incarnation::note_if_working() {
  if (working_ || (warms_up_ && !warms_up_->warm())) return;
  if (!has_handled_ && setup_.record->waiting() > 0) return;
  working_ = true;
  setup_.injections->reach(*setup_.record, has_handled_ ? Milestone::working : Milestone::idle);
}

void Incarnation::report(const std::string& reason) {
  CrashReport report;
  report.path = setup_.path;
  report.kind = setup_.spec.kind;
  report.generation = context_ ? context_->generation() : 0;
  report.reason = reason;
  report.at = setup_.clock->wall();
  for (const auto& [name, trace, at] : last_) report.last.push_back({std::string(name), trace, at});
  report.quarantined = quarantined_;
  setup_.record->crashed(report);
  const LogScope scope(setup_.path);
  const TraceScope trace({last_.empty() ? TraceId{} : last_.back().trace, 0});
  log_warning("actor_died", {{"kind", report.kind},
                             {"reason", reason},
                             {"message", last_.empty() ? "" : last_.back().name},
                             {"quarantined", quarantined_}});
  if (*setup_.on_crash) (*setup_.on_crash)(report);
}

// Every incarnation ends here, whatever the reason. None of its code runs after detach().
void Incarnation::end(Exit exit, const std::string& reason) {
  if (ended_) return;
  ended_ = true;
  if (in_hand_ && exit == Exit::failure) {
    quarantined_ = setup_.spec.mailbox->put_back(std::move(in_hand_));
  }
  in_hand_ = nullptr;
  if (exit == Exit::failure) {
    setup_.injections->reach(*setup_.record, Milestone::died,
                             context_ ? context_->generation() : 0);
    report(reason);
  }
  // The destructor of a service joins threads, so it can hang like a handler.
  if (setup_.running_page) setup_.running_page->begin(setup_.path, 0);
  body_ = nullptr;
  if (setup_.running_page) setup_.running_page->end();
  if (context_) setup_.spec.mailbox->detach();
  context_ = nullptr;
  setup_.record->ended(handle_.get());
  quit(to_exit_reason(exit));
}

}  // namespace

std::shared_ptr<IncarnationHandle> spawn_incarnation(caf::actor_system& system,
                                                     IncarnationSetup setup) {
  auto handle =
      std::make_shared<Handle>(setup.spec.rules.type == ChildType::supervisor, setup.spec.mailbox);
  const auto record = setup.record;
  setup.alive->fetch_add(1);
  auto on_end = [ended = std::exchange(setup.monitor.ended, nullptr),
                 alive = setup.alive](const caf::error& reason) {
    ended(from_exit_reason(reason));
    alive->fetch_sub(1);  // last, because the system may be destroyed at once
  };
  caf::actor incarnation = system.spawn<Incarnation, caf::lazy_init>(std::move(setup), handle);
  // With monitor(), the down message would move the supervisor to the scheduler of this child.
  incarnation->attach_functor(std::move(on_end));
  // A kill must find the CAF actor as soon as it finds the handle.
  handle->set(incarnation);
  record->starting(handle);
  caf::anon_send(incarnation, WakeAtom::value);
  return handle;
}

}  // namespace shoal
