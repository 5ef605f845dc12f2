#pragma once
// Powers a node of a local cluster off for a limited time. A separate process, `shoal power-on`,
// starts the node again, even if the caller is killed. A file in the node's folder holds the
// deadline. The functions block briefly, and are thread safe.

#include <optional>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::local {

struct PowerLoss {
  size_t processes = 0;
  std::optional<int64_t> unsynced_bytes;  // a lower bound; empty if the node has no disk of its own
  MonoTime at;                            // since then, nothing has run on the node
};
// Kills everything on the node, and discards what it has not synced. conflict: it does not run.
Result<PowerLoss> power_off(const std::string& cluster, const std::string& node, Duration duration);

// Whether power_off() has stopped the node, and it has not been started since.
bool is_powered_off(const std::string& cluster, const std::string& node);

// Starts the node now, and waits until its guard runs. Does nothing unless is_powered_off().
Status power_on(const std::string& cluster, const std::string& node);

// The nodes that are down because of `shoal kill --node`.
std::vector<std::string> killed_nodes(const std::string& cluster);

// The work of `shoal power-on`: waits for the deadline, and starts the node with the programs that
// it had before. The process must have a single thread.
Status power_on_at_deadline(const std::string& cluster, const std::string& node);

}  // namespace shoal::local
