#include <gtest/gtest.h>

#include "actors/controllers/testing/fake_program.hpp"

namespace shoal::controllers::testing {
namespace {

using Call = FakeProgram::Call;
using Answer = std::optional<external::Decision>;

TEST(OpenReconciles, pipelines_a_bounded_number_and_waits_for_a_program_that_works_in_order) {
  FakeProgram program;
  program.behaviour = [](const Call&) { return Answer(); };
  for (int i = 0; i < 70; ++i) program.put_widget("w" + std::to_string(i));
  program.connect();
  program.world.run_for(1s);
  EXPECT_EQ(program.open.size(), QueueBounds().in_progress_max);
  while (!program.open.empty()) {
    program.decide(Call(program.open.begin()->second), {});
    program.world.run_for(500ms);
  }
  EXPECT_EQ(program.link->report().reconciles, 70u);
  EXPECT_EQ(program.link->report().errors, 0u);
}

TEST(OpenReconciles, bounds_its_proposals_and_its_unanswered_messages) {
  const auto proposals_and_calls = [](ExternalBounds bounds) {
    FakeProgram program;
    program.options.bounds = bounds;
    program.behaviour = [](const Call&) { return Answer(); };
    for (int i = 0; i < 10; ++i) program.put_widget("w" + std::to_string(i));
    program.connect();
    program.world.run_for(1s);
    const uint64_t before = program.world.proposals();
    const auto open = program.open;
    program.world.set_faults({.frozen = [] { return true; }});
    for (const auto& [id, call] : open) program.decide(call, FakeProgram::wanting(call.name, "1"));
    program.world.run_for(1s);
    return std::pair<int, int>(program.world.proposals() - before, open.size());
  };
  EXPECT_EQ(proposals_and_calls({}), std::pair(10, 10));
  EXPECT_EQ(proposals_and_calls({.units_in_flight_max = 3}), std::pair(3, 10));
  EXPECT_EQ(proposals_and_calls({.bytes_in_flight_max = 1}), std::pair(1, 10));
  EXPECT_EQ(proposals_and_calls({.unanswered_bytes_max = 1}), std::pair(1, 1));
}

TEST(OpenReconciles, bounds_the_decisions_that_wait_to_be_written) {
  FakeProgram program;
  program.options.bounds.decided_bytes_max = 35'000;
  const auto large = [](const Call& call) {
    return FakeProgram::wanting(call.name, std::string(10'000, 'x'));
  };
  program.behaviour = [](const Call&) { return Answer(); };
  for (int i = 0; i < 10; ++i) program.put_widget("w" + std::to_string(i));
  program.connect();
  program.world.run_for(1s);
  const auto open = program.open;
  for (const auto& [id, call] : open) program.decide(call, large(call));
  program.world.run_for(1s);
  EXPECT_EQ(program.link->report().writes, 3u);
  program.behaviour = large;
  const auto repeated = program.open;
  for (const auto& [id, call] : repeated) program.decide(call, large(call));
  program.world.run_for(1min);
  EXPECT_EQ(program.link->report().writes, 10u);
  EXPECT_EQ(program.failing(), "");
}

TEST(OpenReconciles, refuses_a_second_open_read) {
  FakeProgram program;
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.connect();
  program.world.run_for(1s);
  const external::Read read{program.open.begin()->first, {"v1", "Secret"}};
  std::vector<Code> codes;
  for (int i = 0; i < 2; ++i)
    program.link->deliver({read}, Reply<Done>([&](const Result<Done>& result) {
                            codes.push_back(result.status().code());
                          }));
  program.world.run_for(1s);
  EXPECT_EQ(codes, (std::vector{Code::ok, Code::bad_request}));
}

TEST(OpenReconciles, accepts_a_decision_while_a_read_is_open) {
  FakeProgram program;
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.connect();
  program.world.run_for(1s);
  auto decision = FakeProgram::wanting("a", "1");
  decision.reconcile = program.open.begin()->first;
  program.link->deliver({external::Read{decision.reconcile, {"v1", "Secret"}}, decision}, {});
  program.world.run_for(1s);
  EXPECT_EQ(value_in(program, "a"), "1");
}

TEST(OpenReconciles, a_killed_workload_actor_leaves_no_open_reconcile) {
  FakeProgram program;
  program.options.bounds.unanswered_bytes_max = 1;
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.connect();
  program.world.run_for(1s);
  ASSERT_TRUE(program.world.system().kill("n1/controllers/site/default/a").ok());
  program.world.run_for(1s);
  EXPECT_EQ(program.calls["a"], 2);
  EXPECT_EQ(program.disconnect().failing.at(0).crashes, 1u);
}

TEST(OpenReconciles, bounds_proposals_that_are_larger_than_their_decisions) {
  FakeProgram program;
  program.options.bounds.decided_bytes_max = 15'000;
  program.behaviour = [](const Call&) { return Answer(); };
  for (const std::string name : {"a", "b"}) {
    program.put_widget(name);
    program.put("{kind: ConfigMap, metadata: {name: " + name +
                "}, data: {large: " + std::string(10'000, 'x') + "}}");
  }
  program.connect();
  program.world.run_for(1s);
  program.world.set_faults({.frozen = [] { return true; }});
  for (const auto& [id, call] : std::map(program.open)) {
    program.decide(call, applying(R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")" +
                                  call.name + R"("},"data":{"v":"1"}})"));
    program.world.run_for(1s);
  }
  EXPECT_EQ(program.link->report().failing.at(0).reason, "WriteRefused");
  EXPECT_EQ(program.link->report().failing_count, 1u);
}

}  // namespace
}  // namespace shoal::controllers::testing
