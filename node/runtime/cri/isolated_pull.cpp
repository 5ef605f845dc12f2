#include "node/runtime/cri/isolated_pull.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <mutex>
#include <thread>

#include "node/runtime/cri/pod_files.hpp"
#include "node/spawn/spawn.hpp"

namespace shoal::runtime::cri {
namespace {

namespace fs = std::filesystem;

// These plugins would use paths of the node's containerd.
constexpr std::string_view temporary_config = R"(version = 2
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.cri.v1.images",
  "io.containerd.cri.v1.runtime", "io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt",
  "io.containerd.snapshotter.v1.aufs"]
)";

class TemporaryContainerd {
 public:
  // The path of a socket must be short, so it is beside that of the node's containerd.
  TemporaryContainerd(const CtrCall& call, const std::string& folder) : call_(call) {
    const fs::path sockets = fs::path(call.socket).parent_path() / "shoal-pulls";
    static std::once_flag first;
    static std::atomic<uint64_t> serial;
    std::call_once(first, [&] { remove_folders({folder, sockets}); });  // left by a crash
    const std::string name = std::to_string(++serial);
    root_ = folder + "/" + name;
    state_ = sockets / name;
    call_.socket = state_ + "/socket";
    if (call.snapshotter != "overlayfs") call_.snapshotter = "native";  // needs no configuration
  }
  ~TemporaryContainerd() {
    if (pid_ != 0) {
      kill(pid_, SIGKILL);
      TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
    }
    remove_folders({root_, state_});
  }

  Status pull(const CtrPull& pull) {
    SHOAL_TRY(start());
    return ctr_pull(call_, pull);
  }
  const CtrCall& call() const { return call_; }

 private:
  static void remove_folders(std::initializer_list<fs::path> folders) {
    std::error_code ignored;
    for (const auto& each : folders) fs::remove_all(each, ignored);
  }

  // The process ends with this thread, and its mounts end with the process.
  Status start() {
    if (!shim::make_folders(root_, 0700) || !shim::make_folders(state_, 0700))
      return {Code::internal, shim::with_errno("cannot create " + root_)};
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
  std::string root_, state_;
  pid_t pid_ = 0;
};

}  // namespace

// The registry may serve another image than before, so success of the pull proves nothing.
Status prove_delivery(const CtrCall& call, const IsolatedPull& pull, const ImageParts& image) {
  TemporaryContainerd temporary(call, pull.folder);
  SHOAL_TRY(temporary.pull(pull.pull));
  const CtrCall& there = temporary.call();
  Status found = run_ctr(there, {"content", "get", image.id});
  if (found.ok() && !image.layers.empty())
    found = run_ctr(there,
                    {"snapshots", "--snapshotter=" + there.snapshotter, "info", image.chain_id()});
  if (found.code() != Code::internal) return found;
  return {Code::invalid, "the registry has served another image the second time"};
}

Result<std::shared_ptr<shim::Fd>> pull_to_archive(const CtrCall& call, const IsolatedPull& pull) {
  TemporaryContainerd temporary(call, pull.folder);
  SHOAL_TRY(temporary.pull(pull.pull));
  auto archive =
      std::make_shared<shim::Fd>(open(pull.folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  if (!*archive) return Status(Code::internal, shim::with_errno("cannot write in " + pull.folder));
  SHOAL_TRY(run_ctr(temporary.call(), {"images", "export", "-", pull.pull.name},
                    {.output = archive->get()}));
  lseek(archive->get(), 0, SEEK_SET);
  return archive;
}

}  // namespace shoal::runtime::cri
