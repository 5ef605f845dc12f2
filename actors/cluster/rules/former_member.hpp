#pragma once
// Removes a member, and recognizes the name of one that was removed, or lost in a restore or a
// recovery. Pure. Controllers use it too, without linking this folder.

#include "actors/cluster/rules/member.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {

// Deletes the record of a member unless it has changed, and releases its range of pod addresses.
inline void put_removal(log::Transaction& transaction, const store::Object& record,
                        const std::string& pod_cidr) {
  transaction.preconditions.push_back(log::precondition::AtRevision{record.key, record.revision});
  transaction.writes.push_back({.key = record.key, .uid = record.uid});
  if (!pod_cidr.empty())
    transaction.records.push_back(log::record::Release{std::string(pod_cidr_pool), pod_cidr,
                                                       record.key.substr(members_prefix.size())});
}

// Lets all replicas delete the outcomes of the node's transactions. Late copies of these
// transactions are refused, because the new instance closes that of the node.
inline log::Record close_origin(const store::Snapshot& state, const NodeName& node) {
  const auto origin = log::node_origin(node);
  return log::record::OriginOpen{origin, state.origin_instance(origin) + 1};
}

// Every member opens an origin before it writes its Node, and the record of that origin outlives
// the member. A member whose record cannot be decoded is still a member.
inline bool is_former_member(const store::Snapshot& state, const NodeName& name) {
  return !state.get(std::string(members_prefix) + name) &&
         state.origin_instance(log::node_origin(name)) > 0;
}

}  // namespace shoal::cluster
