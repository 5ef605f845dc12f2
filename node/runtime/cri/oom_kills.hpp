#pragma once
// containerd can miss an OOM kill, because systemd removes the cgroup of a container as soon as it
// is empty. With cgroup v2, the cgroup of the pod counts the kill too, and a kill ends the whole
// container, unless it is in a nested cgroup. So a container that SIGKILL has ended ran out of
// memory if that count has risen since the driver last created or stopped a container of the pod,
// and no other container explains it. With cgroup v1, the count of the pod stays 0.
//
// The state is in files, so a restart does not change an answer. All functions block. If a file
// cannot be read or written, the reason that the runtime reports stands.

#include <string>

#include "node/runtime/spec.hpp"
#include "node/runtime/state.hpp"

namespace shoal::runtime::cri {

// The OOM kills of one pod.
class OomKills {
 public:
  // `folder` is the driver's folder of the pod. `counter` is the shim::oom_file() of its cgroup.
  OomKills(std::string folder, std::string counter)
      : folder_(std::move(folder)), counter_(std::move(counter)) {}

  // Keeps the kills so far from being attributed to a container that ends later.
  void dismiss_earlier() const;
  // `reported` is the exit according to the runtime.
  bool have_ended(const ContainerKey& container, const Exit& reported) const;
  void forget(const ContainerKey& container) const;

 private:
  int64_t count() const;

  const std::string folder_, counter_;
};

}  // namespace shoal::runtime::cri
