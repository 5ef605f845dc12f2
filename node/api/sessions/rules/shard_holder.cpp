#include "node/api/sessions/rules/shard_holder.hpp"

#include "actors/cluster/rules/member.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::sessions {
namespace {

constexpr const char* no_holder = "-";  // a record needs a name, and no node can have this one
constexpr size_t other_servers_max = 16;

}  // namespace

bool is_fit(const store::Snapshot& state, const NodeName& node) {
  const auto record = state.get(cluster::member_key(node));
  if (!record) return false;
  const auto member = cluster::decode_member(store::body_of(*record));
  return !member.ok() || (!member->dead && !member->stands_back());
}

bool may_host(const store::Snapshot& state, std::string_view shard, const NodeName& node) {
  const NodeName holder = state.shard_host(shard);
  return holder == node || (!is_fit(state, holder) && is_fit(state, node));
}

log::Record release_shard(const store::Snapshot& state, const std::string& shard) {
  return log::record::ShardEpochRaise{shard, state.shard_epoch(shard).next(), no_holder};
}

std::vector<std::string> other_servers(const store::Snapshot& state, const NodeName& node) {
  std::vector<std::string> urls;
  for (const auto& [name, member] : cluster::members_of(state)) {
    if (name == node || member.dead || member.stands_back() || !member.has_replica()) continue;
    if (member.api.empty() || member.api.ends_with(":0")) continue;
    urls.push_back("https://" + member.api);
    if (urls.size() == other_servers_max) break;
  }
  return urls;
}

}  // namespace shoal::sessions
