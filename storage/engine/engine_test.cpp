#include "storage/engine/engine.hpp"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "schema/base/files.hpp"
#include "schema/base/random.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"

namespace shoal::engine {
namespace {

constexpr Family all_families[] = {Family::meta, Family::entries, Family::objects, Family::records};

std::string show(const Reader& reader) {
  std::string out;
  for (const auto family : all_families) {
    EXPECT_TRUE(reader
                    .scan(family, {},
                          [&](std::string_view key, std::string_view value) {
                            out += std::to_string(static_cast<int>(family)) + " " +
                                   std::string(key) + "=" + std::string(value) + "\n";
                            return true;
                          })
                    .ok());
  }
  return out;
}

WriteBatch random_batch(Random& random) {
  WriteBatch batch;
  for (auto left = 1 + random.below(5); left > 0; --left) {
    const auto family = all_families[random.below(families)];
    const std::string key(1 + random.below(2), static_cast<char>('a' + random.below(6)));
    switch (random.below(6)) {
      case 0:
        batch.remove(family, key);
        break;
      case 1:
        batch.remove_range(family, key, key + "~");
        break;
      default:
        batch.put(family, key, Bytes::copy(std::to_string(random.below(1000))));
    }
  }
  return batch;
}

class Rocks : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string name = ::testing::TempDir() + "shoal-engine-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    directory_ = name + "/db";
  }
  void TearDown() override {
    std::filesystem::remove_all(std::filesystem::path(directory_).parent_path());
  }
  std::unique_ptr<Engine> open(Durability durability) {
    auto opened = open_rocks(directory_, durability);
    EXPECT_TRUE(opened.ok()) << opened.status().to_string();
    return opened.ok() ? std::move(*opened) : nullptr;
  }
  std::string newest_wal() const {
    std::string newest;
    for (const auto& file : std::filesystem::directory_iterator(directory_))
      if (file.path().extension() == ".log") newest = std::max(newest, file.path().string());
    return newest;
  }
  std::string directory_;
};

TEST_F(Rocks, does_what_the_memory_model_does) {
  for (const auto durability : {Durability::log, Durability::state}) {
    Random random(7);
    MemoryDisk disk(durability);
    auto model = disk.open();
    auto rocks = open(durability);
    for (int step = 0; step < 120; ++step) {
      const auto batch = random_batch(random);
      ASSERT_TRUE(model->write(batch).ok());
      ASSERT_TRUE(rocks->write(batch).ok());
      if (step % 40 == 20) {
        ASSERT_TRUE(model->sync().ok());
        ASSERT_TRUE(rocks->sync().ok());
      }
      if (step % 40 == 30) {  // the process ends without closing the engine
        rocks.reset();
        rocks = open(durability);
        model = disk.open();
      }
      ASSERT_EQ(show(*rocks), show(*model)) << "step " << step;
    }
    rocks.reset();
    std::filesystem::remove_all(directory_);
  }
}

TEST_F(Rocks, a_view_does_not_see_later_writes) {
  auto rocks = open(Durability::state);
  WriteBatch batch;
  batch.put(Family::objects, "a", Bytes::copy("1"));
  ASSERT_TRUE(rocks->write(batch).ok());
  auto view = rocks->view();
  WriteBatch later;
  later.put(Family::objects, "a", Bytes::copy("2"));
  ASSERT_TRUE(rocks->write(later).ok());
  EXPECT_EQ(show(*view), "2 a=1\n");
  EXPECT_EQ(show(*rocks), "2 a=2\n");
}

// Flips a bit in the middle of the largest file, while the engine is open.
void damage_a_table(const std::string& directory) {
  std::filesystem::path victim;
  for (const auto& file : std::filesystem::directory_iterator(directory))
    if (file.path().extension() == ".sst" &&
        (victim.empty() || file.file_size() > std::filesystem::file_size(victim)))
      victim = file.path();
  std::fstream file(victim, std::ios::in | std::ios::out | std::ios::binary);
  const auto at = static_cast<std::streamoff>(std::filesystem::file_size(victim) / 3);
  file.seekg(at);
  const auto byte = static_cast<char>(file.get() ^ 0x40);
  file.seekp(at);
  file.put(byte);
}

TEST_F(Rocks, read_through_finds_damage_below_cached_data) {
  auto rocks = open(Durability::state);
  WriteBatch batch;
  for (int i = 100; i < 200; ++i)
    batch.put(Family::objects, std::to_string(i), Bytes::copy(std::string(1000, 'v')));
  ASSERT_TRUE(rocks->write(batch).ok());
  ASSERT_TRUE(rocks->sync().ok());
  const auto all = [](std::string_view, std::string_view) { return true; };
  // Like a start; now the content is in the cache.
  ASSERT_TRUE(rocks->scan(Family::objects, {}, all).ok());
  ASSERT_TRUE(rocks->read_through(Family::objects, {}, all).ok());
  ASSERT_TRUE(rocks->scan(Family::objects, {}, all).ok());
  damage_a_table(directory_);
  EXPECT_TRUE(is_damaged(rocks->read_through(Family::objects, {}, all)));
}

std::string random_megabyte() {
  Random random(1);
  std::string bytes(1 << 20, 0);
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  return bytes;
}

// Megabytes under the keys 10, 11, ...
WriteBatch megabytes(Family family, int count, const std::string& value = random_megabyte()) {
  WriteBatch batch;
  for (int i = 0; i < count; ++i) batch.put(family, std::to_string(10 + i), Bytes::copy(value));
  return batch;
}

TEST_F(Rocks, the_state_is_compressed) {
  auto rocks = open(Durability::state);
  ASSERT_TRUE(rocks->write(megabytes(Family::objects, 20, std::string(1 << 20, 'v'))).ok());
  ASSERT_TRUE(rocks->sync().ok());
  EXPECT_LT(*rocks->disk_bytes(), 1u << 20);
  EXPECT_NEAR(*rocks->disk_bytes() + rocks->bytes_saved_by_compression(), 20 << 20, 1 << 20);
}

TEST_F(Rocks, files_of_removed_log_entries_are_dropped_at_once) {
  auto rocks = open(Durability::log);
  ASSERT_TRUE(rocks->write(megabytes(Family::entries, 20)).ok());
  ASSERT_TRUE(rocks->reclaim().ok());
  ASSERT_GT(*rocks->disk_bytes(), 20u << 20);
  WriteBatch cut;
  cut.remove_range(Family::entries, "", "50");
  cut.put(Family::entries, "50", Bytes::copy("kept"));
  ASSERT_TRUE(rocks->write(cut).ok());
  ASSERT_TRUE(rocks->drop_files(Family::entries, "50").ok());
  EXPECT_LT(*rocks->disk_bytes(), 1u << 20);
  EXPECT_EQ(show(*rocks), "1 50=kept\n");
}

TEST_F(Rocks, reclaim_gives_back_the_space_of_removed_keys) {
  auto rocks = open(Durability::state);
  ASSERT_TRUE(rocks->write(megabytes(Family::objects, 20)).ok());
  ASSERT_TRUE(rocks->sync().ok());
  WriteBatch removes;
  for (int i = 0; i < 19; ++i) removes.remove(Family::objects, std::to_string(10 + i));
  ASSERT_TRUE(rocks->write(removes).ok());
  ASSERT_TRUE(rocks->sync().ok());
  ASSERT_GT(*rocks->disk_bytes(), 20u << 20) << "RocksDB itself waits for more writes";
  ASSERT_TRUE(rocks->reclaim().ok());
  EXPECT_LT(*rocks->disk_bytes(), 2u << 20);
  EXPECT_TRUE((*rocks->get(Family::objects, "29")).has_value());
}

// Mounts in this namespace end with the process, also after a crash. Threads stay in the namespace
// in which they began, and RocksDB keeps its threads, so this must happen before the first test.
const bool has_private_mounts =
    ::unshare(CLONE_NEWNS) == 0 && ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;

// A state of 26 MiB on a disk of 48 MiB. Two keys from a BulkLoad enclose the others.
class RocksOnSmallDisk : public Rocks {
 protected:
  void SetUp() override {
    Rocks::SetUp();
    disk_ = std::filesystem::path(directory_).parent_path();
    ASSERT_TRUE(has_private_mounts) << "it needs root";
    ASSERT_EQ(::mount("shoal-test", disk_.c_str(), "tmpfs", 0, "size=48m"), 0);
    rocks_ = open(Durability::state);
    auto bulk_load = std::move(*rocks_->begin_bulk_load());
    for (const char* key : {"0", "9"}) ASSERT_TRUE(bulk_load->add(Family::objects, key, "v").ok());
    ASSERT_TRUE(bulk_load->finish().ok() && rocks_->ingest(std::move(bulk_load)).ok());
    for (int i = 10; i < 36; ++i) ASSERT_TRUE(put(std::to_string(i)));
  }
  void TearDown() override {
    rocks_.reset();
    ::umount2(disk_.c_str(), MNT_DETACH);
    Rocks::TearDown();
  }
  bool put(const std::string& key) {
    WriteBatch batch;
    batch.put(Family::objects, key, Bytes::copy(value_));
    return rocks_->write(batch).ok() && rocks_->sync().ok();
  }

  const std::string value_ = random_megabyte();
  std::string disk_;
  std::unique_ptr<Engine> rocks_;
};

TEST_F(RocksOnSmallDisk, only_this_process_and_the_threads_of_rocksdb_see_the_disk) {
  const auto sees_disk = [&](const std::filesystem::path& task) {
    return read_file(task / "mounts").find(disk_) != std::string::npos;
  };
  EXPECT_FALSE(sees_disk("/proc/" + std::to_string(::getppid())));
  size_t threads = 0;
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
    if (!read_file(thread.path() / "comm").starts_with("rocksdb")) continue;  // qemu-user has one
    EXPECT_TRUE(sees_disk(thread)) << thread;
    ++threads;
  }
  EXPECT_GT(threads, 0u);
}

TEST_F(RocksOnSmallDisk, a_reclaim_rewrites_the_state_in_steps_that_fit) {
  EXPECT_EQ(rocks_->reclaim().message(), "");
}

TEST_F(RocksOnSmallDisk, a_bulk_load_that_does_not_fit_leaves_room_for_writes) {
  const auto bulk_load = std::move(*rocks_->begin_bulk_load());
  Status added;
  for (int i = 10; added.ok(); ++i)
    added = bulk_load->add(Family::records, std::to_string(i), value_);
  EXPECT_EQ(added.code(), Code::too_many_requests);
  EXPECT_TRUE(put("50"));
}

TEST_F(Rocks, its_directory_is_private) {
  auto rocks = open(Durability::log);
  struct stat found;
  ASSERT_EQ(::stat(directory_.c_str(), &found), 0);
  EXPECT_EQ(found.st_mode & 0777, 0700u);
}

TEST_F(Rocks, a_torn_last_log_record_is_dropped_and_the_rest_kept) {
  auto rocks = open(Durability::log);
  for (const auto* key : {"a", "b", "c"}) {
    WriteBatch batch;
    batch.put(Family::entries, key, Bytes::copy(std::string(100, 'v')));
    ASSERT_TRUE(rocks->write(batch).ok());
  }
  rocks.reset();
  const auto wal = newest_wal();
  std::filesystem::resize_file(wal, std::filesystem::file_size(wal) - 30);
  rocks = open(Durability::log);
  ASSERT_NE(rocks, nullptr);
  EXPECT_TRUE((*rocks->get(Family::entries, "b")).has_value());
  EXPECT_FALSE((*rocks->get(Family::entries, "c")).has_value());
}

TEST_F(Rocks, damage_before_the_end_of_the_log_refuses_to_open) {
  auto rocks = open(Durability::log);
  for (const auto* key : {"a", "b", "c"}) {
    WriteBatch batch;
    batch.put(Family::entries, key, Bytes::copy(std::string(100, 'v')));
    ASSERT_TRUE(rocks->write(batch).ok());
  }
  rocks.reset();
  std::fstream wal(newest_wal(), std::ios::in | std::ios::out | std::ios::binary);
  wal.seekp(60);
  wal.put('!');
  wal.close();
  EXPECT_EQ(open_rocks(directory_, Durability::log).status().code(), Code::internal);
}

TEST(MemoryDisk, a_dropped_write_is_lost_with_all_later_writes) {
  MemoryDisk disk(Durability::log);
  disk.inject(2, Fault::drop);
  auto engine = disk.open();
  for (const auto* key : {"a", "b", "c"}) {
    WriteBatch batch;
    batch.put(Family::meta, key, Bytes::copy("1"));
    EXPECT_TRUE(engine->write(batch).ok());
  }
  disk.crash();
  EXPECT_EQ(show(*disk.open()), "0 a=1\n");
  EXPECT_FALSE(engine->write({}).ok()) << "an engine from before the crash is closed";
}

}  // namespace
}  // namespace shoal::engine
