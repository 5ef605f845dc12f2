#pragma once
// ProbeActor runs one probe of a container. It has the timer, counts the results, and notifies the
// pod's actor only when the verdict changes. After a restart it asks that actor for its order,
// which contains the last verdict; only the count of results in a row is lost.

#include "node/agent/pod/container_actor.hpp"

namespace shoal::agent {

class ProbeActor final : public Actor<ProbeActor, ProbeMail>, public WorksOnObject {
 public:
  ProbeActor(Context& context, std::shared_ptr<const PodContainer> container, ProbeKind kind);
  Status start() override;
  void on(const StartProbing& m);
  void on(const StopProbing&);
  void on(const ProbeDue& m);
  void on(const ProbeAnswered& m);

 private:
  void probe_at(MonoTime time);
  bool is_routine(const ProbeAnswered& m) const;
  void count(const CheckOutcome& outcome);
  void note_error(const ProbeAnswered& m);
  void report();
  const AgentSetup& setup() const { return *container_->node->setup; }

  const std::shared_ptr<const PodContainer> container_;
  const ProbeKind kind_;
  PodEvents events_;
  std::shared_ptr<const ProbePlan> plan_;  // null: idle
  uint32_t attempt_ = 0;
  uint64_t orders_ = 0;  // results for earlier orders are ignored
  ProbeStreak streak_;
  std::optional<MonoTime> unknown_since_;  // the start of the first try in a row without a result
  ProbeVerdict reported_;                  // the last verdict that the pod's actor knows
  std::optional<TimerId> timer_;
};

}  // namespace shoal::agent
