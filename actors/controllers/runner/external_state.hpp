#pragma once
// ExternalState is what the actors of one external controller have in common. It outlives their
// incarnations.

#include <atomic>
#include <map>
#include <memory>

#include "actors/controllers/decision/decision.hpp"
#include "actors/controllers/runner/cpu_share.hpp"
#include "actors/controllers/runner/program_link.hpp"

namespace shoal::controllers {

class ExternalState {
 public:
  ExternalState(ExternalOptions options, std::shared_ptr<ProgramLink> link);

  const decision::Scope scope;
  // The key of the Controller object. A crash or a stall on something that the program has sent
  // counts against this object, because the program may send the same data for every primary
  // object.
  const std::string controller_key;
  const ExternalOptions options;
  const std::shared_ptr<ProgramLink> link;
  CpuShare cpu;
  // The size of the objects that the program may not have received yet. Each ExternalReconcile adds
  // its own part.
  std::atomic<size_t> unanswered_bytes = 0;
  // Only the shard uses this. It has no empty memories.
  std::map<ObjectName, std::shared_ptr<const decision::Memory>> memories;
};

}  // namespace shoal::controllers
