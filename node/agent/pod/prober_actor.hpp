#pragma once
// ProberActor sends the requests of all TCP, HTTP and gRPC probes and hooks of a node, on one I/O
// loop. A request that hangs costs a socket, and delays only requests of the same pod. If the actor
// dies, open requests end without an outcome.

#include <map>

#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/task_limiter.hpp"
#include "node/agent/parts/pod.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

// The limit for concurrent probe requests of one pod. Its hooks have a separate limit of this size,
// because they may take long and must not delay its probes.
inline constexpr size_t pod_network_checks_max = 16;

class ProberActor final : public Actor<ProberActor, ProberMail> {
 public:
  using Actor::Actor;
  Status start() override;
  void on(const RunNetworkCheck& m);
  void on(const EndNetworkChecks& m);

 private:
  struct PodChecks {
    const std::shared_ptr<IoLoop> loop;
    TaskLimiter probes{loop, pod_network_checks_max}, hooks{loop, pod_network_checks_max};
    TaskGroup tasks{loop};
  };

  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  std::map<Uid, PodChecks> pods_;
};

}  // namespace shoal::agent
