#include "node/runtime/shim/seccomp.hpp"

#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <cstdint>
#include <vector>

namespace shoal::shim {
namespace {

#if defined(__x86_64__)
constexpr uint32_t architecture = AUDIT_ARCH_X86_64;
constexpr uint32_t refused_on_architecture[] = {SYS_ioperm, SYS_iopl};
#elif defined(__aarch64__)
constexpr uint32_t architecture = AUDIT_ARCH_AARCH64;
constexpr uint32_t refused_on_architecture[] = {SYS_nfsservctl};
#else
#error "the seccomp filter needs the audit number of this architecture"
#endif

constexpr uint32_t refused_calls[] = {SYS_acct,
                                      SYS_add_key,
                                      SYS_bpf,
                                      SYS_clock_settime,
                                      SYS_delete_module,
                                      SYS_fanotify_init,
                                      SYS_finit_module,
                                      SYS_fsconfig,
                                      SYS_fsmount,
                                      SYS_fsopen,
                                      SYS_fspick,
                                      SYS_init_module,
                                      SYS_io_uring_enter,
                                      SYS_io_uring_register,
                                      SYS_io_uring_setup,
                                      SYS_kexec_file_load,
                                      SYS_kexec_load,
                                      SYS_keyctl,
                                      SYS_mount,
                                      SYS_mount_setattr,
                                      SYS_move_mount,
                                      SYS_open_by_handle_at,
                                      SYS_open_tree,
                                      SYS_perf_event_open,
                                      SYS_pivot_root,
                                      SYS_quotactl,
                                      SYS_reboot,
                                      SYS_request_key,
                                      SYS_setdomainname,
                                      SYS_sethostname,
                                      SYS_setns,
                                      SYS_settimeofday,
                                      SYS_swapoff,
                                      SYS_swapon,
                                      SYS_syslog,
                                      SYS_umount2,
                                      SYS_unshare,
                                      SYS_userfaultfd,
                                      SYS_vhangup};

// Calls after the last one that was reviewed for this list fail like unknown ones. This includes
// the x32 calls, whose numbers have a high bit set.
constexpr uint32_t last_reviewed_call = 462;  // mseal, of Linux 6.10
constexpr uint32_t namespace_flags = CLONE_NEWCGROUP | CLONE_NEWIPC | CLONE_NEWNET | CLONE_NEWNS |
                                     CLONE_NEWPID | CLONE_NEWUSER | CLONE_NEWUTS;

std::vector<sock_filter> default_filter() {
  std::vector<sock_filter> filter;
  const auto load = [&](uint32_t offset) {
    filter.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset));
  };
  const auto answer_if = [&](uint16_t test, uint32_t value, uint32_t answer) {
    filter.push_back({uint16_t(BPF_JMP | test | BPF_K), 0, 1, value});
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, answer));
  };
  const auto answer_unless = [&](uint32_t value, uint32_t answer) {
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, answer));
  };
  load(offsetof(seccomp_data, arch));
  answer_unless(architecture, SECCOMP_RET_KILL_PROCESS);
  load(offsetof(seccomp_data, nr));
  answer_if(BPF_JGT, last_reviewed_call, SECCOMP_RET_ERRNO | ENOSYS);
  // A filter cannot read the flags of clone3. C libraries fall back to clone.
  answer_if(BPF_JEQ, SYS_clone3, SECCOMP_RET_ERRNO | ENOSYS);
  for (const uint32_t call : refused_calls) answer_if(BPF_JEQ, call, SECCOMP_RET_ERRNO | EPERM);
  for (const uint32_t call : refused_on_architecture)
    answer_if(BPF_JEQ, call, SECCOMP_RET_ERRNO | EPERM);
  answer_unless(SYS_clone, SECCOMP_RET_ALLOW);
  load(offsetof(seccomp_data, args));
  answer_if(BPF_JSET, namespace_flags, SECCOMP_RET_ERRNO | EPERM);
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  return filter;
}

}  // namespace

bool apply_default_seccomp() {
  std::vector<sock_filter> filter = default_filter();
  const sock_fprog program{uint16_t(filter.size()), filter.data()};
  const auto apply = [&] { return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0; };
  return apply() || (errno == EACCES && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && apply());
}

}  // namespace shoal::shim
