#include "actors/cluster/context/live_snapshot.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

class NoParts final : public store::SnapshotSource {
 public:
  const store::SnapshotHead& head() const override { return head_; }
  Result<Bytes> chunk(uint64_t) override { return Bytes(); }

 private:
  store::SnapshotHead head_;
};

uint64_t opened(LiveExports& exports, const NodeName& client, MonoTime now) {
  auto id = exports.reserve(client, now);
  EXPECT_TRUE(id.ok());
  exports.fill(*id, std::make_shared<NoParts>());
  return *id;
}

TEST(LiveExports, a_fifth_export_is_refused_until_another_is_closed) {
  LiveExports exports;
  const MonoTime now{};
  std::vector<uint64_t> ids;
  for (size_t i = 0; i < live_exports_max; ++i) ids.push_back(opened(exports, "c", now));
  EXPECT_EQ(exports.reserve("c", now).status().code(), Code::too_many_requests);
  exports.close(ids[0]);
  EXPECT_TRUE(exports.reserve("c", now).ok());
}

TEST(LiveExports, only_the_client_that_opened_an_export_can_read_it) {
  LiveExports exports;
  const auto id = opened(exports, "c", {});
  EXPECT_EQ(exports.find(id, "other", {}), nullptr);
  EXPECT_NE(exports.find(id, "c", {}), nullptr);
  EXPECT_EQ(exports.find(id + 1, "c", {}), nullptr);
}

TEST(LiveExports, a_client_that_leaves_loses_its_exports_even_before_they_are_filled) {
  LiveExports exports;
  opened(exports, "c", {});
  const auto waiting = *exports.reserve("c", {});
  const auto others = opened(exports, "other", {});
  exports.close_all_of("c");
  exports.fill(waiting, std::make_shared<NoParts>());
  EXPECT_EQ(exports.open(), 1u);
  EXPECT_NE(exports.find(others, "other", {}), nullptr);
}

TEST(LiveExports, an_idle_export_is_closed_by_the_next_write) {
  LiveExports exports;
  const MonoTime began{};
  const auto id = opened(exports, "c", began);
  const auto read = began + live_export_idle_max;
  EXPECT_NE(exports.find(id, "c", read), nullptr) << "still being read";
  exports.written(read + live_export_idle_max);
  EXPECT_EQ(exports.open(), 1u);
  exports.written(read + live_export_idle_max + std::chrono::seconds(1));
  EXPECT_EQ(exports.open(), 0u);
  EXPECT_EQ(exports.find(id, "c", read), nullptr);
}

}  // namespace
}  // namespace shoal::cluster
