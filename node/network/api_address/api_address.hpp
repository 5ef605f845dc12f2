#pragma once
// Keeps the address of the ConfigMap shoal-api on one node that serves the API. See
// docs/internals/api-address.md.

#include <atomic>
#include <map>

#include "actors/net/http/client/client.hpp"
#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "node/network/rules/addresses.hpp"
#include "storage/replica/leadership.hpp"

namespace shoal::cluster {
class PeerComparison;
}

namespace shoal::network {

// The state that the node, the Sync `api-address` and its thread share. Thread safe.
struct ApiAddress {
  void begin_serving();  // call this when the API's port is open
  // Call this before the port closes. Waits up to 2 s until new connections go to another node.
  void hand_over();

  const node::SyncWaker wake;
  // These three are set before the Syncs start.
  std::function<bool()> partly_cut_off;  // see CandidateState
  std::shared_ptr<cluster::PeerComparison> comparison;
  std::function<http::ClientOptions()> credentials;  // for tests of the other nodes' API
  std::atomic<bool> serves{false};
  std::atomic<bool> ingress_fails{false};  // the address also carries the ports of the Ingress
  std::atomic<bool> owns{false};
  std::atomic<bool> has_standby{false};  // another node could take the address from this one
  std::atomic<bool> keeps_local_clients{false};  // as the rules in the kernel say
};

struct ApiAddressSetup {
  LocalNode node;
  std::string api_host;  // of --listen-api
  uint16_t api_port = 0;
  std::vector<uint16_t> ports;  // that are open at the address, with api_port
  MemberId member;
  const replica::Leadership* leadership = nullptr;
  replica::CatchUp catch_up;
  std::shared_ptr<ApiAddress> shared;
  std::string command;  // of --api-address-command; empty: the address moves by ARP
  Duration command_timeout{};
  node::WriterSetup writer;
  std::shared_ptr<node::HealthBoard> health;
};

// With a command, the holder of this Lease in kube-system owns the address.
inline constexpr const char* api_address_lease = "shoal-api-address";
inline constexpr std::string_view api_address_lease_key =
    "coordination.k8s.io/leases/kube-system/shoal-api-address";

// Call `shared->wake` when the ConfigMap or the Lease changes.
node::SyncSpec api_address_sync(const ApiAddressSetup& setup);

// The Sync `port-tests` uses the API and the `ingress_ports` of the other candidates as a client
// would. After each run, `report` gets this node's own ports that keep failing such tests.
using PortErrors = std::map<uint16_t, std::string>;
node::SyncSpec port_tests_sync(const ApiAddressSetup& setup, std::vector<uint16_t> ingress_ports,
                               std::function<void(const PortErrors&)> report);

}  // namespace shoal::network
