#pragma once
// SandboxQuery asks the container runtime for its sandboxes, but waits only briefly for the answer,
// so that a runtime that hangs does not delay NetworkPolicies. The query is the message
// ListSandboxes, and its reply only fulfils a promise. Not thread safe.

#include <future>

#include "node/network/network.hpp"

namespace shoal::network {

class SandboxQuery {
 public:
  explicit SandboxQuery(const NetworkSetup& setup)
      : runtime_(setup.runtime), clock_(*setup.writer.clock) {}

  // Begins a query unless one is open, and returns its result if there is one. Omits sandboxes
  // whose interface has changed since the query began, because their address may have a new owner.
  std::optional<Result<std::vector<Sandbox>>> poll(const PodRoutes& routes);
  bool is_open() const { return answer_.valid(); }
  bool has_result() const;
  void cancel() { answer_ = {}; }

 private:
  const runtime::RuntimeRef runtime_;
  const Clock& clock_;
  std::future<Result<std::vector<Sandbox>>> answer_;
  PodRoutes routes_;
  MonoTime deadline_{};
};

}  // namespace shoal::network
