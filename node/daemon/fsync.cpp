#include "node/daemon/data_directory.hpp"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <iterator>

namespace shoal::daemon {

// A seccomp filter answers these system calls with success. It compares only their numbers, which
// is enough because the process makes only system calls of its own architecture.
Status skip_fsync() {
  constexpr auto skipped = SECCOMP_RET_ERRNO | 0;
  sock_filter program[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 4, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_sync_file_range, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_syncfs, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, skipped),
  };
  const sock_fprog filter{static_cast<unsigned short>(std::size(program)), program};
  // Unprivileged processes may only install a filter after they have given up setuid programs.
  // Without the last flag, older kernels also slow the process down.
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
      ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter) == 0)
    return {};
  return {Code::unavailable, std::string("cannot switch off fsync: ") + std::strerror(errno)};
}

}  // namespace shoal::daemon
