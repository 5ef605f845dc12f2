#pragma once
// A new process inherits its umask, limits, signal dispositions and priority from its parent.
// Containers must not depend on how shoald was started. The shim therefore sets all of these to
// fixed values once, and all processes it starts inherit them.

namespace shoal::shim {

// Resets umask, resource limits, nice value, scheduling policy, I/O priority, CPU affinity,
// personality, session keyring, and ambient and inheritable capabilities. Values that this process
// is not allowed to raise keep their inherited value.
void reset_process_state();

// Resets all signals, including real-time signals, so that none is blocked, ignored or handled.
void default_signals();

// Sets oom_score_adj of this process. Without CAP_SYS_RESOURCE it cannot be lowered, so a higher
// inherited value remains.
void set_oom_score(int score);

}  // namespace shoal::shim
