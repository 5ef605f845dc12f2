#pragma once
// For the tests of this folder: a replica whose objects are written in YAML, and a worker's store.

#include <gtest/gtest.h>

#include "actors/cluster/feed/receiver.hpp"
#include "actors/feed/rules/router.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/sealing/sealing.hpp"
#include "storage/store/key.hpp"
#include "storage/store/object_body.hpp"
#include "storage/store/testing.hpp"

namespace shoal::feed::testing {

inline cluster::Member worker_named(const NodeName& name, uint32_t simulated_nodes = 0) {
  cluster::Member member{name, MemberId{1}, KeyPin(cluster::pin_bytes, name.back())};
  member.worker = true;
  member.simulated_nodes = simulated_nodes;
  return member;
}

// Writes without validation, so tests can also create what only a modified program could.
class TestReplica : public objects::LocalReplica {
 public:
  TestReplica() {
    cache_->use(*objects::make_keyring({std::string(objects::data_key_bytes, 'k')}));
    record(log::record::OriginOpen{"node/n1", 1});
  }
  objects::View view() const override { return {store_.snapshot(), cache_}; }
  Result<store::Changes> changes_of(const store::ResourceFilter& wanted, Revision after,
                                    size_t examined_max) const override {
    return store_.window().changes_of(wanted, after, examined_max);
  }

  // `fields` is the inside of a YAML map. The name comes from the key, which is also the uid.
  void put(const std::string& key, const std::string& fields = "") {
    const auto parts = store::split_key(key);
    const auto kind = view().find_stored_kind(parts.group, parts.plural);
    const auto tree = yaml::parse("{" + fields + "}");
    ASSERT_TRUE(kind && tree.ok()) << key << " " << fields;
    schema::Box value(*kind->structure);
    ASSERT_TRUE(schema::decode_json_tree(*tree, *kind->structure, value.get()).ok()) << fields;
    auto& metadata = objects::metadata_of(*kind, value);
    metadata.namespace_ = parts.namespace_;
    metadata.name = parts.name;
    metadata.uid = key;
    auto encoded = objects::encode(*kind, value, cache_->keys());
    write({key, key, encoded.flags, encoded.indexes, {}, encoded.encoding, encoded.body});
  }
  void put_bytes(const std::string& key, Bytes body) {
    write({.key = key, .uid = key, .body = std::move(body)});
  }
  void put(const cluster::Member& member) {
    put_bytes(cluster::member_key(member.name), cluster::encode(member));
  }
  void remove(const std::string& key) { write({.key = key}); }
  void record(log::Record record) { commit({}, {std::move(record)}); }

 private:
  void write(log::Write one) { commit({std::move(one)}, {}); }
  void commit(std::vector<log::Write> writes, std::vector<log::Record> records) {
    auto transaction = store::testing::proposal(++sequence_);
    transaction.writes = std::move(writes);
    transaction.records = std::move(records);
    store_.apply(store_.applied().next(), Term{1}, store::testing::entry_of({transaction}, 1));
  }

  store::Store store_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  uint64_t sequence_ = 0;
};

struct TestWorker {
  objects::View view() const { return {store.snapshot(), std::make_shared<objects::Cache>()}; }

  // These return the keys of the objects that were sent.
  std::vector<std::string> open(Router& router) {
    receiver.emplace(1, store.snapshot());
    auto transfer = router.open(member, receiver->next_poll({}).held);
    EXPECT_TRUE(transfer.ok()) << transfer.status().message();
    return transfer.ok() ? receive(router, std::move(*transfer)) : std::vector<std::string>();
  }
  std::vector<std::string> receive(const Router& router, Transfer transfer) {
    for (;; ++extra_parts) {
      const auto batch = receiver->take(transfer.take_part(router.view().keys()));
      if (!batch.ok()) {
        ADD_FAILURE() << batch.status().message();
        return {};
      }
      if (!*batch) continue;
      store.apply(**batch);
      std::vector<std::string> keys;
      for (const store::Object& object : (*batch)->objects) keys.push_back(object.key);
      return keys;
    }
  }

  cluster::Member member;
  store::Store store = {};
  std::optional<FeedReceiver> receiver = {};
  size_t extra_parts = 0;
};

}  // namespace shoal::feed::testing
