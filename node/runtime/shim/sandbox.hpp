#pragma once
// The network of a pod: a namespace with the pod's address, and a link to the node. It needs root.
// The shim itself stays outside, and keeps the namespace alive through its descriptor.

#include <string>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

struct Sandbox {
  Fd network;        // empty: the node's namespace
  std::string veth;  // the node's end of the pod's link; empty: none
};

// Creates the network. On failure, removes what was created, sets `error` and returns false.
bool make_sandbox(const runtime::SandboxSpec& spec, Sandbox& sandbox, std::string& error);
void remove_veth(const Sandbox& sandbox);

}  // namespace shoal::shim
