#pragma once
// The seccomp profile RuntimeDefault of the process runtime. It refuses the system calls that
// change the kernel, the clock, mounts and namespaces, and those that have often led to exploits.

namespace shoal::shim {

// Applies the filter to this process and its descendants. Without CAP_SYS_ADMIN, this also sets
// no_new_privs, as the kernel demands. Returns false and sets errno if the filter was not applied.
bool apply_default_seccomp();

}  // namespace shoal::shim
