#include "node/replicated/daemon_process.hpp"

#include <sys/stat.h>
#include <sys/syscall.h>

#include "actors/runtime/services/service.hpp"

namespace shoal::replicated {
namespace {

constexpr off_t daemon_log_bytes_max = 1 << 20;

void bound_log(const std::string& path) {
  struct stat log{};
  if (stat(path.c_str(), &log) == 0 && log.st_size > daemon_log_bytes_max)
    std::ignore = truncate(path.c_str(), 0);
}

// Killing this actor must not kill the daemon. Otherwise a kill of `machine` on several nodes would
// stop all volumes, and the damage limits of chaos runs do not count kills of actors.
ActorSpec daemon_actor(const std::string& kind) {
  return service(kind, "CephDaemon", [](Context&) -> Result<std::unique_ptr<Service>> {
    return std::make_unique<Service>();
  });
}

}  // namespace

std::optional<pid_t> lock_holder(const std::string& path) {
  const Fd file(open((path + ".lock").c_str(), O_RDONLY | O_CLOEXEC));
  if (!file && errno == ENOENT) return std::nullopt;

  struct flock lock{.l_type = F_WRLCK};
  if (!file || fcntl(file.get(), F_GETLK, &lock) != 0) return 0;
  if (lock.l_type == F_UNLCK) return std::nullopt;
  return lock.l_pid;
}

bool ProcessWatch::runs(const SyncRun& run, const std::string& path) {
  bound_log(path + ".log");
  process_.reset();
  const std::optional<pid_t> pid = lock_holder(path);
  if (!pid) return false;

  // guard::open_process() would refuse a process whose first thread has ended, although its other
  // threads still hold the lock.
  process_.reset(int(syscall(SYS_pidfd_open, *pid, 0)));
  if (process_) run.context.wake_when_readable(process_.get());
  return lock_holder(path).has_value();  // the process may have ended before it was opened
}

std::string CephDaemon::folder(const SyncRun& run, const StoragePool& pool) const {
  return run.setup.volumes_dir + "/.ceph/" + pool.spec.id + "/" + kind_;
}

bool CephDaemon::runs(const SyncRun& run, const StoragePool& pool) {
  return process_.runs(run, folder(run, pool) + "/" + program());
}

// The supervisor refuses a child whose predecessor is still ending, so regular runs ask again.
void CephDaemon::show_in_tree(const SyncRun& run, bool exists) {
  const bool has_changed = is_shown_ != exists;
  is_shown_ = exists;
  if (exists && (has_changed || run.verify))
    run.setup.daemons.start_child_unbounded(daemon_actor(kind_));
  else if (has_changed)
    run.setup.daemons.send_unbounded(StopChild{.id = kind_});
}

}  // namespace shoal::replicated
