#pragma once
// Functions that a node and a witness share.

#include <memory>
#include <string>

#include "actors/apiserver/server/request_id.hpp"
#include "actors/cluster/identity/identity.hpp"
#include "actors/runtime/supervision/running_page.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/options/options.hpp"
#include "schema/base/ids.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"

namespace shoal::node {

// Writes a line `event=...` to the log.
void log_line(const std::string& line);
void log_failed_request(const api::FailedRequest& request);
void log_failed_webhook(const std::string& url, const std::string& why);

// Creates the system for this node's actors. Crashes of actors are logged.
std::unique_ptr<System> make_actor_system(const std::string& node, RunningPage* running_page);

// Returns the free space on the disk with this directory. If it cannot be determined, the result is
// a large disk without free space.
disk_pressure::DiskSpace disk_space_of(const std::string& directory);

// Returns how this node should enter a cluster, according to the options. Reads the file with the
// join token.
cluster::EntryOptions entry_of(const Options& options, MemberId member);

}  // namespace shoal::node
