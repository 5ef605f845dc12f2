// A restore is complete, or it is refused and changes nothing.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "actors/cluster/keys/key_set.hpp"
#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/encrypted_backup.hpp"
#include "actors/cluster/recovery/recovery.hpp"
#include "actors/cluster/recovery/stopped_disk.hpp"
#include "schema/base/files.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"
#include "storage/log/directory/version_file.hpp"
#include "storage/objects/sealing/sealing.hpp"

namespace shoal::cluster {
namespace {

namespace fs = std::filesystem;
using testing::AssertionResult;

class Restore : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(::mkdtemp(root_.data()), nullptr);
    file_ = root_ + "/backup";
    target_ = root_ + "/target";
    ASSERT_TRUE(state_.load().ok());
    put({.key = std::string(tokens_prefix) + "old", .body = Bytes::copy("token")});
    put({.key = member_key("damaged"), .body = Bytes::copy("no member")});
    put_secret(secrets_.data_key);
  }
  void TearDown() override { fs::remove_all(root_); }

  void put(log::Write write) {
    const auto index = store_.applied().next();
    log::Transaction transaction;
    transaction.origin = {"node/n1", index.value};
    transaction.sequence = {1};
    transaction.records.push_back(log::record::OriginOpen{"node/n1", index.value});
    write.uid = "uid";
    transaction.writes.push_back(std::move(write));
    const Bytes bytes = *log::encode(transaction);
    const auto applied = store_.apply(index, {1}, *log::encode_entry({}, time_, {&bytes, 1}));
    ASSERT_TRUE(applied.outcomes.at(0).outcome.committed());
    ASSERT_TRUE(state_.write(applied).ok());
  }
  void put_secret(const std::string& data_key) {
    const std::string key = "/secrets/default/password";
    put({.key = key,
         .encoding = log::Encoding::encrypted,
         .body = (*objects::make_keyring({data_key}))->seal(key, "text")});
  }
  // Returns the keys after a rotation that has not encrypted any Secret again yet.
  Secrets rotate() {
    const keys::KeySet set{.generation = 1,
                           .data_keys = {std::string(32, 'n'), secrets_.data_key},
                           .authorities = {{"ca", "ca key"}},
                           .token_keys = {"token key"}};
    const Bytes sealed = set.keyring(0)->seal(keys::record_key, encode(set));
    put({.key = std::string(keys::record_key),
         .body = encode(keys::KeyRecord{1, std::string(sealed.view())})});
    Secrets rotated = secrets_;
    rotated.rotated_keys = encode(set);
    return rotated;
  }
  archive::Summary save(const archive::SealKeys& seal) {
    fs::remove(file_);
    return *archive::save(**state_.export_snapshot(), secrets_.cluster, time_, seal, file_);
  }
  archive::Summary save(const Secrets& secrets) {
    return save(seal_keys(secrets, key_.public_key()));
  }
  Result<Restored> restore(std::optional<tls::PrivateKey> key, Duration later = {}) {
    return restore_snapshot({file_, target_, std::move(key), MemberId{77}, time_ + later});
  }
  void give_identity(const Secrets& secrets) {
    ASSERT_TRUE(save_cluster_secrets(target_ + "/identity", secrets).ok());
  }

  std::map<std::string, fs::file_time_type> files() const {
    std::map<std::string, fs::file_time_type> found;
    for (const auto& file : fs::recursive_directory_iterator(root_))
      found[file.path()] = file.last_write_time();
    return found;
  }
  AssertionResult is_refused(std::optional<tls::PrivateKey> key, std::string_view because) {
    const auto before = files();
    const auto message = restore(std::move(key)).status().message();
    if (message.find(because) == message.npos) return testing::AssertionFailure() << message;
    return AssertionResult(files() == before) << "the refusal has changed files";
  }

  std::string root_ = testing::TempDir() + "shoal-restore-XXXXXX", file_, target_;
  const WallTime time_ = wall_from_unix_ns(1'700'000'000'000'000'000);
  const Secrets secrets_{"c1", "ca", "the key of the ca", "token key", std::string(32, 'k')};
  const tls::PrivateKey key_ = *tls::PrivateKey::generate();
  engine::MemoryDisk disk_{engine::Durability::state};
  store::StateStore state_{disk_.open()};
  store::Store store_;
};

TEST_F(Restore, the_recovery_key_brings_back_all_keys_but_no_members_or_tokens) {
  const Secrets rotated = rotate();
  EXPECT_EQ(save(rotated).sealed_keys.find(secrets_.ca_key_pem), std::string::npos);
  const auto restored = restore(key_);
  ASSERT_TRUE(restored.ok()) << restored.status().to_string();
  EXPECT_EQ(restored->unreadable_secrets, 0u);
  EXPECT_EQ(encode(*read_cluster_secrets(target_ + "/identity")), encode(rotated));
  EXPECT_EQ((*log::read_version(target_))->cluster, "c1");
  store::StateStore state(*engine::open_rocks(target_ + "/state", engine::Durability::state));
  store::Store store;
  store.load(*state.load());
  EXPECT_EQ(store.snapshot().count("/secrets/"), 1u);
  EXPECT_EQ(store.snapshot().count(members_prefix), 0u);
  EXPECT_EQ(store.snapshot().count(tokens_prefix), 0u);
  EXPECT_EQ(store.snapshot().cluster_epoch(), restored->begun.epoch);
  EXPECT_EQ(store.window().horizon().value, restored->begun.epoch.value);
}

TEST_F(Restore, is_refused_without_the_right_keys) {
  save(secrets_);
  EXPECT_TRUE(is_refused({}, "--recovery-key"));
  EXPECT_TRUE(is_refused(*tls::PrivateKey::generate(), "needs the recovery key"));
  Secrets other = secrets_;
  other.ca_key_pem = "another key";
  give_identity(other);
  EXPECT_TRUE(is_refused({}, "another cluster"));
  EXPECT_TRUE(is_refused(key_, "another cluster"));
  give_identity(secrets_);
  fs::remove(target_ + "/identity/data.key");
  EXPECT_TRUE(is_refused({}, "data.key"));
  give_identity(secrets_);
  EXPECT_TRUE(restore({}).ok());
}

TEST_F(Restore, an_identity_from_before_a_rotation_needs_the_recovery_key) {
  const Secrets rotated = rotate();
  save(rotated);
  give_identity(secrets_);
  EXPECT_TRUE(is_refused({}, "from before a key rotation"));
  ASSERT_TRUE(restore(key_).ok());
  EXPECT_EQ(read_cluster_secrets(target_ + "/identity")->rotated_keys, rotated.rotated_keys);
}

TEST_F(Restore, a_secret_that_no_key_decrypts_is_reported) {
  put_secret(std::string(32, 'x'));
  save(secrets_);
  give_identity(secrets_);
  EXPECT_TRUE(is_refused({}, "cannot decrypt 1 Secrets"));
  const auto trial = restore_snapshot({file_, target_, key_, MemberId{77}, time_, nullptr, true});
  EXPECT_EQ(trial.status().code(), Code::invalid);
  EXPECT_NE(trial.status().message().find("1 of its Secrets, such as default/"), std::string::npos)
      << trial.status().message();
  EXPECT_EQ(restore(key_)->unreadable_secrets, 1u);
}

TEST_F(Restore, a_changed_state_with_correct_checksums_is_refused) {
  const auto sealed = save(secrets_).sealed_keys;
  put({.key = "rbac.authorization.k8s.io/clusterrolebindings/mine", .body = Bytes::copy("all")});
  save([&](const std::string&) { return sealed; });
  EXPECT_TRUE(is_refused(key_, "was changed"));
  for (size_t size = 0; size < sealed.size(); size += 7)
    EXPECT_FALSE(open_keys({.sealed_keys = sealed.substr(0, size)}, key_).ok()) << size;
}

TEST_F(Restore, is_refused_if_the_file_is_short_or_the_folder_is_in_use) {
  const auto bytes = save(secrets_).bytes;
  fs::create_directory(target_);
  std::ofstream(target_ + "/notes") << "mine";
  EXPECT_TRUE(is_refused(key_, "contains notes"));
  fs::remove(target_ + "/notes");
  ASSERT_TRUE(log::write_version(target_, {"c2"}).ok());
  EXPECT_TRUE(is_refused(key_, "belongs to cluster c2"));
  fs::remove_all(target_);
  fs::resize_file(file_, bytes - 100);
  EXPECT_TRUE(is_refused(key_, "cut short"));
}

TEST_F(Restore, a_later_attempt_begins_above_every_revision_of_an_earlier_one) {
  save(secrets_);
  const auto first = restore(key_)->begun;
  fs::remove_all(target_);
  const auto second = restore(key_, std::chrono::seconds(2))->begun;
  EXPECT_GT(first.revision, store_.snapshot().revision());
  EXPECT_GT(second.epoch.value, first.revision.value + 1'000'000);
}

TEST_F(Restore, attempts_at_the_same_moment_begin_at_different_epochs_and_revisions) {
  save(secrets_);
  const auto attempt = [&](const char* folder, uint64_t random) {
    return restore_snapshot({file_, root_ + folder, key_, MemberId{random}, time_})->begun;
  };
  const auto one = attempt("/a", 0x123456789abcdef0), other = attempt("/b", 0x0fedcba987654321);
  EXPECT_NE(one.epoch, other.epoch);
  EXPECT_LT(std::min(one.revision, other.revision).value, std::max(one.epoch, other.epoch).value);
}

TEST_F(Restore, is_refused_while_another_one_writes_to_the_directory) {
  save(secrets_);
  fs::create_directories(target_ + "/" + staging_folder);
  const auto other = lock_directory(target_);
  EXPECT_TRUE(is_refused(key_, "another restore"));
}

class EncryptedBackup : public Restore {
 protected:
  // Saves a file of this size, and returns its encrypted pieces.
  std::vector<std::string> encrypt(size_t bytes) {
    put({.key = "/configmaps/default/a", .body = Bytes::copy(std::string(bytes - 9000, 'z'))});
    const auto seal_in = [&](size_t padding) {
      return [=, this](const std::string&) -> Result<std::string> {
        return recovery_key_id(key_.public_key()) + std::string(padding, ' ');
      };
    };
    EXPECT_EQ(save(seal_in(bytes - save(seal_in(0)).bytes)).bytes, bytes);
    const auto piece = *encrypt_backup(file_, key_.public_key());
    std::vector<std::string> pieces;
    while (!piece(pieces.size())->empty()) pieces.push_back(*piece(pieces.size()));
    EXPECT_TRUE(*piece(0) == pieces[0]);
    return pieces;
  }
  Code decrypt(const std::vector<std::string>& pieces, const tls::PrivateKey* key) {
    std::ofstream file(root_ + "/encrypted");
    for (const auto& piece : pieces) file << piece;
    file.close();
    return decrypt_backup(root_ + "/encrypted", key, root_ + "/plain").code();
  }
};

TEST_F(EncryptedBackup, reveals_nothing_without_the_recovery_key) {
  const auto pieces = encrypt(20'000);
  for (const char* text : {"zzzzzzzz", "/secrets/", "/configmaps/"})
    EXPECT_EQ(pieces.at(0).find(text), std::string::npos) << text;
  const auto other = *tls::PrivateKey::generate();
  EXPECT_EQ(decrypt(pieces, nullptr), Code::forbidden);
  EXPECT_EQ(decrypt(pieces, &other), Code::forbidden);
  EXPECT_EQ(decrypt(pieces, &key_), Code::ok);
  EXPECT_TRUE(read_file(root_ + "/plain") == read_file(file_));
  EXPECT_TRUE(is_encrypted_backup(root_ + "/encrypted"));
  EXPECT_FALSE(is_encrypted_backup(file_));
  EXPECT_EQ(encrypt_backup(file_, other.public_key()).status().code(), Code::conflict);
}

TEST_F(EncryptedBackup, detects_a_change_of_any_byte_of_its_head) {
  const auto pieces = encrypt(20'000);
  for (size_t at = 0; at < 240; ++at) {
    auto changed = pieces;
    changed[0][at] ^= 1;
    EXPECT_NE(decrypt(changed, &key_), Code::ok) << at;
  }
}

TEST_F(EncryptedBackup, detects_pieces_that_are_missing_moved_or_added) {
  const auto p = encrypt(3 * encrypted_piece_bytes);
  ASSERT_EQ(p.size(), 4u) << "the last piece has no content";
  EXPECT_EQ(decrypt(p, &key_), Code::ok);
  EXPECT_TRUE(read_file(root_ + "/plain") == read_file(file_));
  const std::vector<std::string> cases[] = {{p[0], p[1], p[2]},
                                            {p[0], p[1], p[3]},
                                            {p[0], p[2], p[1], p[3]},
                                            {p[0], p[1].substr(0, 100)},
                                            {p[0], p[1], p[2], p[3], "x"},
                                            {p[0].substr(0, 50)}};
  for (const auto& pieces : cases)
    EXPECT_EQ(decrypt(pieces, &key_), Code::bad_request) << &pieces - cases;
}

TEST(ChooseClusterEpoch, is_unique_and_above_the_state_if_the_clock_is_wrong) {
  const Revision restored_before{1'700'000'000'000'000};
  for (const auto revision : {Revision{5}, restored_before}) {
    const auto one = choose_cluster_epoch(revision, {}, 0x123456789abcdef0);
    const auto other = choose_cluster_epoch(revision, {}, 0x0fedcba987654321);
    EXPECT_GE(std::min(one, other).value, revision.value + store::epoch_stride);
    EXPECT_GT(std::max(one, other).value - std::min(one, other).value, store::epoch_stride);
  }
}

}  // namespace
}  // namespace shoal::cluster
