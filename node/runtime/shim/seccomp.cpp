#include "node/runtime/shim/seccomp.hpp"

#include <errno.h>
#include <sched.h>
#include <seccomp.h>

#include <algorithm>
#include <memory>

namespace shoal::shim {
namespace {

// A call that this architecture does not have gets a negative number.
constexpr int refused_calls[] = {SCMP_SYS(acct),
                                 SCMP_SYS(add_key),
                                 SCMP_SYS(bpf),
                                 SCMP_SYS(clock_settime),
                                 SCMP_SYS(delete_module),
                                 SCMP_SYS(fanotify_init),
                                 SCMP_SYS(finit_module),
                                 SCMP_SYS(fsconfig),
                                 SCMP_SYS(fsmount),
                                 SCMP_SYS(fsopen),
                                 SCMP_SYS(fspick),
                                 SCMP_SYS(init_module),
                                 SCMP_SYS(io_uring_enter),
                                 SCMP_SYS(io_uring_register),
                                 SCMP_SYS(io_uring_setup),
                                 SCMP_SYS(ioperm),
                                 SCMP_SYS(iopl),
                                 SCMP_SYS(kexec_file_load),
                                 SCMP_SYS(kexec_load),
                                 SCMP_SYS(keyctl),
                                 SCMP_SYS(mount),
                                 SCMP_SYS(mount_setattr),
                                 SCMP_SYS(move_mount),
                                 SCMP_SYS(open_by_handle_at),
                                 SCMP_SYS(open_tree),
                                 SCMP_SYS(perf_event_open),
                                 SCMP_SYS(pivot_root),
                                 SCMP_SYS(quotactl),
                                 SCMP_SYS(reboot),
                                 SCMP_SYS(request_key),
                                 SCMP_SYS(setdomainname),
                                 SCMP_SYS(sethostname),
                                 SCMP_SYS(setns),
                                 SCMP_SYS(settimeofday),
                                 SCMP_SYS(swapoff),
                                 SCMP_SYS(swapon),
                                 SCMP_SYS(syslog),
                                 SCMP_SYS(umount2),
                                 SCMP_SYS(unshare),
                                 SCMP_SYS(userfaultfd),
                                 SCMP_SYS(vhangup)};

// Calls after the last one that was reviewed for this list fail like unknown ones.
constexpr int last_reviewed_call = 462;  // mseal, of Linux 6.10
constexpr scmp_datum_t namespace_flags = CLONE_NEWCGROUP | CLONE_NEWIPC | CLONE_NEWNET |
                                         CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUSER | CLONE_NEWUTS;

// Adds a rule for the calls of clone that have exactly `flags` among those in `mask`.
bool add_clone_rule(scmp_filter_ctx filter, uint32_t action, scmp_datum_t mask,
                    scmp_datum_t flags) {
  const scmp_arg_cmp condition{0, SCMP_CMP_MASKED_EQ, mask, flags};
  return seccomp_rule_add_array(filter, action, SCMP_SYS(clone), 1, &condition) == 0;
}

bool add_default_rules(scmp_filter_ctx filter) {
  for (int call = 0; call <= last_reviewed_call; ++call) {
    // A filter cannot read the flags of clone3. It fails like an unknown call, so that C libraries
    // fall back to clone.
    if (call == SCMP_SYS(clone3) || call == SCMP_SYS(clone)) continue;
    const bool refused = std::ranges::count(refused_calls, call) > 0;
    if (seccomp_rule_add(filter, refused ? SCMP_ACT_ERRNO(EPERM) : SCMP_ACT_ALLOW, call, 0) != 0)
      return false;
  }
  for (scmp_datum_t flag = 1; flag <= namespace_flags; flag *= 2)
    if ((flag & namespace_flags) && !add_clone_rule(filter, SCMP_ACT_ERRNO(EPERM), flag, flag))
      return false;
  return add_clone_rule(filter, SCMP_ACT_ALLOW, namespace_flags, 0);
}

}  // namespace

bool apply_default_seccomp() {
  const std::unique_ptr<void, void (*)(void*)> filter(seccomp_init(SCMP_ACT_ERRNO(ENOSYS)),
                                                      seccomp_release);
  const auto set = [&](scmp_filter_attr attribute, uint32_t value) {
    return seccomp_attr_set(filter.get(), attribute, value) == 0;
  };
  const auto load = [&](bool no_new_privileges) {
    errno = set(SCMP_FLTATR_CTL_NNP, no_new_privileges) ? -seccomp_load(filter.get()) : EINVAL;
    return errno == 0;
  };
  if (filter && set(SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_KILL_PROCESS) &&
      set(SCMP_FLTATR_API_SYSRAWRC, 1) && add_default_rules(filter.get()))
    return load(false) || (errno == EACCES && load(true));
  errno = EINVAL;
  return false;
}

}  // namespace shoal::shim
