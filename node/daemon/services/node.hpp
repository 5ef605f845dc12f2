#pragma once
// Node runs the table of services (services.cpp) in an environment. It is a complete shoald, a
// witness, or the process of a simulated machine.

#include <memory>

#include "node/daemon/services/parts.hpp"

namespace shoal::daemon {

class Node {
 public:
  static Result<std::unique_ptr<Node>> start(const options::Options& options,
                                             Environment& environment);
  // Without a call of stop(), this looks like a crash to the other members.
  ~Node();

  Parts& parts() { return parts_; }
  uint16_t api_port() const;  // a witness has none
  void stop_pods();           // call this before stop() if the machine shuts down
  // Transfers the API address and the leadership, finishes open requests and flushes the state.
  // Blocks.
  void stop();

 private:
  Node(const options::Options& options, Environment& environment) : parts_(options, environment) {}

  Parts parts_;
};

}  // namespace shoal::daemon
