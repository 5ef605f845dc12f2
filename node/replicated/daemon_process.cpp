#include "node/replicated/daemon_process.hpp"

#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <filesystem>

#include "actors/runtime/services/service.hpp"
#include "node/guard/process_id.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal::replicated {
namespace {

constexpr off_t daemon_log_bytes_max = 1 << 20;

void bound_log(const std::string& path) {
  struct stat log{};
  if (stat(path.c_str(), &log) == 0 && log.st_size > daemon_log_bytes_max)
    std::ignore = truncate(path.c_str(), 0);
}

// A node runs the daemon of at most one pool, but keeps the folders of earlier pools.
void kill_daemon(const std::string& volumes_dir, const std::string& kind) {
  std::error_code missing;
  for (const auto& pool : std::filesystem::directory_iterator(volumes_dir + "/.ceph", missing)) {
    const std::string path = pool.path() / kind / ("ceph-" + kind);
    const guard::ProcessId process = guard::identify(lock_holder(path).value_or(0));
    // The second look makes sure that the PID was not reused before it was identified.
    if (lock_holder(path) == process.pid) guard::send_signal(process, SIGKILL);
  }
}

// The actor has no code that could fail, so a restart means that somebody has killed it. The new
// incarnation then kills the process. A destructor could not tell a kill from a shutdown of shoald
// that has run out of time.
ActorSpec daemon_actor(const std::string& volumes_dir, const std::string& kind) {
  return service(kind, "CephDaemon", [=](Context& context) -> Result<std::unique_ptr<Service>> {
    const bool was_killed = context.generation() > 1;
    if (was_killed)
      SHOAL_TRY(
          context.blocking_pool().post({"kill-ceph"}, [=] { kill_daemon(volumes_dir, kind); }));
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
    run.setup.daemons.start_child_unbounded(daemon_actor(run.setup.volumes_dir, kind_));
  else if (has_changed)
    run.setup.daemons.send_unbounded(StopChild{.id = kind_});
}

}  // namespace shoal::replicated
