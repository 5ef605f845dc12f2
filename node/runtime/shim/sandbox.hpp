#pragma once
// The namespaces that a pod's containers share (network, host name, IPC), and the pod's address.
// The shim itself stays outside. It keeps the namespaces alive through their descriptors.

#include <string>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

struct Sandbox {
  Fd network, uts, ipc;  // empty: the host's namespace
  std::string veth;      // the host's end of the pod's network link; empty: none
};

// Creates the namespaces. On failure, removes what was created, sets `error` and returns false.
bool make_sandbox(const runtime::SandboxSpec& spec, Sandbox& sandbox, std::string& error);
void remove_veth(const Sandbox& sandbox);
bool join(const Sandbox& sandbox);  // moves the calling process into all of them

}  // namespace shoal::shim
