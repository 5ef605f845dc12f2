#pragma once
// Identity says who this node is and which cluster it belongs to. It is stored in private files
// (mode 0600) in DATA/identity/ and in DATA/VERSION. It is created when the node creates or joins a
// cluster; later starts only read it. The functions block on the disk and, when joining, on the
// network. They must be called before any actor runs.
//
// Open the log first, because a joining node registers its member id, which is stored there. Then
// call enter_cluster(). It reads an existing identity. If there is none, it rejoins after the loss
// of a log, creates a cluster (init) or joins one (join and token). Otherwise it returns an error
// that says what to do.
//
// A node that has lost its log rejoins without a token, because the state of every member contains
// its key. It gets a new member id; the old one is never used again. It finds the other members in
// identity/members, which is kept up to date. If identity_dir is on another disk than the data, the
// key survives the loss of the data disk.
//
// A worker that was promoted rejoins in the same way, and gets the keys. A worker that finds keys
// in its files, from the time when all nodes had them, deletes them.
//
// Secrets are never logged.

#include <string>

#include "actors/cluster/rules/member.hpp"
#include "actors/net/link/node_key.hpp"
#include "schema/base/time.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

// Data that all replicas of a cluster share. A witness or a worker has only the first two fields.
struct Secrets {
  std::string cluster;  // the id: 32 hexadecimal digits
  std::string ca_certificate_pem;
  std::string ca_key_pem;
  // Signs service account tokens; its public key verifies them.
  std::string service_account_key_pem;
  std::string data_key;  // 32 bytes
  // Empty until the first rotation. Then it replaces the authority and the data key above
  // (actors/cluster/keys/key_set.hpp).
  std::string rotated_keys = {};
};

struct Identity {
  link::NodeKey key;
  Secrets secrets;
  // The first configuration of an empty log: only this node if it creates the cluster, otherwise
  // nobody.
  raft::Membership first_membership;
  Members known;  // at the last start or join, until the replicated state is available
  std::string join_issuer = {};  // on a worker: the last known JoinKey::issuer()
};

// Saves the addresses of the members, in case this node loses its log. `identity` is DATA/identity.
[[nodiscard]] Status save_members(const std::string& identity, const Members& members);
// Selects the members for save_members(). Omits other workers, and clears all verdicts.
// Otherwise, a node would write the file when it is declared stalled, which is just when its disk
// hangs.
inline Members members_to_save(const Members& all, const NodeName& self) {
  Members saved = without_workers(all, self);
  for (auto& [name, member] : saved) {
    member.dead = member.stalled = false;
    member.clock = {};
  }
  return saved;
}

// For a node that runs with --init. Names some of its other members in the file DATA-cluster, which
// survives the loss of the data directory. While it exists, enter_cluster() creates no cluster.
// Deletes the file if the node is alone, because nobody else would continue its cluster.
[[nodiscard]] Status save_cluster_note(const std::string& data_dir, const NodeName& self,
                                       const Members& members);

// Saves the node's name and the address of its peer port, where client_of() finds them.
[[nodiscard]] Status save_address(const std::string& identity, const PeerAddress& listening);

[[nodiscard]] Status save_join_issuer(const std::string& identity, std::string_view issuer);
[[nodiscard]] Status save_rotated_keys(const std::string& identity, std::string_view keys);

// For backups. `identity` is DATA/identity. The bytes contain the keys in the clear.
[[nodiscard]] Result<Secrets> read_cluster_secrets(const std::string& identity);
[[nodiscard]] Status save_cluster_secrets(const std::string& identity, const Secrets& secrets);
Bytes encode(const Secrets& secrets);
[[nodiscard]] Result<Secrets> decode_secrets(const Bytes& bytes);

// Whether this node knows other members, which could accept it again if it lost its log.
bool knows_others(const std::string& data_dir, const NodeName& self);
// Whether this node may delete its own log and rejoin. This requires more than knowing others: in a
// cluster with two replicas, this node may be the only voter, and nobody can join without it.
bool others_are_a_group(const std::string& data_dir, const NodeName& self);

struct EntryOptions {
  std::string data_dir;
  // Name, id (LogStore::state().member), host, port, api, zone, pod_cidr (requested or "").
  Member self;
  bool init = false;
  PeerAddress join;   // port 0: do not join; the name is not needed
  std::string token;  // content of the token file, for `join`
  // Why the token file could not be read. Only returned if a token is needed.
  Status token_problem;
  std::string identity_dir;  // "": DATA/identity; otherwise that becomes a link to it
  Duration timeout = std::chrono::seconds(30);  // for join; tries again while unavailable
};

// Returns forbidden if the directory belongs to another cluster or was written by a newer version,
// or if the token was refused; invalid if the node is not a member and was not told how to become
// one; conflict if `init` would create a second cluster; unavailable if no member answered in time.
[[nodiscard]] Result<Identity> enter_cluster(const EntryOptions& options, const Clock& clock);

}  // namespace shoal::cluster
