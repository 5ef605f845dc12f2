#pragma once
// Decides whether machines can form a cluster, and at which addresses. Each error has one line for
// each problem, which names the machine and says what to do. Pure.

#include <span>

#include "schema/base/result.hpp"
#include "tools/machines/install/rules/machine_facts.hpp"
#include "tools/machines/install/rules/settings.hpp"

namespace shoal::install {

using FactsList = std::span<const MachineFacts>;  // the first is a member, or creates the cluster

// Returns an error with these lines, or ok if there are none.
Status refusal_of(const std::vector<std::string>& problems);

// Checks the systems, the names and the clusters. With `add`, the first machine must be a node, and
// its cluster may have other members than these.
Status check_machines(FactsList machines, bool add);
// The checks of check_machines() that `shoal init` and `shoal join` make on their own machine.
Status check_own_machine(const MachineFacts& machine);
// For `shoal init`: a node whose data is missing must not create a second cluster.
Status check_founder(const MachineFacts& machine);
// The check that `add` skips: a mistake in the first name must not add machines to another cluster.
Status check_intent(FactsList machines);

// Compares the data of a ConfigMap in kube-system. Unless it is empty, it must have these values.
Status check_config_map(const std::string& name, const Settings& present, const Settings& wanted);

// A member as the first machine knows it.
struct ListedMember {
  std::string name;
  bool has_replica = false;
};
enum class TokenRole { none, worker, witness, node };
// Chooses the join token of `machine`, which is one of `machines`. A token for nodes gives access
// to all keys, and a compromised worker or witness can pose as a new machine. Such a token
// therefore requires that each member without a replica is another one of `machines`: a machine
// that hides its name leaves that name missing.
Result<TokenRole> choose_token(const MachineFacts& machine, bool as_worker, FactsList machines,
                               std::span<const ListedMember> members);

// Whether `machine` is a replica, and cannot be a worker or a witness that poses as one.
bool is_proven_replica(const MachineFacts& machine, FactsList machines,
                       std::span<const ListedMember> members);

// `bytes` is the size of the package plus that of its installed files. The error names no machine.
Status check_package_fits(const MachineFacts& machine, uint64_t bytes);

struct AddressConstraints {
  std::optional<Ipv4Range> network = {};  // that the nodes must use
  std::optional<uint32_t> api_address = {};
  bool apart = false;  // the machines are at several sites, even if their subnets look alike
};
// Returns the address of each machine's node. Nodes keep the address that they have. The others get
// one of `network`, or else of the subnet of the API address, of the first node, of ssh, or of any
// subnet that all machines share; a private one comes before a public one. Machines without a
// shared subnet use the address of ssh.
Result<std::vector<uint32_t>> choose_addresses(FactsList machines,
                                               const AddressConstraints& constraints);

// The API address must be free, and in a subnet of every machine.
Status check_api_address(FactsList machines, uint32_t address);

}  // namespace shoal::install
