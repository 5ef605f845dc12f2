#pragma once
// PodFiles keeps the files and cgroups that the driver has for each pod. The driver's folder of a
// pod contains the file "config", which CreateContainer needs again, the file "handler", and the
// file "hosts". "hosts" is written last; if it is missing, the creation of the sandbox was
// interrupted. OomKills has its files there, too. All functions block. Thread safe for different
// pods.

#include "node/runtime/cri/cri_runtime.hpp"
#include "node/runtime/cri/messages/requests.hpp"
#include "node/runtime/cri/oom_kills.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::runtime::cri {

// The answer of the runtime to a verbose Status, and its name and version.
struct RuntimeFacts {
  v1::StatusResponse status;
  std::string name;
};

class PodFiles {
 public:
  explicit PodFiles(CriOptions options, shim::CgroupLayout cgroups = shim::host_cgroups())
      : options_(std::move(options)), cgroups_(std::move(cgroups)) {}

  Result<std::set<Uid>> pods() const;  // includes those whose sandbox is being created
  bool has_sandbox(const Uid& uid) const;
  // Marks sandboxes as not ready if their creation was interrupted.
  std::vector<Sandbox> check_sandboxes(std::vector<Sandbox> all) const;
  // Checks that the runtime can run the pod, stores its config, and creates its cgroup.
  Result<v1::RunSandboxRequest> prepare_sandbox(const SandboxSpec& spec,
                                                const RuntimeFacts& runtime) const;
  Status finish_sandbox(const SandboxSpec& addressed) const;
  Status limit_sandbox(const Uid& uid, const Resources& limits) const;
  Status remove_sandbox(const Uid& uid) const;

  // Creates the folder of the log and the file of the termination message. `runtime` is needed only
  // if the container has requirements or recursively read-only mounts.
  Result<v1::CreateContainerRequest> prepare_container(
      const Uid& uid, ContainerSpec spec, ContainerPlace place,
      const std::optional<RuntimeFacts>& runtime) const;
  Status link_log(const v1::CreateContainerRequest& created, const std::string& id) const;
  // Keeps the SIGKILL at the end of a grace period from being mistaken for an earlier OOM kill.
  Status prepare_stop(const Uid& uid) const;
  // Adds the termination message, and an OOM kill that the runtime has missed.
  Exit complete_exit(const ContainerKey& key, const Container& exited) const;
  Status remove_container(const ContainerKey& key, const std::string& log_path) const;

 private:
  std::string folder(const Uid& uid) const { return options_.pods_dir + "/" + uid + "/cri"; }
  Result<v1::SandboxConfig> stored_config(const Uid& uid) const;
  Result<uint32_t> free_ids() const;
  Result<v1::SandboxConfig> store_config(const SandboxSpec& spec) const EXCLUDES(ids_mutex_);
  Status add_own_mounts(const Uid& uid, ContainerSpec& spec) const;
  std::string termination_message(const ContainerKey& key, const Container& exited) const;
  OomKills oom_kills(const Uid& uid) const;

  const CriOptions options_;
  const shim::CgroupLayout cgroups_;
  // Serializes the choice of a pod's IDs and the storing of its config. It guards no memory.
  mutable Mutex ids_mutex_;
};

// Writes a file of the driver atomically and creates its folder.
Status write_driver_file(const std::string& folder, const std::string& name,
                         std::string_view content, unsigned mode);

}  // namespace shoal::runtime::cri
