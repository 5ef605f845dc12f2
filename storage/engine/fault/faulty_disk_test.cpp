#include "storage/engine/fault/faulty_disk.hpp"

#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "storage/engine/memory_engine.hpp"

namespace shoal::engine {
namespace {

class FaultyDiskTest : public ::testing::Test {
 protected:
  Status put(const std::string& key) {
    WriteBatch batch;
    batch.put(Family::meta, key, Bytes::copy("v"));
    return engine_->write(batch);
  }
  bool holds(const std::string& key) { return engine_->get(Family::meta, key)->has_value(); }

  MemoryDisk memory_{Durability::log};
  FaultyDisk disk_;
  std::unique_ptr<Engine> engine_ = disk_.wrap(memory_.open());
};

TEST_F(FaultyDiskTest, a_hang_lasts_until_the_disk_is_healed) {
  EXPECT_TRUE(put("before").ok());
  disk_.inject({.delay = Duration::max()});
  auto written = std::async(std::launch::async, [&] { return put("a").ok(); });
  while (disk_.effects().delayed_writes == 0) std::this_thread::yield();
  EXPECT_FALSE(holds("a"));
  disk_.heal();
  EXPECT_TRUE(written.get());
  EXPECT_TRUE(holds("a"));
  EXPECT_EQ(disk_.effects().delayed_writes, 1);
}

TEST_F(FaultyDiskTest, a_fault_ends_by_itself_and_then_fails_no_write) {
  const MonoTime ends = system_clock().mono() + 20ms;
  disk_.inject({Duration::max(), {Code::internal, "broken"}, true, ends});
  EXPECT_TRUE(put("a").ok());
  EXPECT_GE(system_clock().mono(), ends);
  EXPECT_FALSE(disk_.is_full());
}

TEST_F(FaultyDiskTest, an_error_is_final_and_writes_nothing) {
  int errors = 0;
  disk_.inject(
      {.error = {Code::too_many_requests, "full"}, .full = true, .on_error = [&] { ++errors; }});
  EXPECT_TRUE(disk_.is_full());
  EXPECT_EQ(put("a").code(), Code::too_many_requests);
  disk_.heal();
  EXPECT_EQ(engine_->sync().code(), Code::too_many_requests);
  EXPECT_FALSE(holds("a"));
  EXPECT_EQ(errors, 1);
  engine_ = disk_.wrap(memory_.open());
  EXPECT_TRUE(put("b").ok());
}

}  // namespace
}  // namespace shoal::engine
