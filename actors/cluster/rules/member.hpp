#pragma once
// Member describes a node of the cluster, as stored in the object shoal.dev/members/NAME: its
// permanent identity (name and key), the id of its log, and its addresses. Decoding accepts any
// input and returns an error if it is malformed. Pure.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/ipv4.hpp"
#include "schema/base/link.hpp"
#include "storage/log/level/feature_level.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::cluster {

inline constexpr size_t members_max = 1024;
inline constexpr size_t pin_bytes = 32;
inline constexpr size_t tunnel_key_bytes = 32;
inline constexpr std::string_view members_prefix = "shoal.dev/members/";
inline constexpr std::string_view tokens_prefix = "shoal.dev/jointokens/";
// A pool of claims: the value is a range of addresses, the holder a node.
inline constexpr std::string_view pod_cidr_pool = "pod-cidr";
// A pool with at most one claim, whose value is the range of all pods of the cluster.
inline constexpr std::string_view cluster_cidr_pool = "cluster-cidr";
inline constexpr Ipv4Range default_cluster_cidr{10u << 24 | 244u << 16, 14};

// How the clock of a member compares with the others (comparison.hpp).
enum class ClockVerdict : uint8_t {
  agrees,
  wrong,     // it differs from the clocks of a majority
  disputed,  // it differs from another clock, and no majority shows which one is right
};

struct Member {
  NodeName name;
  MemberId id;
  KeyPin pin;
  std::string host;  // an IP address
  uint16_t port = 0;
  std::string api;  // host:port
  std::string zone;
  std::string pod_cidr;
  uint64_t generation = 0;    // how many times it has lost its log
  bool dead = false;          // declared dead and not back yet
  bool witness = false;       // votes, but has no state and never leads
  uint32_t lowest_level = 0;  // feature levels supported by the program at its last start
  uint32_t highest_level = 0;
  bool worker = false;           // has no replica and no keys (worker_roles.hpp)
  uint64_t role_changes = 0;     // how often `worker` has changed
  bool stalled = false;          // does not apply the log, so it gets no duties (stall.hpp)
  uint32_t simulated_nodes = 0;  // how many simulated nodes a worker may host
  ClockVerdict clock = ClockVerdict::agrees;
  // The public WireGuard key. Empty if the node does not manage its network, or runs 0.1.0.
  std::string tunnel_key = {};
  bool encrypts = false;  // see is_encrypted()
  // The address at which other nodes reach `host`, if a router translates it. A worker has none.
  std::string nat_address = {};
  // No node can connect to this worker. Its `host` is the first address of its pod range, which
  // exists only inside the tunnel. It keeps that address for as long as it is a member.
  bool behind_nat = false;
  // Whether its duties go to other members.
  bool stands_back() const { return stalled || clock == ClockVerdict::wrong; }
  bool has_replica() const { return !witness && !worker; }
  // Where other nodes open their links to it. The port is 0 if they cannot.
  PeerAddress address() const {
    return {name, nat_address.empty() ? host : nat_address, behind_nat ? uint16_t{0} : port};
  }
  void move_to(const std::string& new_host);  // also changes `api`
  // A record that names no levels supports only the first one.
  log::Levels levels() const {
    if (!highest_level) return {log::level_first, log::level_first};
    return {lowest_level, highest_level};
  }
  void set_levels(const log::Levels& levels) {
    lowest_level = levels.lowest;
    highest_level = levels.highest;
  }
  bool operator==(const Member&) const = default;
};
// Sorted by name.
using Members = std::map<NodeName, Member>;

std::string member_key(std::string_view name);
Bytes encode(const Member& member);
[[nodiscard]] Result<Member> decode_member(const Bytes& bytes);
Bytes encode(const Members& members);
[[nodiscard]] Result<Members> decode_members(const Bytes& bytes);

// Returns the members in the replicated state whose records can be decoded.
Members members_of(const store::Snapshot& snapshot);
// Returns the names of the members whose records cannot be decoded. They are still members: nothing
// may be concluded from their absence in members_of().
std::vector<NodeName> unreadable_members(const store::Snapshot& snapshot);

// Whether the worker may act as this Node: its own, or a simulated one that it hosts.
bool represents(const Member& worker, std::string_view node);
std::vector<NodeName> represented_nodes(const Member& worker);  // its own comes first
// Returns NAME for NAME-sim-I, and "" for a name that no simulated node can have.
std::string_view simulating_host(std::string_view node);

// Returns the replicas and the witnesses, and also the member `kept` if it is a worker.
Members without_workers(const Members& members, std::string_view kept = {});
size_t count_replicas(const Members& members);
// Whether all traffic between nodes must be encrypted: one replica with --encrypt decides that.
// The other replicas then set `encrypts` too, so the cluster stays encrypted without that one.
bool is_encrypted(const Members& members);

// These return null if there is no such member.
const Member* find_member(const Members& members, MemberId id);
const Member* find_pin(const Members& members, const KeyPin& pin);

// Returns the range of all pods, if the cluster was created with --cluster-cidr.
std::optional<Ipv4Range> cluster_cidr_of(const store::Snapshot& snapshot);
// Returns the first range of 256 addresses in `pool` that overlaps none of `taken`.
std::optional<Ipv4Range> first_free_pod_range(const Ipv4Range& pool,
                                              const std::vector<Ipv4Range>& taken);
// Returns the range that the member requests, unless another node has a part of it. Without a
// request, returns the first free range of `pool` that contains the address of no member.
std::optional<std::string> choose_pod_cidr(const store::Snapshot& snapshot, const Member& member,
                                           const Ipv4Range& pool);

}  // namespace shoal::cluster
