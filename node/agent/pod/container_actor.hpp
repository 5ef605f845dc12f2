#pragma once
// ContainerActor carries out the orders of its pod's actor for one container: it starts an attempt,
// runs its hooks, and stops it. It decides nothing. Its restart does not disturb the container,
// because a start can be repeated, and ContainerActorState prevents a second hook or stop signal.

#include "node/agent/parts/node_parts.hpp"
#include "node/agent/pod/pod_events.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

// Identifies the container of a ContainerActor or a ProbeActor.
struct PodContainer {
  std::shared_ptr<const NodeParts> node;
  std::shared_ptr<const PodName> pod;
  PodRef pod_actor;
  std::string name;
  std::string field;  // see field_of()

  runtime::ContainerKey key(uint32_t attempt) const { return {pod->uid, name, attempt}; }
  // Runs a probe or a hook once. An error means that there is no result; it does not count as a
  // failure of the container.
  void run(const Check& check, uint32_t attempt, Duration timeout, Reply<CheckOutcome> reply) const;
};

// The start, stop and hooks that are in progress. This state survives restarts of the actor. Only
// one incarnation uses it at a time.
struct ContainerActorState {
  struct HookRun {
    uint64_t serial;
    uint32_t attempt;
    std::shared_ptr<const Hook> hook;
    MonoTime deadline;
    MonoTime due;          // when to try again, to end a sleep, or to stop waiting for an answer
    bool awaited = false;  // a try is in progress
  };
  struct Stop {
    uint64_t serial;
    uint32_t attempt;
    Duration grace;
    MonoTime end;
    std::optional<MonoTime> retry_at = {};
  };

  uint64_t serials = 0;
  std::optional<uint32_t> started;  // the last attempt whose start has succeeded
  std::unique_ptr<StartAttempt> start;
  std::unique_ptr<HookRun> post_start, pre_stop;
  std::unique_ptr<Stop> stop;
};

class ContainerActor final : public Actor<ContainerActor, ContainerMail>, public WorksOnObject {
 public:
  ContainerActor(Context& context, std::shared_ptr<const PodContainer> container,
                 std::shared_ptr<ContainerActorState> state);
  Status start() override;
  void on(const StartAttempt& m);
  void on(const StopAttempt& m);
  void on(const ForgetAttempts&);
  void on(const HookAnswered& m);
  void on(const StopRefused& m);
  void on(const DevicesPrepared& m);
  void on(const ServersAnswered& m);
  void on(const Launched& m);
  void on(const WorkDue&) { do_due_work(); }

 private:
  using HookRun = ContainerActorState::HookRun;
  using LaunchPtr = std::shared_ptr<const Launch>;

  void prepare_devices();
  void await_servers();
  void launch();
  std::unique_ptr<HookRun> plan_run(std::shared_ptr<const Hook> hook, uint32_t attempt,
                                    Duration timeout);
  void do_due_work();
  void continue_hook(HookRun& run);
  void hook_ended(const HookRun& run, const CheckOutcome& outcome);
  void send_stop(Duration grace);
  const AgentSetup& setup() const { return *container_->node->setup; }

  const std::shared_ptr<const PodContainer> container_;
  const std::shared_ptr<ContainerActorState> state_;
  PodEvents events_;
  std::optional<TimerId> timer_;
};

}  // namespace shoal::agent
