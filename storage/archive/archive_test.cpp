#include "storage/archive/archive.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "storage/engine/memory_engine.hpp"
#include "storage/store/object_body.hpp"
#include "storage/store/testing.hpp"

namespace shoal::archive {
namespace {

namespace fs = std::filesystem;

Result<std::string> seal(const std::string& digest) {
  return "keys for " + digest;
}

class Archive : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string name = ::testing::TempDir() + "shoal-archive-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    directory_ = name;
    auto content = state_.load();
    ASSERT_TRUE(content.ok());
    for (const auto& entry : store::testing::workload(7, 60)) write(entry);
    ASSERT_TRUE(state_.flush().ok());
  }
  void TearDown() override { fs::remove_all(directory_); }

  void write(const Bytes& entry) {
    ASSERT_TRUE(state_.write(store_.apply(store_.applied().next(), Term{3}, entry)).ok());
  }
  Result<Summary> save_now() {
    auto source = state_.export_snapshot();
    if (!source.ok()) return source.status();
    return save(**source, "c1", wall_from_unix_ns(9), seal, path());
  }
  std::string path() const { return directory_ + "/snapshot"; }
  std::string read() const {
    std::ifstream in(path(), std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  void replace(const std::string& bytes) {
    std::ofstream(path(), std::ios::binary | std::ios::trunc) << bytes;
  }

  std::string directory_;
  engine::MemoryDisk disk_{engine::Durability::state};
  store::StateStore state_{disk_.open()};
  store::Store store_;
};

TEST_F(Archive, a_saved_file_can_be_verified_and_summarized) {
  auto saved = save_now();
  ASSERT_TRUE(saved.ok()) << saved.status().to_string();
  auto verified = verify(path());
  ASSERT_TRUE(verified.ok()) << verified.status().to_string();
  EXPECT_EQ(verified->head, (Head{"c1", {LogIndex{60}, Term{3}}, wall_from_unix_ns(9)}));
  EXPECT_EQ(verified->objects, store_.snapshot().count(""));
  EXPECT_GT(verified->versions, verified->objects);
  EXPECT_EQ(verified->revision, store_.snapshot().revision());
  EXPECT_EQ(verified->state_hash, store_.state_hash());
  EXPECT_EQ(verified->bytes, fs::file_size(path()));
  EXPECT_EQ(saved->bytes, verified->bytes);
  EXPECT_EQ(verified->sealed_keys, "keys for " + verified->digest);
  struct stat facts{};
  ASSERT_EQ(::stat(path().c_str(), &facts), 0);
  EXPECT_EQ(facts.st_mode & 0777, 0600u);
}

TEST_F(Archive, truncated_and_damaged_files_are_refused) {
  ASSERT_TRUE(save_now().ok());
  const auto whole = read();
  for (size_t size = 0; size < whole.size(); size += 1 + whole.size() / 97) {
    replace(whole.substr(0, size));
    EXPECT_EQ(verify(path()).status().code(), Code::bad_request) << size;
  }
  for (size_t at = 0; at < whole.size(); at += 1 + whole.size() / 211) {
    auto flipped = whole;
    flipped[at] = static_cast<char>(flipped[at] ^ (1 << (at % 8)));
    replace(flipped);
    EXPECT_FALSE(verify(path()).ok()) << at;
  }
  replace(whole + "x");
  EXPECT_EQ(verify(path()).status().code(), Code::bad_request);
}

TEST_F(Archive, existing_files_are_kept_and_aborted_writes_leave_no_file) {
  ASSERT_TRUE(save_now().ok());
  EXPECT_EQ(save_now().status().code(), Code::conflict);
  fs::remove(path());
  {
    auto writer = Writer::create(path(), {"c1", {LogIndex{60}, Term{3}}, {}});
    ASSERT_TRUE(writer.ok());
    EXPECT_EQ((*writer)->add(Bytes::copy("no chunk")).code(), Code::bad_request);
    EXPECT_EQ((*writer)->finish(seal).status().code(), Code::bad_request);
  }
  EXPECT_TRUE(fs::is_empty(directory_));
}

TEST_F(Archive, an_imported_state_is_equal) {
  const auto saved = save_now();
  ASSERT_TRUE(saved.ok());
  engine::MemoryDisk other_disk(engine::Durability::state);
  store::StateStore state(other_disk.open());
  auto content = import_file(path(), *saved, state);
  ASSERT_TRUE(content.ok()) << content.status().to_string();
  store::Store again;
  again.load(std::move(*content));
  EXPECT_EQ(again.snapshot().count(""), store_.snapshot().count(""));
  store_.snapshot().scan("", "", [&](const store::ObjectPtr& object) {
    auto other = again.snapshot().get(object->key);
    EXPECT_TRUE(other && store::body_of(*other) == store::body_of(*object) &&
                other->revision == object->revision);
    return true;
  });
}

TEST_F(Archive, a_file_that_was_replaced_after_it_was_verified_is_not_imported) {
  auto verified = save_now();
  ASSERT_TRUE(verified.ok());
  fs::remove(path());
  ASSERT_TRUE(save(**state_.export_snapshot(), "c2", wall_from_unix_ns(9), seal, path()).ok());
  engine::MemoryDisk other_disk(engine::Durability::state);
  store::StateStore state(other_disk.open());
  EXPECT_EQ(import_file(path(), *verified, state).status().code(), Code::bad_request);
}

}  // namespace
}  // namespace shoal::archive
