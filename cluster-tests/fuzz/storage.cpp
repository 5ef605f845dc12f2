// Log entries and snapshots, which come from the leader, from the disk or from a backup.

#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include "cluster-tests/fuzz/parser.hpp"
#include "schema/base/fd.hpp"
#include "storage/archive/snapshot_file.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/log/stored_entry.hpp"
#include "storage/store/binary.hpp"
#include "storage/store/snapshot_chunk.hpp"
#include "storage/store/testing.hpp"

namespace shoal::fuzz {
namespace {

// A state machine with its disk, after a few entries.
struct SmallReplica {
  SmallReplica() {
    static const auto entries = store::testing::workload(7, 4);
    require(state.load().ok(), "an empty disk can be loaded");
    for (const Bytes& entry : entries) apply(entry);
  }
  store::Applied apply(const Bytes& entry) {
    store::Applied applied = store.apply(store.applied().next(), Term{1}, entry);
    require(state.write(applied).ok(), "the effects of an entry can be written");
    return applied;
  }
  engine::MemoryDisk disk{engine::Durability::state};
  store::StateStore state{disk.open()};
  store::Store store;
};

void check_transaction(const Bytes& bytes) {
  const auto transaction = log::decode_transaction(bytes);
  if (!transaction.ok()) return;
  // Pointers that share their content can make a transaction larger than its message.
  const auto encoded = log::encode(*transaction);
  if (encoded.status().code() == Code::too_large) return;
  require(encoded.ok(), "a decoded transaction can be encoded");
  const auto again = log::decode_transaction(*encoded);
  require(again.ok() && *again == *transaction, "a transaction can be encoded and decoded again");
}

bool read_log_entry(std::string_view text) {
  const Bytes bytes = Bytes::copy(text);
  if (const auto entry = log::decode_entry(bytes); entry.ok())
    for (const Bytes& transaction : entry->transactions) check_transaction(transaction);
  SmallReplica replica;
  const store::Applied applied = replica.apply(bytes);
  require(replica.state.flush().ok(), "the state can be flushed");
  auto content = replica.state.load();
  require(content.ok(), "the state can be loaded after any entry: " + content.status().message());
  store::Store restarted;
  restarted.load(std::move(*content));
  require(store::testing::dump(restarted) == store::testing::dump(replica.store),
          "a restart does not change the state");
  return !applied.outcomes.empty() && applied.outcomes.front().outcome.committed();
}

// One entry for each type of precondition and record.
Texts log_entry_seeds() {
  namespace record = log::record;
  namespace precondition = log::precondition;
  Random random(1);
  const log::Transaction writes = store::testing::random_transaction(random, 20);
  Texts seeds;
  const auto add = [&](auto member, const auto& part) {
    log::Transaction transaction = writes;
    (transaction.*member).push_back(part);
    seeds.emplace_back(store::testing::entry_of({transaction, writes}, 9).view());
  };
  const std::string key = writes.writes.front().key;
  for (const auto& each : std::vector<log::Precondition>{
           precondition::Absent{key}, precondition::HasUid{key, "u0"},
           precondition::AtRevision{key, Revision{2}}, precondition::AtShardEpoch{"s", {}},
           precondition::AtNodeEpoch{"n1", {}}, precondition::NamespaceActive{key},
           precondition::Counter{"c0", 4, 9}, precondition::Claim{"ip", "a", "u0"},
           precondition::PlacementSequence{"n1", 0}, precondition::LevelAtMost{9}})
    add(&log::Transaction::preconditions, each);
  for (const auto& each : std::vector<log::Record>{
           record::OriginOpen{"node/n2", 1}, record::ShardEpochRaise{"s", ShardEpoch{1}, "n2"},
           record::NodeEpochRaise{"n1", NodeEpoch{1}}, record::CounterAdd{"c0", 1},
           record::CounterSet{"c0", 7}, record::Claim{"ip", "a", "u0"},
           record::Release{"ip", "a", "u0"}, record::PlacementSequence{"n1"},
           record::Compaction{Revision{3}}, record::Expiry{"/pods/", Revision{4}, 10},
           record::FeatureLevel{1}, record::Skip{LogIndex{2}}})
    add(&log::Transaction::records, each);
  return seeds;
}

bool read_stored_entry(std::string_view bytes) {
  log::parse_numbers(bytes, 3);
  if (const auto index = log::parse_entry_key(bytes))
    require(log::entry_key(*index) == bytes, "an index has only one key");
  const auto entry = log::parse_entry(LogIndex{12}, bytes);
  require(!entry || log::print_entry(*entry).view() == bytes, "an entry has only one stored form");
  require(!entry || !log::parse_entry(LogIndex{13}, bytes), "an entry is valid at only one index");
  return entry.has_value();
}

Texts stored_entry_seeds() {
  const raft::Entry entry{Term{3}, LogIndex{12}, raft::EntryKind{}, Bytes::copy("data")};
  return {std::string(log::print_entry(entry).view()), log::entry_key(entry.index)};
}

// Returns a chunk with these pairs. It corrects all checksums, which a fuzzer cannot guess.
Bytes chunk_with_checksums(std::string_view pairs) {
  std::string corrected;
  const auto correct = [&](engine::Family family, std::string_view key, std::string_view value) {
    std::string copy(value);
    if (family == engine::Family::objects && value.size() >= 8) {
      copy.resize(value.size() - 8);
      const auto seed = XXH3_64bits(key.data(), key.size());
      store::put_int(copy, uint64_t{XXH3_64bits_withSeed(copy.data(), copy.size(), seed)});
    }
    store::put_pair(corrected, family, key, copy);
    return Status();
  };
  (void)store::read_chunk(store::make_chunk(0, true, pairs).view(), 0, correct);
  return store::make_chunk(0, true, corrected);
}

const archive::Head archive_head{"c1", {LogIndex{4}, Term{1}}, {}};

bool read_snapshot_pairs(std::string_view pairs) {
  const Bytes chunk = chunk_with_checksums(pairs);
  (void)archive::ChunkCounter().count(chunk.view());
  SmallReplica replica;
  auto sink = *replica.state.begin_import(archive_head.state);
  if (!sink->add(0, chunk).ok()) return false;
  auto content = replica.state.finish_import(std::move(sink));
  if (!content.ok()) return false;
  replica.store.load(std::move(*content));
  static const Bytes next = store::testing::workload(7, 5).back();
  replica.apply(next);
  store::testing::dump(replica.store);
  return true;
}

Texts snapshot_pair_seeds() {
  SmallReplica replica;
  require(replica.state.flush().ok(), "the state can be flushed");
  std::string pairs;
  const Bytes chunk = *(*replica.state.export_snapshot())->chunk(0);
  (void)store::read_chunk(chunk.view(), 0, [&](auto family, auto key, auto value) {
    store::put_pair(pairs, family, key, value);
    return Status();
  });
  return {pairs};
}

bool read_archive(std::string_view bytes) {
  const int file = memfd_create("archive", MFD_CLOEXEC);
  require(write(file, bytes.data(), bytes.size()) == ssize_t(bytes.size()), "memory is available");
  const bool valid = archive::verify(descriptor_path(file)).ok();
  close(file);
  return valid;
}

Texts archive_seeds() {
  std::string file = archive::print(archive_head);
  const Bytes chunk = chunk_with_checksums(snapshot_pair_seeds().front());
  for (const std::string_view part : {chunk.view(), std::string_view("sealed keys")}) {
    store::put_int(file, uint32_t(part.size()));
    file += part;
  }
  store::put_int(file, uint64_t{XXH3_64bits(file.data(), file.size())});
  return {file};
}

}  // namespace

Parsers storage_parsers() {
  return {{"storage/entry", read_log_entry, log_entry_seeds},
          {"storage/stored-entry", read_stored_entry, stored_entry_seeds},
          {"storage/snapshot", read_snapshot_pairs, snapshot_pair_seeds},
          {"storage/archive", read_archive, archive_seeds}};
}

}  // namespace shoal::fuzz
