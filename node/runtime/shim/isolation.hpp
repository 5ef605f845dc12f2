#pragma once
// The level of isolation that a shim can provide on this machine. `shoal-shim --probe` determines
// it once, and each shim gets the result with --isolation:
//
//   root   all namespaces, pod network, cgroups
//   user   without root: a user namespace for each container, with its own mounts and PIDs
//   plain  process groups only: volumes and other mounts are refused

#include <cstdint>
#include <string>

namespace shoal::shim {

enum class Isolation : uint8_t { root, user, plain };

Isolation probe_isolation();
const char* isolation_name(Isolation isolation);
bool parse_isolation(const std::string& name, Isolation& isolation);
// Maps the caller's own user and group id in the new user namespace of process `pid`, which must
// wait for this.
bool map_own_ids(int pid);

}  // namespace shoal::shim
