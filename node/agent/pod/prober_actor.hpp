#pragma once
// ProberActor sends the requests of all TCP, HTTP and gRPC probes and hooks of a node, on one I/O
// loop. A request that hangs costs a socket. If the actor dies, open requests end without an
// outcome.

#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/turns.hpp"
#include "node/agent/parts/pod.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

// Hooks have a limit of their own, because they may take long and must not delay probes.
inline constexpr size_t network_checks_max = 512;

class ProberActor final : public Actor<ProberActor, ProberMail> {
 public:
  using Actor::Actor;
  ~ProberActor() override;
  Status start() override;
  void on(const RunNetworkCheck& m);

 private:
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  Turns probes_{loop_, network_checks_max}, hooks_{loop_, network_checks_max};
  TaskGroup checks_{loop_};
};

}  // namespace shoal::agent
