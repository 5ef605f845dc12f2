#pragma once
// Translates responses of CRI into the values of the agent. All functions accept any values. Pure.

#include <set>

#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/cri/messages/cri.hpp"
#include "node/runtime/runtime.hpp"

namespace shoal::runtime::cri {

struct Sandbox {
  std::string id;
  SandboxStatus status;  // without address and containers
};
std::vector<Sandbox> read_sandboxes(const v1::SandboxList& list);  // oldest first

enum class State : uint8_t { created, running, exited, unknown };

struct ListedContainer {
  std::string id, sandbox_id;
  ContainerKey key;
  State state = State::unknown;
};
std::vector<ListedContainer> read_containers(const v1::ContainerList& list);  // sorted by key
// Returns ids or digests of the images that the listed containers run or mount.
std::set<std::string> read_used_images(const v1::ContainerList& list);

struct Container {
  // Without id and termination message. Only a verbose response has the pid. If the start was
  // interrupted because its caller died, the state is `created`.
  ContainerStatus status;
  bool message_from_log = false;
};
Container read_container(const v1::ContainerStatusResponse& response);

ExecResult read_exec(const v1::ExecSyncResponse& response);
std::vector<ContainerStats> read_stats(const v1::StatsList& list);

// Every list of images contains the user name of each image, so its length must be limited.
inline constexpr size_t image_user_bytes_max = 1024;

struct StoredImage {
  Image image;
  std::vector<std::string> digests;
  bool pinned = false;
  std::vector<std::string> tags = {};

  std::vector<std::string> names() const;  // the digests, and then the tags
  bool is_oversized() const { return image.user.size() > image_user_bytes_max; }
};
std::optional<StoredImage> read_image(const v1::ImageStatusResponse& response);
std::vector<StoredImage> read_images(const v1::ImageListResponse& list);
// Returns nothing unless the response is verbose, and each layer has a SHA-256 digest.
std::optional<std::vector<std::string>> read_diff_ids(const v1::ImageStatusResponse& response);
// Returns the full name of the image from the error of a pull; empty if it is not there.
std::string read_pulled_name(std::string_view error);
// Whether a pull of CRI or ctr has failed before it downloaded anything.
bool has_not_resolved(const Status& failure);
bool lacks_disk_space(const Status& failure);
std::string read_image_folder(const v1::ImageDisks& disks);

// Returns the driver that containerd uses for a handler (empty: the default one). Returns nothing
// for other runtimes, and for handlers that do not use the shim of runc.
std::optional<CgroupDriver> read_cgroup_driver(const v1::StatusResponse& verbose_status,
                                               std::string_view handler);

Features read_features(const v1::StatusResponse& status);

// The security modules that are enabled in the node's kernel.
struct SecurityModules {
  bool apparmor = false, selinux = false;
};
// Returns what the runtime can apply with a handler (empty: the default one). Features that a
// runtime does not report count as missing.
Protections read_protections(const v1::StatusResponse& verbose_status, std::string_view handler,
                             SecurityModules kernel);

// Returns why the runtime or its network is not ready; empty if they are.
std::string read_problem(const v1::StatusResponse& status);

// Returns whether a container could not be created or started because its sandbox has died. For a
// moment, containerd still lists such a sandbox as ready.
bool has_lost_sandbox(const Status& failure);

}  // namespace shoal::runtime::cri
