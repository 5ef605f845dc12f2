#include "node/runtime/cri/isolated_pull.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <mutex>
#include <thread>

#include "node/base/spawn/spawn.hpp"
#include "node/runtime/cri/pod_files.hpp"
#include "schema/base/text.hpp"

namespace shoal::runtime::cri {
namespace {

namespace fs = std::filesystem;

// These plugins would use paths of the node's containerd.
constexpr std::string_view temporary_config = R"(version = 2
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.cri.v1.images",
  "io.containerd.cri.v1.runtime", "io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt",
  "io.containerd.snapshotter.v1.aufs"]
)";

// The path of a socket must be short, so it is beside that of the node's containerd.
fs::path sockets_beside(const std::string& socket) {
  return fs::path(socket).parent_path() / "shoal-pulls";
}

void remove_folders(std::initializer_list<fs::path> folders) {
  std::error_code ignored;
  for (const auto& each : folders) fs::remove_all(each, ignored);
}

// Returns the environment of the process that listens on the socket, if it can be read.
std::optional<std::vector<std::string>> environment_behind(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const shim::Fd link(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  ucred peer{};
  socklen_t size = sizeof peer;
  if (connect(link.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      getsockopt(link.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.pid <= 1)
    return std::nullopt;
  const std::string text = shim::read_file(fmt::format("/proc/{}/environ", peer.pid));
  if (text.empty()) return std::nullopt;
  const auto variables = split_at(std::string_view(text).substr(0, text.size() - 1), '\0');
  return std::vector<std::string>(variables.begin(), variables.end());
}

class TemporaryContainerd {
 public:
  TemporaryContainerd(const CtrCall& call, const IsolatedPull& pull) : call_(call), pull_(pull) {
    static std::atomic<uint64_t> serial;
    remove_old_pulls(call.socket, pull.folder);
    const std::string name = std::to_string(++serial);
    root_ = pull.folder + "/" + name;
    state_ = sockets_beside(call.socket) / name;
    call_.socket = state_ + "/socket";
    if (pull.replaces_cri) call_.environment = environment_behind(call.socket);
    if (!call.snapshotter.empty() && call.snapshotter != "overlayfs")
      call_.snapshotter = "native";  // needs no configuration
  }
  ~TemporaryContainerd() {
    if (pid_ != 0) {
      kill(pid_, SIGKILL);
      TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
    }
    remove_folders({root_, state_});
  }

  // Watches the free space, because any tenant's registry may have claimed the size of the image.
  Status pull() {
    SHOAL_TRY(start());
    Status room;
    CtrCall watched = call_;
    watched.cancelled = [&] { return call_.cancelled() || !(room = check_room()).ok(); };
    const Status done = ctr_pull(watched, pull_.pull);
    return room.ok() ? done : room;
  }
  const CtrCall& call() const { return call_; }

 private:
  Status check_room() const {
    std::error_code unknown;  // the space is then the largest number
    if (fs::space(root_, unknown).available >> 20 >= pull_.free_mib_min) return {};
    return {Code::internal, fmt::format("no space left in {}, where {} MiB must stay free",
                                        pull_.folder, pull_.free_mib_min)};
  }

  // The process ends with this thread, and its mounts end with the process.
  Status start() {
    if (!shim::make_folders(root_, 0700) || !shim::make_folders(state_, 0700))
      return {Code::internal, shim::with_errno("cannot create " + root_)};
    SHOAL_TRY(check_room());
    SHOAL_TRY(write_driver_file(state_, "config.toml", std::string(temporary_config), 0600));
    SHOAL_ASSIGN(pid_,
                 node::spawn_program(
                     {.command = {"setpriv", "--pdeathsig=KILL", "unshare", "--mount", "containerd",
                                  "--config=" + state_ + "/config.toml", "--root=" + root_,
                                  "--state=" + state_ + "/state", "--address=" + call_.socket},
                      .files = {node::null_device, node::null_device, node::null_device},
                      .environment = {{fmt::format("PATH={}", getenv("PATH") ?: "/usr/bin")}}}));
    const MonoTime deadline = system_clock().mono() + call_.timeout;
    for (; access(call_.socket.c_str(), F_OK) != 0; std::this_thread::sleep_for(10ms)) {
      if (waitpid(pid_, nullptr, WNOHANG) != 0) pid_ = 0;
      if (pid_ == 0 || call_.cancelled() || system_clock().mono() > deadline)
        return {Code::internal, "cannot start a temporary containerd"};
    }
    return {};
  }

  CtrCall call_;
  const IsolatedPull& pull_;
  std::string root_, state_;
  pid_t pid_ = 0;
};

}  // namespace

void remove_old_pulls(const std::string& socket, const std::string& folder) {
  static std::once_flag first;
  std::call_once(first, [&] { remove_folders({folder, sockets_beside(socket)}); });
}

// The registry may serve another image than before, so success of the pull proves nothing.
Status prove_delivery(const CtrCall& call, const IsolatedPull& pull, const ImageParts& image) {
  TemporaryContainerd temporary(call, pull);
  SHOAL_TRY(temporary.pull());
  const CtrCall& there = temporary.call();
  Status found = run_ctr(there, {"content", "get", image.id});
  if (found.ok() && !image.layers.empty()) found = find_snapshot(there, image.chain_id());
  if (found.code() != Code::internal) return found;
  return {Code::invalid, "the registry has served another image the second time"};
}

}  // namespace shoal::runtime::cri
