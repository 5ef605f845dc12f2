// Loops, and the parts of a decision that wait for its writes.

#include <gtest/gtest.h>

#include "actors/controllers/testing/fake_program.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers::testing {
namespace {

using Call = FakeProgram::Call;

TEST(ExternalController, a_circuit_breaker_slows_endless_writes_until_the_spec_changes) {
  FakeProgram program;
  bool settles = false;
  program.behaviour = [&](const Call& call) {
    return FakeProgram::wanting(call.name, settles ? "x" : std::to_string(call.request.id));
  };
  program.put_widget("a");
  program.connect();
  program.world.run_for(2min);
  EXPECT_EQ(program.failing(), "a: WritesWithoutEnd");
  EXPECT_LT(program.calls["a"], 400);
  settles = true;
  program.put_widget("a", 2);
  program.world.run_for(200ms);
  EXPECT_EQ(value_in(program, "a"), "x");
  EXPECT_EQ(program.failing(), "");
}

external::Desired& desired_in(external::Decision& decision) {
  return std::get<external::Desired>(decision.outcome);
}

TEST(ExternalController, soon_slows_a_cycle_and_a_timestamp) {
  FakeProgram program;
  program.behaviour = [&](const Call& call) {
    const int count = program.calls[call.name];
    const std::string now = api::Time::from_unix_s(call.request.now_unix_ms / 1000).to_string();
    return FakeProgram::wanting(call.name, call.name == "cycle"
                                               ? std::to_string(count % 3)
                                               : now.substr(0, 19) + "." + std::to_string(count));
  };
  program.put_widget("cycle");
  program.put_widget("time");
  program.connect();
  program.world.run_for(2min);
  EXPECT_EQ(program.failing(), "cycle: WritesWithoutEnd, time: WritesWithoutEnd");
  EXPECT_LT(program.calls["cycle"] + program.calls["time"], 100);
}

TEST(ExternalController, does_not_slow_a_workflow_or_the_copy_of_a_busy_source) {
  FakeProgram program;
  program.options.bounds.write_burst_max = 1;
  program.reads = {{0, {"v1", "ServiceAccount"}, "default", "source"}};
  program.behaviour = [&](const Call& call) {
    const int step = std::min(program.calls[call.name], 40);
    external::Decision decision;
    if (call.name == "copy") {
      if (step < 40)
        program.put("{kind: ServiceAccount, metadata: {name: source, labels: {a: n" +
                    std::to_string(step) + "}}}");
      return FakeProgram::wanting("copy", std::to_string(step % 2));
    }
    for (int i = 0; i < step; ++i) {
      auto one = FakeProgram::wanting("c" + std::to_string(i), "1");
      desired_in(decision).children.push_back(desired_in(one).children[0]);
    }
    return decision;
  };
  program.connect();
  for (const char* name : {"copy", "steps"}) {
    program.put_widget(name);
    program.world.run_for(2s);
    EXPECT_EQ(program.calls[name], 41) << name;
  }
}

TEST(ExternalController, only_dependents_of_a_written_object_count_as_reactions) {
  for (const std::string owner : {"written", "other"}) {
    FakeProgram program;
    program.options.bounds.write_burst_max = 1;
    program.reads = {{0, {"v1", "ServiceAccount"}, "default", "source"}};
    program.behaviour = [&](const Call&) {
      const int step = std::min(program.calls["a"], 20);
      if (step < 20)
        program.put("{kind: ServiceAccount, metadata: {name: source, labels: {a: n" +
                    std::to_string(step) +
                    "}, ownerReferences: [{apiVersion: v1, kind: Namespace, uid: u, controller: "
                    "true, name: " +
                    owner + "}]}}");
      return applying(R"({"apiVersion":"v1","kind":"Namespace","metadata":)"
                      R"({"name":"written","labels":{"a":")" +
                      std::to_string(step % 2) + R"("}}})");
    };
    program.put_widget("a");
    program.connect();
    program.world.run_for(2s);
    EXPECT_EQ(program.failing(), owner == "written" ? "a: WritesWithoutEnd" : "");
  }
}

TEST(ExternalController, stores_status_events_and_metrics_only_after_all_other_writes) {
  for (const bool is_overtaken : {false, true}) {
    FakeProgram program;
    program.put("{kind: ConfigMap, metadata: {name: shared}}");
    auto decision = FakeProgram::wanting("shared", "1");
    auto& desired = desired_in(decision);
    desired.units.emplace_back().operations.push_back({external::Verb::apply, desired.children[0]});
    desired.children.clear();
    desired.status = R"({"done":true})";
    decision.events.push_back({false, "Done", "text"});
    decision.metrics.push_back({"done", {}, 1});
    program.behaviour = [&](const Call&) -> std::optional<external::Decision> {
      if (program.calls["a"] > 1) return std::nullopt;
      if (is_overtaken) program.put("{kind: ConfigMap, metadata: {name: shared}, data: {a: b}}");
      return decision;
    };
    program.put_widget("a");
    program.connect();
    program.world.run_for(2s);
    EXPECT_EQ(json::is_true_at(program.get("Widget", "a"), {"status", "done"}), !is_overtaken);
    EXPECT_EQ(program.world.model().view().list<core::Event>("default").empty(), is_overtaken);
    EXPECT_EQ(program.link->metrics.get()->empty(), is_overtaken);
  }
}

TEST(ProgramMetrics, sums_the_gauges_of_objects_and_bounds_the_series) {
  const auto object = [](std::string name) {
    return ObjectName{&objects::View::kind_of<core::Pod>(), "", name};
  };
  ProgramMetrics metrics("site");
  for (const char* name : {"a", "a", "b", "c"})
    metrics.set(object(name), {{"up", {{"x", "\""}}, 2}, {"runs_total", {}, 1}});
  metrics.set(object("c"), {});
  EXPECT_EQ(*metrics.take_changed(),
            (MetricSamples{{R"(controller_runs_total{controller="site"})", 4},
                           {R"(controller_up{controller="site",x="\""})", 4}}));
  for (size_t i = 0; i < program_series_max; ++i)
    metrics.set(object("c"), {{"n_total", {{"n", std::to_string(i)}}, 1}});
  EXPECT_EQ(metrics.take_changed()->front().second, 2);  // dropped_samples_total
  for (const external::Metric& bad :
       {external::Metric{"a b"}, {"a_total", {}, -1}, {"a", {{"controller", "x"}}}})
    EXPECT_FALSE(check_metrics({bad}).ok());
}

}  // namespace
}  // namespace shoal::controllers::testing
