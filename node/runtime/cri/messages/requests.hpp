#pragma once
// Encodes requests of CRI. Message names and field numbers are those of the package runtime.v1 in
// k8s.io/cri-api. Pure.

#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/cri/messages/message.hpp"

namespace shoal::runtime::cri {

// The driver ignores sandboxes and containers that lack this label with the name of its node.
inline constexpr const char* node_label = "shoal.dev/node";
inline constexpr const char* uid_label = "io.kubernetes.pod.uid";
inline constexpr const char* image_annotation = "shoal.dev/image";
// Followed by a number. Each value is the id of an image that the container mounts.
inline constexpr const char* volume_image_annotation = "shoal.dev/volume-image-";
inline constexpr const char* message_from_log_annotation = "shoal.dev/message-from-log";

// A pod with a user namespace gets this many user and group IDs of the host.
inline constexpr uint32_t ids_per_pod = 65536;

// Returns a PodSandboxConfig. The pod's cgroup is <cgroup_parent>/pod<uid>. With a user namespace,
// root in the pod is `first_id` on the host.
std::string sandbox_config(const SandboxSpec& spec, const std::string& node,
                           const std::string& log_folder, CgroupDriver driver = {},
                           uint32_t first_id = 0);
// Returns 0 if the sandbox has no user namespace.
uint32_t first_id_of(std::string_view sandbox_config);
std::string cgroup_of(std::string_view sandbox_config);
std::string log_folder_in(std::string_view sandbox_config);
Message run_sandbox_request(const std::string& sandbox_config, const std::string& handler);

struct ContainerPlace {
  std::string sandbox_id;
  std::string sandbox_config;
  std::string target_id;       // of ContainerSpec::target
  std::string seccomp_folder;  // contains the localhost profiles
  Pairs cgroup_files = {};     // further files of the container's cgroup, with cgroup v2
};
// The log path of the spec must be inside the log folder of the sandbox.
Message create_container_request(const ContainerSpec& spec, const ContainerPlace& place);
Message resize_request(const std::string& id, const Resources& resources);

// For all requests whose only field is the id of a sandbox or container.
Message id_request(const std::string& id);
Message verbose_status_request(const std::string& id);
// CRI counts whole seconds; durations are rounded up.
Message stop_request(const std::string& id, Duration grace);
Message exec_sync_request(const std::string& id, const std::vector<std::string>& command,
                          Duration timeout);
// Returns the method and its request.
std::pair<const char*, Message> stream_request(const std::string& id, const StreamRequest& stream);

Message list_sandboxes_request(const Pairs& labels);
Message list_containers_request(const Pairs& labels);
Message list_stats_request(const Pairs& labels);

Message image_request(const std::string& image);  // ImageStatus and RemoveImage
Message pull_request(const std::string& image, const RegistryLogin& login);

// Returns the CNI network list for a node: a veth pair and a route for each pod, addresses from
// `pod_cidr` that are recorded in `address_folder`, and host ports. Service meshes chain
// their plugins into this list, so only the range and the folder are changed in a `present` one.
std::string cni_config(const std::string& pod_cidr, const std::string& address_folder,
                       const std::string& present);

}  // namespace shoal::runtime::cri
