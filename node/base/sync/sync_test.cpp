#include "node/base/sync/sync.hpp"

#include <gtest/gtest.h>

#include <future>

#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::node {
namespace {

// Reads a ConfigMap, and returns success whether it has found it or not.
class CarelessSync final : public Sync {
 public:
  explicit CarelessSync(std::promise<void>& third_run) : third_run_(third_run) {}

  Status run(const objects::View& view, bool) override {
    view.get<core::ConfigMap>("default", "a");
    if (++runs_ == 3) third_run_.set_value();
    return {};
  }

 private:
  std::promise<void>& third_run_;
  int runs_ = 0;
};

TEST(Syncs, repeat_a_run_that_could_not_read_an_object) {
  controllers::testing::Model model(system_clock());
  log::Transaction damage;
  damage.writes.push_back(
      {.key = "/configmaps/default/a", .uid = "a", .body = Bytes::copy("damaged")});
  ASSERT_TRUE(model.commit(std::move(damage)).committed());
  metrics::Registry registry;
  std::promise<void> third_run;
  Syncs syncs({&model, {}, &registry},
              {{"careless", {}, [&] { return std::make_unique<CarelessSync>(third_run); }}});
  const auto system = System::create({.clock = &system_clock()});
  system->run({}, syncs.actors());
  // After successful runs, the third one would begin after 10 seconds.
  EXPECT_EQ(third_run.get_future().wait_for(8s), std::future_status::ready);
  system->stop();
  syncs.stop();
}

}  // namespace
}  // namespace shoal::node
