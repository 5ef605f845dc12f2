#pragma once
// Pods implements the operations of Runtime on sandboxes and containers as sequences of CRI calls.
// Its tasks run on the client's loop. The caller must not create or remove parts of the same pod
// concurrently, and must not list concurrently.

#include <map>

#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/pod_files.hpp"

namespace shoal::runtime::cri {

// These keep the list of one pod's containers below the size of the largest message of gRPC.
inline constexpr size_t containers_of_pod_max = 1000, image_mounts_of_container_max = 64;

class Pods {
 public:
  Pods(Client& client, const CriOptions& options,
       const shim::CgroupLayout& cgroups = shim::host_cgroups())
      : client_(client),
        options_(options),
        files_(std::make_shared<const PodFiles>(options, cgroups)) {}

  Task<Result<std::string>> run_sandbox(SandboxSpec spec);
  Task<Status> limit_sandbox(Uid uid, Resources limits);
  Task<Status> remove_sandbox(Uid uid);
  Task<bool> has_sandbox(Uid uid);  // does not ask the runtime
  Task<Result<std::vector<SandboxStatus>>> list();

  // Sets `id` as soon as the container exists, even if its start fails afterwards.
  Task<Status> start_container(Uid uid, ContainerSpec spec, std::string& id);
  Task<Status> stop_container(ContainerKey key, Duration grace);
  Task<Status> resize_container(ContainerKey key, Resources resources);
  Task<Status> remove_container(ContainerKey key);
  Task<Result<ExecResult>> exec_sync(ContainerKey key, std::vector<std::string> command,
                                     Duration timeout);
  Task<Result<std::string>> stream_url(StreamRequest request);
  Task<Result<std::vector<ContainerStats>>> stats(Uid uid);

  // Returns the containers of one pod. With an empty uid, returns those of the node.
  Task<Result<std::vector<ListedContainer>>> containers(Uid uid);
  // Likewise, returns the ids or digests of the images that containers run or mount.
  Task<Result<std::vector<std::string>>> used_images(Uid uid);
  enum class Detail : uint8_t { brief, with_pid };
  Task<Result<ContainerStatus>> inspect(ContainerKey key, std::string id,
                                        Detail detail = Detail::brief);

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

  // Calls a function of PodFiles in the blocking pool. The calls for one pod keep their order, also
  // if the task of an earlier one was cancelled.
  // Each pod holds at most one thread, and the files are on the node's own disk.
  template <class Function, class... Arguments>
  auto on_disk(const Uid& pod, Function function, Arguments... arguments) {
    return in_pool(client_.loop(), *options_.pool, {"cri-files", pod},
                   [=, files = files_] { return std::invoke(function, *files, arguments...); });
  }
  // Lists each pod separately, if `failure` says that the list for the whole node was too large.
  template <class T>
  Task<Result<std::vector<T>>> pod_by_pod(Status failure,
                                          Task<Result<std::vector<T>>> (Pods::*of_pod)(Uid));
  Task<Result<RuntimeFacts>> runtime_facts();
  Task<Result<std::vector<Sandbox>>> sandboxes(Uid uid);
  Task<Result<std::string>> ready_sandbox(Uid uid);
  Task<Result<std::string>> address(std::string sandbox_id);
  Task<Result<std::string>> create_sandbox(SandboxSpec spec);
  Task<Status> add_address(Sandbox& sandbox, Listed& next);
  Task<Status> add_container(Sandbox& sandbox, const ListedContainer& container, Listed& next);
  Task<Result<std::string>> find(ContainerKey key);
  Task<Result<std::string>> create_container(Uid uid, ContainerSpec spec, std::string target_id);

  Client& client_;
  const CriOptions& options_;
  const std::shared_ptr<const PodFiles> files_;
  Listed listed_;
  std::set<std::string> resized_;  // ids whose entries in listed_ are out of date
};

}  // namespace shoal::runtime::cri
