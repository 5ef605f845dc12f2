#pragma once
// Finds out whether containerd can run pods, for `shoal doctor`. Blocks; each step has a timeout.

#include <string>

#include "node/runtime/cri/messages/settings.hpp"
#include "schema/base/result.hpp"

namespace shoal::runtime::cri {

struct SandboxTrial {
  std::string socket;
  ContainerdSettings settings;
  std::string pause_program;  // the content of the sandbox image
  // Without a node, the network of pods is not configured, so the sandbox uses that of the machine.
  // A sandbox image that the trial has brought is then removed again.
  bool has_node = false;
};

// Starts a sandbox and removes it, together with those of earlier trials that were interrupted. The
// agent does not see it. The error is `unavailable` if containerd does not run.
Status try_sandbox(const SandboxTrial& trial);

}  // namespace shoal::runtime::cri
