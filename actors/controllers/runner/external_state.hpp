#pragma once
// ExternalState is the state that the actors of one external controller share with each other and
// with its ProgramLink. It outlives their incarnations. Thread safe.

#include <mutex>

#include "actors/controllers/decision/decision.hpp"
#include "actors/controllers/runner/actor_table.hpp"
#include "actors/controllers/runner/cpu_share.hpp"
#include "actors/controllers/runner/open_reconciles.hpp"

namespace shoal::controllers {

class ExternalState {
 public:
  explicit ExternalState(ExternalOptions options);

  const decision::Scope scope;
  // The key of the Controller object. A crash or a stall on something that the program has sent
  // counts against this object, because the program may send the same data for every primary
  // object.
  const std::string controller_key;
  ProgramSender to_program;
  const ExternalOptions options;  // without `send`, which `to_program` holds
  OpenReconciles reconciles{to_program, options.bounds.decided_bytes_max};
  ActorTable actors{to_program, options.bounds};
  CpuShare cpu;
  // Only the shard uses this. It has no empty memories.
  std::map<ObjectName, std::shared_ptr<const decision::Memory>> memories;

  ControllerReport report() const;
  void publish(ControllerReport report);

 private:
  mutable std::mutex mutex_;
  ControllerReport report_;
};

}  // namespace shoal::controllers
