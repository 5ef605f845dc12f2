#include "node/base/spawn/spawn.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "node/base/c_strings.hpp"

namespace shoal::node {
namespace {

class SpawnSettings {
 public:
  SpawnSettings() {
    posix_spawn_file_actions_init(&actions_);
    posix_spawnattr_init(&attributes_);
  }
  ~SpawnSettings() {
    for (const int copy : copies_) close(copy);
    posix_spawnattr_destroy(&attributes_);
    posix_spawn_file_actions_destroy(&actions_);
  }
  SpawnSettings(const SpawnSettings&) = delete;

  // Returns 0 or an errno.
  int start(const Spawn& spawn, pid_t& pid) {
    if (const int error = pass_files(spawn.files)) return error;
    if (!spawn.folder.empty())
      if (const int error = posix_spawn_file_actions_addchdir_np(&actions_, spawn.folder.c_str()))
        return error;
    set_attributes(spawn.leads);
    const std::string& path = spawn.path.empty() ? spawn.command.at(0) : spawn.path;
    return posix_spawnp(&pid, path.c_str(), &actions_, &attributes_,
                        c_strings(spawn.command).data(),
                        spawn.environment ? c_strings(*spawn.environment).data() : environ);
  }

 private:
  int pass_files(const std::vector<int>& files) {
    const int count = static_cast<int>(files.size());
    for (int target = 0; target < count; ++target) {
      int source = files[target];
      if (source != null_device && source < target) {  // an earlier step has replaced it
        source = fcntl(source, F_DUPFD_CLOEXEC, count);
        if (source < 0) return errno;
        copies_.push_back(source);
      }
      const int error =
          source == null_device
              ? posix_spawn_file_actions_addopen(&actions_, target, "/dev/null", O_RDWR, 0)
              : posix_spawn_file_actions_adddup2(&actions_, source, target);
      if (error != 0) return error;
    }
    return posix_spawn_file_actions_addclosefrom_np(&actions_, count);
  }

  void set_attributes(Spawn::Leads leads) {
    sigset_t signals;
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(&attributes_, &signals);
    sigaddset(&signals, SIGPIPE);
    if (leads != Spawn::Leads::nothing) sigfillset(&signals);
    posix_spawnattr_setsigdefault(&attributes_, &signals);
    short flags = POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF;
    if (leads == Spawn::Leads::group) flags |= POSIX_SPAWN_SETPGROUP;
    if (leads == Spawn::Leads::session) flags |= POSIX_SPAWN_SETSID;
    posix_spawnattr_setflags(&attributes_, flags);
  }

  posix_spawn_file_actions_t actions_;
  posix_spawnattr_t attributes_;
  std::vector<int> copies_;
};

}  // namespace

Result<pid_t> spawn_program(const Spawn& spawn) {
  pid_t pid = 0;
  const int error = SpawnSettings().start(spawn, pid);
  if (error == 0) return pid;
  return Status(error == ENOENT ? Code::not_found : Code::internal, std::strerror(error));
}

}  // namespace shoal::node
