#include "node/base/sync/sync.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <future>

#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/fd.hpp"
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

// Waits for a time, and then for the end of a pipe. Regular runs do not advance it.
class WaitingSync final : public Sync {
 public:
  explicit WaitingSync(std::promise<void>& done) : done_(done) {}

  Status run(const objects::View&, bool verify) override {
    const MonoTime now = system_clock().mono();
    if (!due_) due_ = now + 50ms;

    if (now < *due_) {
      context().wake_at(*due_ + 1h);
      context().wake_at(*due_);
    } else if (!verify && !read_end_) {
      int ends[2];
      EXPECT_EQ(pipe2(ends, O_CLOEXEC), 0);
      read_end_.reset(ends[0]);
      context().wake_when_readable(read_end_.get());
      close(ends[1]);
    } else if (!verify) {
      done_.set_value();
    }
    return {};
  }

 private:
  std::promise<void>& done_;
  std::optional<MonoTime> due_;
  Fd read_end_;
};

TEST(Syncs, run_at_the_time_and_for_the_descriptor_that_they_wait_for) {
  const SyncCounts unused{.made = 1};
  const DamagedForAWhile replica("/configmaps/default/a", unused);
  metrics::Registry registry;
  std::promise<void> done;
  Syncs syncs({&replica, {}, &registry},
              {{"waiting", {}, [&] { return std::make_unique<WaitingSync>(done); }}});
  const auto system = System::create({.clock = &system_clock()});
  system->run({}, syncs.actors());
  EXPECT_EQ(done.get_future().wait_for(30s), std::future_status::ready);
  system->stop();
  syncs.stop();
}

}  // namespace
}  // namespace shoal::node
