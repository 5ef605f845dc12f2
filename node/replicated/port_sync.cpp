// The Sync that keeps the rules of rules/ports.hpp in the packet filter. A StoragePool exists
// before it has an id, so the rules are there before Ceph listens.

#include <netinet/in.h>
#include <pwd.h>
#include <sys/socket.h>

#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/kernel/scripts.hpp"
#include "node/replicated/rules/ports.hpp"
#include "node/replicated/step.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

constexpr uint32_t root_uid = 0;

// The clients run as root, and the daemons as ceph.
std::set<uint32_t> users_of_ceph() {
  passwd entry{};
  passwd* found = nullptr;
  char buffer[4096];
  getpwnam_r("ceph", &entry, buffer, sizeof buffer, &found);

  std::set<uint32_t> users{root_uid};
  if (found) users.insert(found->pw_uid);
  return users;
}

bool is_labeled(const objects::View& view, const NodeName& name) {
  const auto node = objects::get_node_outline(view, name);
  const auto* value = node ? node->metadata.labels.get(writer_label) : nullptr;
  return value && *value == "true";
}

// Returns false for an address that a router translates.
bool can_bind(const std::string& host) {
  const auto address = parse_ipv4(host);
  if (!address) return false;
  const Fd probe(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const sockaddr_in local{.sin_family = AF_INET, .sin_addr = {htonl(*address)}};
  return ::bind(probe.get(), reinterpret_cast<const sockaddr*>(&local), sizeof local) == 0;
}

PortInput observe_ports(const objects::View& view, const StoragePool& pool, const NodeName& self) {
  PortInput input{.pool = pool.status,
                  .members = cluster::members_of(view.snapshot()),
                  .node = self,
                  .users = users_of_ceph()};
  input.has_own_address = input.members.contains(self) && can_bind(input.members.at(self).host);

  // A worker that has lost its label must still flush its volumes.
  std::shared_ptr<const Space> space;  // an unreadable volume must not leave the ports open
  (void)objects::read_leniently([&] { space = view.derived<Space>(); });
  for (const auto& volume : space->volumes) input.writers.insert(volume->status.writer.node);

  for (const auto& [name, member] : input.members) {
    const bool needs_label = !member.has_replica() && !input.writers.contains(name);
    if (needs_label && is_labeled(view, name)) input.writers.insert(name);
  }
  return input;
}

class PortSync final : public node::Sync {
 public:
  explicit PortSync(NodeName self) : self_(std::move(self)) {}

  Status run(const objects::View& view, bool verify) override {
    const auto pool = view.get<StoragePool>("", pool_name);
    if (!pool) return remove_table();

    const PortAccess access = decide_ports(observe_ports(view, *pool, self_));
    table_.put("ports", port_rules(access));
    return network::apply_table(table_, verify);
  }

 private:
  Status remove_table() {
    if (!network::has_rules(table_, network::Table::probe_chain)) return {};
    table_.reset();
    return network::run_nft("delete table ip " + table_.name());
  }

  const NodeName self_;
  network::Table table_{"shoal-ceph"};
};

}  // namespace

// Nodes change often, so a new label takes effect only with the next regular run.
node::SyncSpec port_sync(const StorageSetup& setup) {
  return {.name = "ceph-ports",
          .sources = {pools_prefix, volumes_prefix, cluster::members_prefix},
          .make = [self = setup.node] { return std::make_unique<PortSync>(self); }};
}

}  // namespace shoal::replicated
