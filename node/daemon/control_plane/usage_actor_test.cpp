#include "node/daemon/control_plane/usage_actor.hpp"

#include <fmt/format.h>

#include "actors/controllers/autoscaler/autoscaler.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/agent/agent_fixture.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"
#include "schema/kinds/apps/apps.hpp"

namespace shoal::daemon {
namespace {

TEST(UsageActor, queries_that_hang_do_not_delay_the_others_for_long) {
  constexpr size_t autoscalers = 40;
  ManualClock clock;
  agent::Replica replica;
  replica.make_namespaces(clock.wall());
  const auto expect_ok = [](const Status& status) { EXPECT_TRUE(status.ok()) << status.message(); };
  expect_ok(replica.create<apiregistration::APIService>("", R"(
metadata: {name: v1beta1.external.metrics.k8s.io}
spec: {group: external.metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 1,
       versionPriority: 1, service: {namespace: default, name: adapter}})",
                                                        clock.wall()));
  expect_ok(replica.create<apps::ReplicaSet>("default", R"(
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: a}]}})",
                                             clock.wall()));
  for (size_t i = 0; i < autoscalers; ++i)
    expect_ok(replica.create<controllers::AutoscalerController::Primary>("default",
                                                                         fmt::format(R"(
metadata: {{name: a{0}}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: ReplicaSet, name: web}}
  maxReplicas: 2
  metrics:
  - type: External
    external: {{metric: {{name: m{0}}}, target: {{type: Value, value: "1"}}}})",
                                                                                     i),
                                                                         clock.wall()));

  std::vector<aggregator::AvailabilityMail> unanswered;
  LatestUsage latest;
  const auto setup = std::make_shared<UsageSetup>(UsageSetup{
      &replica, [] { return true; }, fake_actor<cluster::SamplerMail>([](cluster::SamplerMail) {}),
      fake_actor<aggregator::AvailabilityMail>(
          [&](aggregator::AvailabilityMail m) { unanswered.push_back(std::move(m)); }),
      &latest});
  SystemOptions options;
  options.clock = &clock;
  options.deterministic = true;
  const auto system = System::create(std::move(options));
  system->run({}, {worker<UsageActor>("usage", make_ref<UsageActor>(), setup)});
  run_for(*system, clock, 5100ms);
  EXPECT_EQ(unanswered.size(), 16u);
  run_for(*system, clock, 2s);
  EXPECT_EQ(unanswered.size(), autoscalers);
  unanswered.clear();
  system->stop();
}

}  // namespace
}  // namespace shoal::daemon
