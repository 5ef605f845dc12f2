#pragma once
// The namespaces that a pod's containers share (network, host name, IPC), and the pod's address.
// The shim itself stays outside. It keeps the namespaces alive through their descriptors.

#include <cstdint>
#include <string>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

// The level of isolation that a shim can provide on this machine. `shoal-shim --probe` determines
// it once, and each shim gets the result with --isolation:
//
//   root   all namespaces, pod network, cgroups
//   user   without root: a user namespace for each container, with its own mounts and PIDs
//   plain  process groups only: volumes and other mounts are refused
enum class Isolation : uint8_t { root, user, plain };

Isolation probe_isolation();
const char* isolation_name(Isolation isolation);
bool parse_isolation(const std::string& name, Isolation& isolation);
// Maps the caller's own user and group id in the new user namespace of process `pid`, which must
// wait for this.
bool map_own_ids(int pid);

struct Sandbox {
  Fd network, uts, ipc;  // empty: the host's namespace
  std::string veth;      // the host's end of the pod's network link; empty: none
};

// Creates the namespaces. On failure, removes what was created, sets `error` and returns false.
bool make_sandbox(const runtime::SandboxSpec& spec, Sandbox& sandbox, std::string& error);
void remove_veth(const Sandbox& sandbox);
bool join(const Sandbox& sandbox);  // moves the calling process into all of them

}  // namespace shoal::shim
