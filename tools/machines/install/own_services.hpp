#pragma once
// Manages the systemd services shoal and containerd of this machine. For this folder only.

#include "tools/machines/install/progress.hpp"

namespace shoal::install {

Status systemctl(std::vector<std::string> words);

// Replaces a file atomically. Everybody can read it.
Status write_config(const std::string& path, const std::string& text);

// Saves the machine's original state in setup_folder, unless it is saved already.
Status remember_original_state();

// Corrects the configuration of containerd, and starts it. Returns whether it uses systemd's
// cgroups.
Result<bool> prepare_containerd(const ProgressCallback& say);

// Waits until `is_ready` no longer returns `unavailable`. Fails early, with the last lines of the
// log, if the service has stopped or cannot succeed.
Status wait_for_node(const std::function<Status()>& is_ready);

}  // namespace shoal::install
