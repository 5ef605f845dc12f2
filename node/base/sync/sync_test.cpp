#include "node/base/sync/sync.hpp"

#include <gtest/gtest.h>

#include <future>

#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::node {
namespace {

// Counts what the instances of a Sync do.
struct SyncCounts {
  std::atomic<int> made = 0, saw_absent = 0;
  std::promise<void> acted;
};

// Acts when a ConfigMap is absent, without asking whether its read has failed.
class CarelessSync final : public Sync {
 public:
  explicit CarelessSync(SyncCounts& counts) : counts_(counts) { ++counts.made; }

  Status run(const objects::View& view, bool) override {
    if (has_read_) return {};
    has_read_ = true;
    if (!view.get<core::ConfigMap>("default", "a") && ++counts_.saw_absent == 1)
      counts_.acted.set_value();
    return {};
  }

 private:
  SyncCounts& counts_;
  bool has_read_ = false;
};

// Has a damaged record for the first three runs, and none afterwards.
class DamagedForAWhile final : public objects::LocalReplica {
 public:
  DamagedForAWhile(const std::string& key, const SyncCounts& counts) : counts_(counts) {
    log::Transaction damage;
    damage.writes.push_back({.key = key, .uid = "a", .body = Bytes::copy("damaged")});
    EXPECT_TRUE(damaged_.commit(std::move(damage)).committed());
  }

  objects::View view() const override {
    if (++views_ > 3) return empty_.view();
    EXPECT_EQ(counts_.made, 1) << "the Sync keeps its threads and children";
    return damaged_.view();
  }
  Result<store::Changes> changes_of(const store::ResourceFilter&, Revision, size_t) const override {
    return store::Changes();
  }
  bool is_repaired() const { return views_ > 3; }

 private:
  const SyncCounts& counts_;
  controllers::testing::Model damaged_{system_clock()}, empty_{system_clock()};
  mutable std::atomic<int> views_ = 0;
};

TEST(Syncs, act_only_after_an_unreadable_object_is_repaired) {
  for (const char* key : {"/configmaps/default/a", "shoal.dev/members/n2"}) {
    SyncCounts counts;
    const DamagedForAWhile replica(key, counts);
    metrics::Registry registry;
    Syncs syncs({&replica, {}, &registry}, {{"careless", {"shoal.dev/members/"}, [&] {
                                               return std::make_unique<CarelessSync>(counts);
                                             }}});
    const auto system = System::create({.clock = &system_clock()});
    system->run({}, syncs.actors());
    EXPECT_EQ(counts.acted.get_future().wait_for(30s), std::future_status::ready) << key;
    EXPECT_TRUE(replica.is_repaired()) << key;
    system->stop();
    syncs.stop();
  }
}

}  // namespace
}  // namespace shoal::node
