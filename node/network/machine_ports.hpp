#pragma once
// MachinePorts finds out which ports this machine can give to load balancers, and reports the
// others in its Node. A translated port is not bound, so a program can always listen there; it gets
// its port back at the next check. Blocks; not thread safe.

#include "node/base/sync/writer.hpp"
#include "node/network/rules/frontends.hpp"

namespace shoal::network {

class MachinePorts {
 public:
  MachinePorts(LocalNode node, const Clock& clock) : node_(std::move(node)), clock_(clock) {}

  // Reads the machine if `wanted` or the Node has changed, and with `verify`.
  const OpenPorts& update(const objects::View& view, const controllers::PortSet& wanted,
                          bool verify, node::Writer& writer);

 private:
  const LocalNode node_;
  const Clock& clock_;
  controllers::PortSet wanted_;
  std::optional<Revision> checked_;            // of the Node
  std::map<std::string, MonoTime> last_used_;  // of the ports that the machine has used recently
  OpenPorts open_;
};

}  // namespace shoal::network
