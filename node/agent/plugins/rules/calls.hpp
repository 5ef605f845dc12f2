#pragma once
// The gRPC calls that set up a Use and undo it. Requests contain secrets: never log them. Pure.

#include "node/agent/plugins/rules/needs.hpp"

namespace shoal::plugins {

// How much a driver may have set up. Pods share what is `staged`; a prepared claim counts as such.
enum class Progress : uint8_t { nothing, staged, published };

struct Call {
  std::string method;
  std::string request;
  Progress reaches = Progress::nothing;
  std::string folder = {};  // must exist before the call
  bool may_fail = false;    // it undoes a call that has failed, but may have left something behind
};

struct SetUp {
  std::vector<Call> calls;
  std::optional<uint32_t> group;  // the node must then change the files to this group
  bool check_all_files = false;   // even if the top folder has the group
};

struct DriverToken {
  std::string text;
  WallTime expires;
};

struct SetUpInput {
  const objects::View& view;
  const core::Pod& pod;
  const Need& need;
  const Plugin& plugin;
  bool staged = false;  // for this or another pod
  std::function<Result<DriverToken>(const std::string& audience, int64_t seconds)> token;
};

// Returns `timeout` if the volume is only waiting for its attachment. A claim that awaits its
// expansion is expanded, too.
Result<SetUp> plan_set_up(const SetUpInput& input);
// `last`: no other pod of the node shares the volume or claim.
std::vector<Call> plan_tear_down(const Use& use, const Plugin& plugin, Progress progress,
                                 bool last);

// Returns the command that mounts an NFS volume, or `invalid` if its server is not a host.
Result<std::vector<std::string>> nfs_mount_command(const Need& need);

// Reads the response to a call of a DRA driver, which has an error of its own for each claim.
Result<std::vector<PreparedDevice>> read_claim_response(const Use& use, const Call& call,
                                                        std::string_view response);

}  // namespace shoal::plugins
