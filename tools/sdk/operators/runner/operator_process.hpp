#pragma once
// OperatorProcess starts and restarts the operator of a trial, with a kubeconfig for the proxy.
// Not thread safe.

#include "tools/sdk/operators/runner/fault_proxy.hpp"
#include "tools/sdk/operators/runner/trial.hpp"

namespace shoal::operators {

class OperatorProcess {
 public:
  // The arguments must outlive it.
  OperatorProcess(const TestSettings& settings, const std::string& folder, TestCluster& cluster,
                  FaultProxy& proxy)
      : settings_(settings), folder_(folder), cluster_(cluster), proxy_(proxy) {}

  // Kills the operator and deletes its leader lock, so that the next process need not wait for the
  // lock to expire.
  void kill();
  Status start();  // the operator must not be running

  std::optional<pid_t> pid() const;  // unset after kill()
  // Returns how the operator has ended by itself, with its last output.
  std::optional<std::string> ended();

 private:
  std::string kubeconfig(const std::string& token) const;

  const TestSettings& settings_;
  const std::string& folder_;
  TestCluster& cluster_;
  FaultProxy& proxy_;
  std::unique_ptr<project::Process> process_;
};

}  // namespace shoal::operators
