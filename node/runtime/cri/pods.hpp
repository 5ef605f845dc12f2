#pragma once
// Pods implements the operations of Runtime on sandboxes and containers as blocking sequences of
// CRI calls. Thread safe, but the caller must not create or remove parts of the same pod
// concurrently.

#include <map>

#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/cri_runtime.hpp"
#include "node/runtime/host/cgroup.hpp"

namespace shoal::runtime::cri {

class Pods {
 public:
  Pods(Client& client, const CriOptions& options) : client_(client), options_(options) {}

  // sandboxes.cpp
  Result<std::string> run_sandbox(const SandboxSpec& spec);
  Status limit_sandbox(const Uid& uid, const Resources& limits) const;
  Status remove_sandbox(const Uid& uid);
  bool has_sandbox(const Uid& uid) const;  // does not ask the runtime
  Result<std::vector<SandboxStatus>> list();

  // containers.cpp
  // Sets `id` as soon as the container exists, even if its start fails afterwards.
  Status start_container(const Uid& uid, ContainerSpec spec, std::string& id);
  Status stop_container(const ContainerKey& key, Duration grace) const;
  Status resize_container(const ContainerKey& key, const Resources& resources);
  Status remove_container(const ContainerKey& key);
  Result<ExecResult> exec_sync(const ContainerKey& key, const std::vector<std::string>& command,
                               Duration timeout) const;
  Result<std::string> stream_url(const StreamRequest& request) const;
  Result<std::vector<ContainerStats>> stats(const Uid& uid) const;

  // Returns the node's containers; with a uid, those of one pod.
  Result<std::vector<ListedContainer>> containers(const Uid& uid = {}) const;
  enum class Detail : uint8_t { brief, with_pid };
  Result<ContainerStatus> inspect(const ContainerKey& key, const std::string& id,
                                  Detail detail = Detail::brief) const;

  // Convert between the runtime's ids and ContainerStatus::id.
  std::string public_id(const std::string& id) const {
    return client_.version().first + "://" + id;
  }
  static std::string own_id(const std::string& id) { return id.substr(id.rfind('/') + 1); }

 private:
  // The last result of list(), by id. It saves one call for each sandbox and container.
  struct Listed {
    std::map<std::string, std::string> addresses;
    std::map<std::pair<std::string, State>, ContainerStatus> containers;
  };

  Pairs labels(const Uid& uid) const;
  Result<std::vector<Sandbox>> sandboxes(const Uid& uid = {}) const;
  Result<std::string> ready_sandbox(const Uid& uid) const;
  Result<std::string> address(const std::string& sandbox_id) const;
  Status check_cgroup_driver(std::string_view verbose_status, const std::string& handler) const;
  // Returns what the runtime offers, or an error if that is less than what is required.
  Result<Protections> protections(std::string_view verbose_status, const std::string& handler,
                                  const std::vector<Requirement>& requirements) const;
  Status check_protections(const Uid& uid, ContainerSpec& spec) const;
  Result<uint32_t> free_ids() const;
  Result<std::string> store_config(const SandboxSpec& spec);
  Result<std::string> create_sandbox(const SandboxSpec& spec);
  Status add_containers(Sandbox& sandbox, const std::vector<ListedContainer>& all, Listed& next);
  Result<std::string> find(const ContainerKey& key) const;
  Result<std::string> create_container(const Uid& uid, ContainerSpec spec, std::string target_id);
  Status add_own_mounts(const Uid& uid, ContainerSpec& spec) const;
  std::string folder(const Uid& uid) const { return options_.pods_dir + "/" + uid + "/cri"; }
  std::string stored_config(const Uid& uid) const;

  Client& client_;
  const CriOptions& options_;
  const shim::CgroupLayout cgroups_ = shim::host_cgroups();
  std::mutex ids_mutex_;  // held from the choice of a pod's IDs until its config is stored
  std::mutex listed_mutex_;
  Listed listed_;
};

// Writes a file of the driver atomically and creates its folder.
Status write_driver_file(const std::string& folder, const std::string& name,
                         std::string_view content, unsigned mode);

}  // namespace shoal::runtime::cri
