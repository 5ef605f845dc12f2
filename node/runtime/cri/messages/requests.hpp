#pragma once
// Translates the specs of the agent into requests of CRI. Pure.

#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/cri/messages/cri.hpp"
#include "node/runtime/spec.hpp"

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

// The pod's cgroup is <cgroup_parent>/pod<uid>. With a user namespace, root in the pod is
// `first_id` on the host.
v1::SandboxConfig sandbox_config(const SandboxSpec& spec, const std::string& node,
                                 const std::string& log_folder, CgroupDriver driver = {},
                                 uint32_t first_id = 0);
// Returns 0 if the sandbox has no user namespace.
uint32_t first_id_of(const v1::SandboxConfig& sandbox);

struct ContainerPlace {
  std::string sandbox_id;
  v1::SandboxConfig sandbox;
  std::string target_id;       // of ContainerSpec::target
  std::string seccomp_folder;  // contains the localhost profiles
  Pairs cgroup_files = {};     // further files of the container's cgroup, with cgroup v2
};
// The log path of the spec must be inside the log folder of the sandbox.
v1::CreateContainerRequest create_container_request(const ContainerSpec& spec,
                                                    const ContainerPlace& place);
v1::ResizeRequest resize_request(const std::string& id, const Resources& resources);

v1::Id id_request(const std::string& id);
// CRI counts whole seconds; durations are rounded up.
v1::StopRequest stop_request(const std::string& id, Duration grace);
v1::ExecSyncRequest exec_sync_request(const std::string& id,
                                      const std::vector<std::string>& command, Duration timeout);
v1::ExecRequest exec_request(const std::string& id, const StreamRequest& stream);
v1::AttachRequest attach_request(const std::string& id, const StreamRequest& stream);
v1::PortForwardRequest port_forward_request(const std::string& id, const StreamRequest& stream);

// These select the sandboxes, statistics or containers of a node; with a uid, those of one pod.
v1::FilteredRequest filtered_request(const std::string& node, const Uid& uid);
v1::ContainerListRequest list_containers_request(const std::string& node, const Uid& uid);

v1::ImageQuery image_query(const std::string& image);
v1::PullRequest pull_request(const std::string& image, const RegistryLogin& login);

// Returns the CNI network list for a node: a veth pair and a route for each pod, addresses from
// `pod_cidr` that are recorded in `address_folder`, and host ports. Service meshes chain their
// plugins into this list, so if `present` contains a list, only its range and its folder are
// changed.
std::string cni_config(const std::string& pod_cidr, const std::string& address_folder,
                       const std::string& present, uint32_t mtu = 0);

}  // namespace shoal::runtime::cri
