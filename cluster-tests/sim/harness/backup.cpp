#include "cluster-tests/sim/harness/backup.hpp"

#include "actors/cluster/recovery/new_epoch.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::sim {
namespace {

constexpr size_t replay_bytes_max = 1 << 20;

Status copy_disk(engine::MemoryDisk& from, engine::MemoryDisk& to) {
  const auto source = from.open(), target = to.open();
  engine::WriteBatch batch;
  for (size_t i = 0; i < engine::families; ++i) {
    const auto family = static_cast<engine::Family>(i);
    SHOAL_TRY(source->scan(family, {}, [&](std::string_view key, std::string_view value) {
      batch.put(family, std::string(key), Bytes::copy(value));
      return true;
    }));
  }
  SHOAL_TRY(target->write(batch));
  return target->sync();
}

// Records of members and join tokens do not survive a restore.
std::map<std::string, Bytes> api_objects_of(const store::Store& store) {
  std::map<std::string, Bytes> objects;
  store.snapshot().scan("", {}, [&](const store::ObjectPtr& object) {
    if (!object->key.starts_with("shoal.dev/")) objects[object->key] = store::body_of(*object);
    return true;
  });
  return objects;
}

Status begin_cluster(const Backup& backup, SimCluster& cluster) {
  auto& node = cluster.node(backup.machine);
  SHOAL_TRY(copy_disk(*backup.state, node.state_disk()));
  SHOAL_TRY(cluster::begin_cluster_epoch(node.state_disk().open(), node.log_disk().open(),
                                         node.self().pin, node.id(), node.clock().wall())
                .status());
  SHOAL_ASSIGN(const auto log, log::LogStore::open(node.log_disk().open(), node.id()));
  cluster.found_from_disks(node, log->last_index());
  node.start();
  return node.up() ? Status() : Status(Code::internal, node.name() + " does not start");
}

}  // namespace

Result<Backup> back_up(SimNode& node, LogIndex last) {
  Backup backup{.state = std::make_unique<engine::MemoryDisk>(engine::Durability::state)};
  SHOAL_TRY(copy_disk(node.state_disk(), *backup.state));
  store::StateStore state(backup.state->open());
  SHOAL_ASSIGN(auto content, state.load());
  store::Store store;
  store.load(std::move(content));
  const auto& log = *node.log_on_disk();
  while (store.applied() < last) {
    const auto next = store.applied().next();
    if (next < log.first_index()) return Status(Code::not_found, "the state is behind the log");
    const auto entries = log.entries(next, last.next(), replay_bytes_max);
    if (entries.empty()) return Status(Code::not_found, "the log cannot be read");
    for (const auto& entry : entries)
      SHOAL_TRY(state.write(store.apply(
          entry.index, entry.term, entry.kind == raft::EntryKind::normal ? entry.data : Bytes())));
  }
  SHOAL_TRY(state.flush());
  backup.objects = api_objects_of(store);
  if (backup.objects.empty()) return Status(Code::not_found, "the node has no state");
  return backup;
}

void restore(const Backup& backup, Revision used, SimCluster& cluster) {
  const auto fail = [&](std::string what) {
    cluster.violations().add("restore_is_complete", std::move(what));
  };
  if (const auto status = begin_cluster(backup, cluster); !status.ok())
    return fail(status.to_string());
  const auto& store = cluster.node(backup.machine).store();
  const auto restored = api_objects_of(store);
  for (const auto& [key, body] : backup.objects)
    if (const auto found = restored.find(key);
        found == restored.end() || found->second.view() != body.view())
      fail(key + " is missing or differs");
  if (store.snapshot().revision() <= used)
    fail("revision " + std::to_string(used.value) + " of the old cluster will be used again");
}

}  // namespace shoal::sim
