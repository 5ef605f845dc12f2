#pragma once
// Decodes responses of CRI; see requests.hpp. All functions accept any bytes. Pure.

#include <set>

#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/cri/messages/message.hpp"
#include "node/runtime/protections.hpp"
#include "node/runtime/runtime.hpp"

namespace shoal::runtime::cri {

// For all responses whose first field is an id or a URL.
std::string read_id(std::string_view response);

struct Sandbox {
  std::string id;
  SandboxStatus status;  // without address and containers
};
std::vector<Sandbox> read_sandboxes(std::string_view list);  // oldest first
std::string read_address(std::string_view sandbox_status);

enum class State : uint8_t { created, running, exited, unknown };

struct ListedContainer {
  std::string id, sandbox_id;
  ContainerKey key;
  State state = State::unknown;
};
std::vector<ListedContainer> read_containers(std::string_view list);  // sorted by key
// Returns ids or digests of the images that the listed containers run or mount.
std::set<std::string> read_used_images(std::string_view list);

struct Container {
  // Without id and termination message. Only a verbose response has the pid. If the start was
  // interrupted because its caller died, the state is `created`.
  ContainerStatus status;
  bool message_from_log = false;
};
Container read_container(std::string_view container_status);

ExecResult read_exec(std::string_view exec_sync);
std::vector<ContainerStats> read_stats(std::string_view list);

struct StoredImage {
  Image image;
  std::vector<std::string> digests;
  bool pinned = false;
  std::vector<std::string> tags = {};
};
std::optional<Image> read_image(std::string_view image_status);
std::vector<StoredImage> read_images(std::string_view list);
// Returns the full name of the image from the error of a pull; empty if it is not there.
std::string read_pulled_name(std::string_view error);
std::string read_image_folder(std::string_view image_fs_info);
std::string read_sandbox_image(std::string_view verbose_status);  // empty if it is not reported

// Returns the driver that containerd uses for a handler (empty: the default one). Returns nothing
// for other runtimes, and for handlers that do not use the shim of runc.
std::optional<CgroupDriver> read_cgroup_driver(std::string_view verbose_status,
                                               std::string_view handler);

Features read_features(std::string_view status);

// The security modules that are enabled in the node's kernel.
struct SecurityModules {
  bool apparmor = false, selinux = false;
};
// Returns what the runtime can apply with a handler (empty: the default one). Features that a
// runtime does not report count as missing.
Protections read_protections(std::string_view verbose_status, std::string_view handler,
                             SecurityModules kernel);

// Returns the name and the version of the runtime.
std::pair<std::string, std::string> read_version(std::string_view version);
// Returns why the runtime or its network is not ready; empty if they are.
std::string read_problem(std::string_view status);

}  // namespace shoal::runtime::cri
