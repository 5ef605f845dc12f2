// shoal-volume-fault DEADLINE-NS DELAY-NS ERRNO CGROUP-FOLDER (MOUNT-PATH MAJOR:MINOR:INODE)...
//
// shoald runs this program for the faults of volumes. It starts a process that traces all threads
// of the cgroup, prints its PID and exits. That process delays or fails the writes and syncs on the
// mounts, and keeps their number in its stderr, which must be a file. It ends at the deadline
// (CLOCK_BOOTTIME) or on SIGTERM. However it ends, the kernel lets the threads continue.

#include <elf.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <deque>
#include <fstream>
#include <optional>
#include <set>

#include "node/guard/process_id.hpp"
#include "node/operations/chaos/host/container_path.hpp"
#include "node/runtime/shim/host/subfolders.hpp"

namespace {

using std::to_string;

constexpr int first_mount = 5;
constexpr int64_t scan_gap_ns = 20'000'000;  // for the threads of new containers
constexpr int64_t exit_patience_ns = 1'000'000'000;

#if defined(__x86_64__)
constexpr uint32_t native_calls = AUDIT_ARCH_X86_64;
#else
constexpr uint32_t native_calls = AUDIT_ARCH_AARCH64;
#endif

// At the entry of a system call, this skips it. It is repeated at the exit, because a seccomp
// filter may have replaced the result.
void fail_call(pid_t thread, long error) {
  user_regs_struct registers;
  iovec all{&registers, sizeof registers};
  if (ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, &all) != 0) return;
#if defined(__x86_64__)
  registers.orig_rax = -1;
  registers.rax = -error;
#else
  int none = -1;
  iovec number{&none, sizeof none};
  ptrace(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &number);
  registers.regs[0] = -error;
#endif
  ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, &all);
}

int64_t now_ns() {
  timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return now.tv_sec * 1'000'000'000 + now.tv_nsec;
}

struct FileCall {
  static constexpr uint64_t current = -1;
  uint64_t fd;
  uint64_t bytes = 0;  // a lower bound; 0 for a sync
  uint64_t offset = current;
};

std::optional<FileCall> decode_call(uint64_t number, const uint64_t* args) {
  switch (number) {
    case SYS_write:
      return FileCall{args[0], args[2]};
    case SYS_pwrite64:
      return FileCall{args[0], args[2], args[3]};
    case SYS_writev:
    case SYS_sendfile:
      return FileCall{args[0], 1};
    case SYS_pwritev:
    case SYS_pwritev2:
      return FileCall{args[0], 1, args[3]};
    case SYS_splice:
    case SYS_copy_file_range:
      return FileCall{args[2], 1};
    case SYS_fallocate:
      return FileCall{args[0], args[3], args[2]};
    case SYS_fsync:
    case SYS_fdatasync:
    case SYS_sync_file_range:
    case SYS_syncfs:
      return FileCall{args[0]};
    default:
      return std::nullopt;
  }
}

bool describe(const std::string& path, struct statx& file) {
  constexpr unsigned fields = STATX_TYPE | STATX_INO | STATX_SIZE | STATX_MNT_ID;
  return statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, fields, &file) == 0 &&
         (file.stx_mask & STATX_MNT_ID);
}

bool grows_file(const std::string& process, const FileCall& call, uint64_t size) {
  std::ifstream state(process + "/fdinfo/" + to_string(call.fd));
  std::string label;
  uint64_t position = 0, flags = 0;
  state >> label >> position >> label >> std::oct >> flags;
  if (call.offset != FileCall::current) position = call.offset;
  return call.bytes > 0 && ((flags & O_APPEND) || position + call.bytes > size);
}

class Tracer {
 public:
  explicit Tracer(char** argv)
      : deadline_ns_(atoll(argv[1])),
        delay_ns_(atoll(argv[2])),
        error_(atoi(argv[3])),
        cgroup_(argv[4]),
        mounts_(argv + first_mount) {}

  // Writes an error number or 0 to `report` when it has attached.
  void run(int report);

 private:
  int attach(const std::string& cgroup);
  bool affects(pid_t thread) const;
  void on_call(pid_t thread);
  void on_event(pid_t thread, int status);

  int64_t deadline_ns_;
  const int64_t delay_ns_;
  const int error_;
  const std::string cgroup_;
  char** const mounts_;
  std::set<pid_t> traced_, failing_;
  std::deque<std::pair<int64_t, pid_t>> delayed_;  // until that time
  uint64_t affected_ = 0;
};

// Returns the last error.
int Tracer::attach(const std::string& cgroup) {
  constexpr long options =
      PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
  int error = 0;
  for (const char* list : {"/tasks", "/cgroup.threads"}) {
    std::ifstream threads(cgroup + list);
    for (pid_t thread = 0; threads >> thread;) {
      if (traced_.contains(thread)) continue;
      const int refusal = ptrace(PTRACE_SEIZE, thread, 0L, options) == 0 ? 0 : errno;
      // The child of a traced thread is traced already.
      if (ptrace(PTRACE_INTERRUPT, thread, 0L, 0L) == 0)
        traced_.insert(thread);
      else if (shoal::guard::identify(thread).pid != 0)
        error = refusal;
    }
  }
  for (const auto& name : shoal::shim::subfolders(cgroup))
    if (const int below = attach(cgroup + "/" + name)) error = below;
  return error;
}

bool Tracer::affects(pid_t thread) const {
  __ptrace_syscall_info stop{};
  ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof stop, &stop);
  if (stop.op != PTRACE_SYSCALL_INFO_ENTRY || stop.arch != native_calls) return false;
  const auto call = decode_call(stop.entry.nr, stop.entry.args);
  const std::string process = "/proc/" + to_string(thread);
  struct statx file, root;
  if (!call || !describe(process + "/fd/" + to_string(call->fd), file)) return false;
  if (!S_ISREG(file.stx_mode) && !S_ISDIR(file.stx_mode)) return false;
  for (char** mount = mounts_; mount[0] && mount[1]; mount += 2) {
    if (!shoal::chaos::stat_in_container(thread, mount[0], root) ||
        root.stx_mnt_id != file.stx_mnt_id)
      continue;
    // Another container can have another volume at this path.
    if (mount[1] == to_string(root.stx_dev_major) + ":" + to_string(root.stx_dev_minor) + ":" +
                        to_string(root.stx_ino))
      return error_ != ENOSPC || grows_file(process, *call, file.stx_size);
  }
  return false;
}

void Tracer::on_call(pid_t thread) {
  if (failing_.erase(thread)) {
    fail_call(thread, error_);
  } else if (now_ns() < deadline_ns_ && affects(thread)) {
    const std::string count = to_string(++affected_);
    (void)!pwrite(STDERR_FILENO, count.data(), count.size(), 0);
    if (error_ == 0) return delayed_.push_back({now_ns() + delay_ns_, thread});
    failing_.insert(thread);
    fail_call(thread, error_);
  }
  ptrace(PTRACE_SYSCALL, thread, 0L, 0L);
}

void Tracer::on_event(pid_t thread, int status) {
  if (!WIFSTOPPED(status)) {
    traced_.erase(thread);
    failing_.erase(thread);
    return;
  }
  traced_.insert(thread);
  const long signal = WSTOPSIG(status), event = status >> 16;
  if (signal == (SIGTRAP | 0x80)) return on_call(thread);
  const bool is_group_stop = event == PTRACE_EVENT_STOP && signal != SIGTRAP;
  ptrace(is_group_stop ? PTRACE_LISTEN : PTRACE_SYSCALL, thread, 0L, event ? 0 : signal);
}

void Tracer::run(int report) {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int each : {SIGCHLD, SIGTERM}) sigaddset(&signals, each);
  sigprocmask(SIG_SETMASK, &signals, nullptr);
  shoal::guard::SignalTimer timer;
  const int error = timer.set(SIGKILL, deadline_ns_ + exit_patience_ns) ? attach(cgroup_) : errno;
  if (write(report, &error, sizeof error) < 0 || error != 0) return;
  for (int64_t scan_ns = 0; now_ns() < deadline_ns_ || !failing_.empty();) {
    if (now_ns() >= scan_ns) {
      attach(cgroup_);
      scan_ns = now_ns() + scan_gap_ns;
    }
    for (; !delayed_.empty() && delayed_.front().first <= now_ns(); delayed_.pop_front())
      ptrace(PTRACE_SYSCALL, delayed_.front().second, 0L, 0L);
    // All events are collected first. Otherwise, one busy thread would starve the others.
    std::vector<std::pair<pid_t, int>> events;
    for (int thread, status; (thread = waitpid(-1, &status, __WALL | WNOHANG)) > 0;)
      events.emplace_back(thread, status);
    for (const auto& [thread, status] : events) on_event(thread, status);
    const int64_t due_ns = delayed_.empty() ? scan_ns : std::min(scan_ns, delayed_.front().first);
    const timespec wait{0, std::max<int64_t>(due_ns - now_ns(), 0)};
    if (sigtimedwait(&signals, nullptr, &wait) == SIGTERM) deadline_ns_ = 0;
  }
}

}  // namespace

int main(int argc, char** argv) {
  int report[2];
  if (argc <= first_mount || pipe2(report, O_CLOEXEC) != 0) {
    fputs("shoald runs shoal-volume-fault for the faults of volumes\n", stderr);
    return 1;
  }
  const pid_t child = fork();
  if (child == 0) {
    Tracer(argv).run(report[1]);
    return 0;
  }
  close(report[1]);
  int error = ECHILD;
  if (read(report[0], &error, sizeof error) > 0 && error == 0) return printf("%d", child) < 0;
  fputs(strerror(error), stderr);
  return 1;
}
