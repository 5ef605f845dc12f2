#pragma once
// The steps of create_cluster() that have source files of their own. For this folder only.

#include "actors/cluster/rules/member.hpp"
#include "tools/machines/install/creation.hpp"
#include "tools/machines/install/progress.hpp"
#include "tools/machines/install/rules/machine_checks.hpp"
#include "tools/machines/install/rules/machine_facts.hpp"
#include "tools/machines/remote/package.hpp"

namespace shoal::install {

using Machines = std::vector<std::unique_ptr<remote::Machine>>;

// Returns the package for each machine. Nodes, and machines that have the right version, get none.
// All have one version: that of the cluster, or else of the first package that is found. If none is
// `given`, each architecture gets the first of these:
//   1. shoal_ARCH.deb or shoal.deb beside this program, one folder above it (build/), or in the
//      current folder;
//   2. the package that is installed on this machine, on the first one, or on a replica.
// A package that was rebuilt from installed files is kept in memory until this process ends.
Result<std::vector<std::optional<remote::Package>>> find_packages(
    const std::vector<remote::Package>& given, const Machines& machines, FactsList all_facts);

Result<std::vector<ListedMember>> list_members(remote::Machine& first);

// Writes the kubeconfig and the recovery key, and notes them in `cluster`, whose ID must be set.
Status write_user_credentials(remote::Machine& first, const CreateRequest& request,
                              const ProgressCallback& say, CreatedCluster& cluster);

// Fails while the first machine's cluster may have, or go back to, a version without the tunnel.
Status check_can_encrypt(remote::Machine& first);
// Fails unless `machines` has all replicas of the first machine's cluster.
Status check_replicas_named(remote::Machine& first, FactsList machines);
// Writes the settings into the file of a node, and restarts it. Its pods keep running.
Status change_settings(remote::Machine& machine, const Settings& settings);

// The following functions check the new nodes. `cluster.nodes` has an element for each machine.

// Marks a new cluster, whose pods have not yet reached another node.
Status mark_network_untested(remote::Machine& first);
// Restarts the nodes with VXLAN if the cluster has that mark, and its pods cannot reach each other.
// Many clouds drop packets with foreign addresses even within a subnet.
Status choose_tunnel(const Machines& machines, const CreatedCluster& cluster,
                     const ProgressCallback& say);
// Adds the verdict of `shoal status` to `cluster`. Fails if one of its nodes, their network, their
// Ingress or the API address does not work. Other members may be down: they are being replaced.
Status check_created(remote::Machine& first, CreatedCluster& cluster);

// Returns the replicas and witnesses that the node has saved in its file identity/members.
Result<cluster::Members> saved_members_of(remote::Machine& machine);

// The following functions restore the machines of a cluster from a backup. Their pods, volumes,
// images and settings stay.

// Checks the machines, and does a trial restore of `request.backup`. Stops no node.
Status check_restoration(remote::Machine& first, FactsList all_facts, const CreateRequest& request);

struct TokenChoice {
  TokenRole role = TokenRole::none;
  std::string pin = {};  // if set, the token admits only this key; hexadecimal
  auto operator<=>(const TokenChoice&) const = default;
};

// Returns the token that each machine needs to get its role back. A worker could claim the name of
// a replica or a witness, so their tokens admit only their keys. The first machine knows these, and
// keeps them until finish_restoration(), so that an interrupted command can be repeated.
Result<std::vector<TokenChoice>> former_roles(remote::Machine& first, FactsList all_facts);

// Stops the node, and moves its log and its state to DATA/before-restore-TIME.
Status set_state_aside(remote::Machine& machine);
// Fills the data directory from the backup. The node stays stopped.
Status restore_first_node(remote::Machine& first, const CreateRequest& request);
Status finish_restoration(remote::Machine& first);

}  // namespace shoal::install
