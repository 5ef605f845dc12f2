#include "tools/machines/local/containerd.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "schema/base/files.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::local {
namespace {

// Returns an empty string if the plugins are not installed.
std::string cni_plugin_folder() {
  for (std::string folder : {"/usr/lib/cni", "/opt/cni/bin", "/usr/libexec/cni"})
    if (access((folder + "/ptp").c_str(), X_OK) == 0) return folder;
  return {};
}

std::string registry_address(const ClusterPlan& plan) {
  const std::string& address = plan.switch_address;
  return fmt::format("{}:{}", address.substr(0, address.find('/')), registry_port);
}

// Identifies the process that restarts containerd.
std::string keeper_file(const NodePlan& node) {
  return node.folder + "/containerd.keeper";
}

// restrict_oom_score_adj is needed where root lacks CAP_SYS_RESOURCE, as on many CI machines.
//
// containerd refuses mirrors unless config_path is empty, and 2.2.1 replaces a missing or empty one
// with its default. It overlooks the key in capitals there, but its parser accepts it.
constexpr std::string_view containerd_config = R"(version = 2
root = {root}
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[debug]
level = "warn"
[plugins."io.containerd.grpc.v1.cri"]
restrict_oom_score_adj = true
enable_unprivileged_ports = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "{plugins}"
conf_dir = {networks}
[plugins."io.containerd.grpc.v1.cri".registry]
CONFIG_PATH = ""
[plugins."io.containerd.grpc.v1.cri".registry.mirrors."*"]
endpoint = ["http://{registry}"]
)";

// containerd, runc and CNI keep state at fixed paths. Like the state of a real machine's /run, it
// must be separate for each node and disappear when the node dies.
Status mount_private_state(const NodePlan& node) {
  std::error_code error;
  for (const char* folder : {"/run", "/var/lib/cni"}) {
    std::filesystem::create_directories(folder, error);
    if (mount("shoal", folder, "tmpfs", 0, "mode=755") != 0) return errno_status(folder);
  }
  // The manifests of drivers and log collectors name these paths. Their content survives the node.
  for (const std::filesystem::path path : {"/var/lib/kubelet", "/var/log"}) {
    const auto own = node.folder / path.filename();
    for (const auto& folder : {own, path}) std::filesystem::create_directories(folder, error);
    if (mount(own.c_str(), path.c_str(), nullptr, MS_BIND, nullptr) != 0)
      return errno_status(path.string());
  }
  // For mountPropagation. The mounts are private already, so nothing propagates to the host.
  if (mount("none", "/", nullptr, MS_REC | MS_SHARED, nullptr) == 0) return {};
  return errno_status("making mounts shared");
}

}  // namespace

Status check_container_programs() {
  if (geteuid() != 0)
    return {Code::bad_request, "--runtime cri needs root; --runtime process works without it"};
  auto missing = [](const std::string& what) {
    return Status(Code::not_found,
                  "--runtime cri needs " + what + "; install it, or run tools/setup in a clone");
  };
  for (const char* program : {"containerd", "runc", "busybox", "python3"})
    if (!run({"sh", "-c", "command -v $0", program}).ok()) return missing(program);
  return cni_plugin_folder().empty() ? missing("the CNI plugins") : Status();
}

Status start_registry(const ClusterPlan& plan) {
  const std::string program = executable_folder() + "/shoal-images";
  const std::string images = "--folder=" + plan.folder + "/images";
  SHOAL_TRY(run({program, images, "build", "pause", "busybox"}));
  return run({"env", registry_marker(plan), "nsenter", "--net=/run/netns/" + plan.network_namespace,
              program, images, "serve", "--detach", registry_address(plan)})
      .status();
}

std::string registry_marker(const ClusterPlan& plan) {
  return "SHOAL_LOCAL_REGISTRY=" + plan.folder;
}

Status start_containerd(const ClusterPlan& plan, const NodePlan& node) {
  std::error_code error;
  const auto root = std::filesystem::weakly_canonical(node.folder + "/containerd", error);
  if (error) return {Code::internal, node.folder + ": " + error.message()};
  const std::string config = node.folder + "/containerd.toml";
  SHOAL_TRY(write_private_file(
      config, fmt::format(fmt::runtime(containerd_config), fmt::arg("root", json_quoted(root)),
                          fmt::arg("plugins", cni_plugin_folder()),
                          fmt::arg("networks", json_quoted(cni_config_folder(node))),
                          fmt::arg("registry", registry_address(plan)))));
  SHOAL_TRY(mount_private_state(node));
  Launch start;
  start.command = {"sh", "-c", "while :; do containerd --config \"$0\"; sleep 1; done", config};
  start.environment = {"NO_PROXY=*"};
  start.log_file = node.folder + "/containerd.log";
  SHOAL_ASSIGN(const ProcessId keeper, launch(start));
  return write_private_file(keeper_file(node),
                            fmt::format("{} {}", keeper.pid, keeper.start_ticks));
}

Result<bool> join_containerd(const NodePlan& node) {
  ProcessId keeper;
  if (!(std::ifstream(keeper_file(node)) >> keeper.pid >> keeper.start_ticks) || !is_alive(keeper))
    return false;
  std::error_code error;
  const auto folder = std::filesystem::current_path(error);
  const Fd mounts(open(fmt::format("/proc/{}/ns/mnt", keeper.pid).c_str(), O_RDONLY | O_CLOEXEC));
  if (setns(mounts.get(), CLONE_NEWNS) != 0)
    return errno_status("entering the mounts of containerd");
  std::filesystem::current_path(folder, error);
  return true;
}

std::string cni_config_folder(const NodePlan& node) {
  return node.folder + "/cni";
}

}  // namespace shoal::local
