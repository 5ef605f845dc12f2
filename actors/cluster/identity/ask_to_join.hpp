#pragma once
// The joining node's side of a join. Sends its token, or only its key, to members until one of them
// accepts it or the time is over. Blocks; used only before a node runs.

#include <vector>

#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/rules/join.hpp"
#include "actors/net/link/links.hpp"

namespace shoal::cluster {

// The address of a member, and the keys that may answer there. Without keys, the member must first
// prove that it has the join key of the token.
struct MemberAddress {
  PeerAddress at;
  std::vector<KeyPin> pins;
};

struct JoinOptions {
  Member self;
  JoinToken token;  // without id and secret, the node identifies itself only with its key
  std::vector<MemberAddress> addresses;
  Duration timeout{};
};

// Returns unavailable if nobody answered in time or if no member that answered has a leader.
// Otherwise returns the reason for the refusal.
[[nodiscard]] Result<JoinAnswer> ask_to_join(const JoinOptions& options, const link::NodeKey& key,
                                             const Clock& clock);

struct Welcome {
  PeerAddress member;  // a replica that accepts the token
  std::string cluster;
  // The flags that all nodes must share, each as NAME=VALUE. A member of 0.1.0 does not tell them.
  std::optional<std::vector<std::string>> settings = {};
};
// Asks the member at this address once, or one that it names, and changes nothing in the cluster.
// Returns unavailable if a later attempt may succeed.
[[nodiscard]] Result<Welcome> ask_before_joining(const PeerAddress& at, const JoinToken& token,
                                                 const Clock& clock);

// Returns temporary links for a node that is not a member yet. See LinkOptions::join_source.
[[nodiscard]] Result<std::unique_ptr<link::RealLinks>> make_join_links(
    const NodeName& name, const std::string& cluster, const link::NodeKey& key,
    const std::string& source = "");

}  // namespace shoal::cluster
