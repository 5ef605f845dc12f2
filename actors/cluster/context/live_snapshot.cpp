#include "actors/cluster/context/live_snapshot.hpp"

#include "actors/cluster/admin/admin.capnp.hpp"
#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {
namespace {

// The keys are read after the state, so they can decrypt all of it.
Bytes current_secrets(const ClusterContext& cluster) {
  Secrets secrets = cluster.setup.identity.secrets;
  if (cluster.setup.rotated_keys) secrets.rotated_keys = cluster.setup.rotated_keys();
  return encode(secrets);
}

// Runs on the thread that reads snapshots.
Result<SnapshotPart> read_part(ClusterContext& cluster, const NodeName& client, uint64_t id,
                               uint64_t number) {
  auto source = cluster.exports.find(id, client, cluster.setup.clock->mono());
  if (!source)
    return Status(Code::gone, "the snapshot was closed because it was not read in time; try again");
  auto part = source->chunk(number);
  if (!part.ok() || part->empty()) cluster.exports.close(id);
  if (!part.ok()) return part.status();
  const auto& head = source->head();
  const Bytes secrets = part->empty() ? current_secrets(cluster) : Bytes();
  return SnapshotPart{id, head.applied, head.term, std::move(*part), secrets};
}

void begin(const ClusterContextPtr& cluster, const NodeName& client, uint64_t id,
           const Reply<SnapshotPart>& reply) {
  cluster->setup.disk->export_snapshot(
      [cluster, client, reply, id](Result<replica::Disk::Exported> exported) {
        if (!exported.ok()) {
          cluster->exports.close(id);
          return reply.answer(exported.status());
        }
        cluster->exports.fill(id, std::move(exported->source));
        cluster->read_later(
            [cluster, client, reply, id] { reply.answer(read_part(*cluster, client, id, 0)); });
      });
}

// A backup contains the writes that other nodes have acknowledged. If the node cannot catch up, its
// state may still be the newest that is left.
void begin_when_current(const ClusterContextPtr& cluster, const NodeName& client,
                        const ReadSnapshot& request) {
  const auto& reply = request.reply;
  // Reserved first, so that the end of the link also closes an export that is still waiting.
  const auto id = cluster->exports.reserve(client, cluster->setup.clock->mono());
  if (!id.ok()) return reply.answer(id.status());
  const auto proceed = [=](const Result<Done>& current) {
    if (current.ok() || !request.only_if_current) return begin(cluster, client, *id, request.reply);
    cluster->exports.close(*id);
    request.reply.answer(Status(
        Code::unavailable, "the node may lack the newest writes: " + current.status().message()));
  };
  if (cluster->setup.leadership->leader() == MemberId{})
    return proceed(Status(Code::unavailable, "it reaches no leader"));
  if (cluster->setup.disk->held_at())
    return proceed(Status(Code::unavailable, "it does not apply the log"));
  cluster->setup.catch_up(Reply<Done>(proceed));
}

}  // namespace

Result<uint64_t> LiveExports::reserve(const NodeName& client, MonoTime now) {
  Lock lock(mutex_);
  expire(now);
  if (open_.size() >= live_exports_max)
    return Status(Code::too_many_requests, "other snapshots are being read; try again in a minute");
  open_.emplace(++last_, Open{client, nullptr, now});
  count_ = open_.size();
  return last_;
}

void LiveExports::fill(uint64_t id, Source source) {
  Lock lock(mutex_);
  if (auto found = open_.find(id); found != open_.end()) found->second.source = std::move(source);
}

LiveExports::Source LiveExports::find(uint64_t id, const NodeName& client, MonoTime now) {
  Lock lock(mutex_);
  expire(now);
  auto found = open_.find(id);
  if (found == open_.end() || found->second.client != client) return nullptr;
  found->second.used = now;
  return found->second.source;
}

void LiveExports::close(uint64_t id) {
  Lock lock(mutex_);
  open_.erase(id);
  count_ = open_.size();
}

void LiveExports::close_all_of(const NodeName& client) {
  Lock lock(mutex_);
  std::erase_if(open_, [&](const auto& open) { return open.second.client == client; });
  count_ = open_.size();
}

void LiveExports::written(MonoTime now) {
  if (count_.load(std::memory_order_relaxed) == 0) return;
  Lock lock(mutex_);
  expire(now);
}

void LiveExports::expire(MonoTime now) {
  std::erase_if(open_,
                [now](const auto& open) { return open.second.used + live_export_idle_max < now; });
  count_ = open_.size();
}

void read_snapshot(const ClusterContextPtr& cluster, const NodeName& client,
                   const ReadSnapshot& request) {
  const auto& reply = request.reply;
  if (cluster->witness())
    return reply.answer(Status(Code::conflict, "a witness has no state; ask another node"));
  if (cluster->worker()) return reply.answer(no_replica_here());
  if (!request.export_id) return begin_when_current(cluster, client, request);
  cluster->read_later([cluster, client, request] {
    request.reply.answer(read_part(*cluster, client, request.export_id, request.number));
  });
}

}  // namespace shoal::cluster
