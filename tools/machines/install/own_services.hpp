#pragma once
// The services shoal and containerd of this machine. For this folder only.

#include "tools/machines/install/progress.hpp"

namespace shoal::install {

Status systemctl(std::vector<std::string> words);

// Replaces a file atomically. Everybody can read it.
Status write_config(const std::string& path, const std::string& text);

// Notes in setup_folder how the machine was before its first node, unless that has been done.
Status remember_original_state();

// Corrects the configuration of containerd, and starts it. Returns whether it uses systemd's
// cgroups.
Result<bool> prepare_containerd(const Say& say);

// Waits until `is_ready` no longer returns `unavailable`. Fails early, with the last lines of the
// log, if the service has stopped or cannot succeed.
Status wait_for_node(const std::function<Status()>& is_ready);

}  // namespace shoal::install
