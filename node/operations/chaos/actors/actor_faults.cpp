#include "node/operations/chaos/actors/actor_faults.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <sstream>

#include "actors/runtime/supervision/system.hpp"
#include "node/operations/chaos/actors/injection_plan.hpp"
#include "schema/base/actor_path.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "storage/replica/apply_page.hpp"

namespace shoal::chaos {
namespace {

constexpr std::string_view supervisor_memo = "supervisor";

// The answer to the creation of a fault passes through these actors.
constexpr std::string_view answering_actors[] = {"api", "chaos", "links", "peer-listener"};

// The ledger is saved only between the calls of a Family, so a fault that strikes in an actor
// leaves this file. It has the time, the actor and the message in three lines.
bool save_trigger(const std::string& file, const Trigger& trigger) {
  const std::string text = fmt::format("{}\n{}\n{}\n", trigger.at.time_since_epoch().count(),
                                       trigger.actor, trigger.message);
  const Fd fd(open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!fd) return false;
  return write(fd.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

std::optional<Trigger> load_trigger(const std::string& file) {
  std::istringstream lines(read_file(file));
  int64_t at_ns = 0;
  Trigger trigger;
  if (!getline(lines >> at_ns >> std::ws, trigger.actor)) return std::nullopt;
  getline(lines, trigger.message);
  trigger.at = MonoTime(Duration(at_ns));
  return trigger;
}

class ActorFaults final : public Family {
 public:
  explicit ActorFaults(ActorFaultsSetup setup) : setup_(std::move(setup)) {
    if (!setup_.crash) setup_.crash = [] { kill(getpid(), SIGKILL); };
  }

  Status prepare(ActiveFault& fault) override;
  bool interrupts_answer(const live::FaultSpec& spec) const override;
  Status begin(ActiveFault& fault) override;
  void observe(ActiveFault& fault) override;
  Status end(ActiveFault& fault) override;
  Status adopt(ActiveFault& fault) override;

 private:
  struct Running {
    InjectionSpec plan;
    Evidence earlier = {};                      // from previous processes
    std::shared_ptr<Injection> injection = {};  // null if it was not injected again
    std::optional<Trigger> struck = {};         // in a previous process
  };
  std::string trigger_file(const ActiveFault& fault) const {
    return fmt::format("{}/triggered-{}-{}", setup_.memory_folder, fault.id,
                       fault.armed.time_since_epoch().count());
  }
  Running& add(const ActiveFault& fault) {
    return running_[fault.id] = {plan_injection(fault, fault.memo == supervisor_memo),
                                 fault.evidence};
  }
  void inject(ActiveFault& fault, Running& running);

  ActorFaultsSetup setup_;
  std::map<uint64_t, Running> running_;  // by the id of the fault
};

Status ActorFaults::prepare(ActiveFault& fault) {
  const auto target = setup_.system().find(fault.spec.actor);
  if (!setup_.message_types.empty())
    SHOAL_TRY(check_message_types(fault.spec, setup_.message_types));
  SHOAL_TRY(check_actor_fault(fault.spec, target ? &*target : nullptr));
  fault.memo = target->supervisor ? supervisor_memo : "";
  return {};
}

bool ActorFaults::interrupts_answer(const live::FaultSpec& spec) const {
  // All writes that follow the answer must count.
  if (spec.moment && spec.moment->beforeWrite != 0) return false;
  return spec.type == "CrashProcess" || std::ranges::any_of(answering_actors, [&](auto name) {
           return is_at_or_below(spec.actor, fmt::format("{}/{}", spec.node, name));
         });
}

Status ActorFaults::begin(ActiveFault& fault) {
  if (running_.contains(fault.id)) return {};
  inject(fault, add(fault));
  return {};
}

void ActorFaults::inject(ActiveFault& fault, Running& running) {
  running.plan.on_trigger = [effect = running.plan.effect, file = trigger_file(fault),
                             page = setup_.apply_page,
                             crash = setup_.crash](const Trigger& trigger) {
    // Without the file, each new process would crash again.
    if (!save_trigger(file, trigger) || effect == Effect::kill) return;
    replica::excuse_death(page, true);  // the guard may end a spin with SIGKILL too
    if (effect == Effect::crash) crash();
  };
  running.injection = setup_.system().inject(running.plan);
  observe(fault);
}

void ActorFaults::observe(ActiveFault& fault) {
  const auto found = running_.find(fault.id);
  if (found == running_.end()) return;
  const Running& running = found->second;
  if (running.injection) {
    running.injection->retry_kill();
    fault.evidence = evidence_of(running.plan, running.injection->report(), running.earlier);
  } else if (running.struck) {
    // The actor that was struck may have been a short-lived one below the target.
    auto actor = setup_.system().find(running.struck->actor);
    if (!actor) actor = setup_.system().find(running.plan.path);
    fault.evidence = evidence_after_restart(running.plan.effect, *running.struck,
                                            actor ? &*actor : nullptr, running.earlier);
  }
}

Status ActorFaults::end(ActiveFault& fault) {
  const auto found = running_.find(fault.id);
  if (found == running_.end()) return {};
  if (found->second.injection) found->second.injection->end();
  observe(fault);
  const bool spun = found->second.plan.effect == Effect::spin;
  running_.erase(found);
  const auto spins = [](const auto& other) { return other.second.plan.effect == Effect::spin; };
  if (spun && std::ranges::none_of(running_, spins))
    replica::excuse_death(setup_.apply_page, false);
  unlink(trigger_file(fault).c_str());
  return {};
}

Status ActorFaults::adopt(ActiveFault& fault) {
  if (running_.contains(fault.id)) return {};
  ++fault.evidence.counters["processRestarts"];
  Running& running = add(fault);
  if (happens_once(running.plan.effect)) {
    running.struck = load_trigger(trigger_file(fault));
    if (running.struck) {
      observe(fault);
      return Status();
    }
    if (!fault.spec.moment)
      return {Code::unavailable, "shoald was restarted before the fault had struck"};
  } else if (fault.evidence.triggered) {
    running.plan.handling.clear();
  }
  if (setup_.system().true_clock().mono() < fault.ends) inject(fault, running);
  return {};
}

}  // namespace

std::unique_ptr<Family> make_actor_faults(ActorFaultsSetup setup) {
  return std::make_unique<ActorFaults>(std::move(setup));
}

}  // namespace shoal::chaos
