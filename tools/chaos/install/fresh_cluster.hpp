#pragma once
// FreshCluster is a local cluster that exists only as long as this object. A separate process
// creates and removes it, so it also disappears if this process is killed. Not thread safe.

#include <sys/types.h>

#include <memory>

#include "schema/base/fd.hpp"
#include "tools/chaos/install/applier.hpp"
#include "tools/chaos/install/installation.hpp"

namespace shoal::chaos {

class FreshCluster {
 public:
  // Returns a name for the clusters of this process, and points $KUBECONFIG to it, so that no
  // command of the user reaches another cluster. Call it once, before any thread is started. Fails
  // if this machine or this user cannot run containers.
  static Result<std::string> reserve();

  // Starts the cluster, installs the application and waits until it is ready. `objects` are the
  // result of read_manifests(). Errors: unavailable if the cluster does not start or the wait is
  // interrupted, and conflict if the application cannot be installed or does not become ready.
  static Result<std::unique_ptr<FreshCluster>> start(const std::string& name,
                                                     const Installation& installation,
                                                     const json::Array& objects,
                                                     const InstallControl& control);
  // Blocks until everything is removed, including the processes that the setup has left running.
  ~FreshCluster();

  const std::string& kubeconfig() const { return kubeconfig_; }  // its text
  // The namespaces that have running pods, sorted.
  const std::vector<std::string>& namespaces() const { return namespaces_; }

 private:
  FreshCluster() = default;
  Status bring_up(const std::string& name, int64_t nodes);
  Status run_setup(const std::string& command, MonoTime deadline, const InstallControl& control);

  // The process that creates the cluster, and removes it when `lifeline_` is closed. 0 if it has
  // not been started.
  pid_t keeper_ = 0;
  Fd lifeline_;  // a socket that is the keeper's stdin and stdout
  // The shell of the setup command, or 0. It leads a process group, and is not reaped before that
  // group is killed, so that no other process can get its ID.
  pid_t setup_ = 0;
  std::string kubeconfig_;
  std::vector<std::string> namespaces_;
};

}  // namespace shoal::chaos
