// Tests the verdicts about calls and watches with correct, incomplete and wrong histories.

#include <gtest/gtest.h>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/testing/synthetic_run.hpp"

namespace shoal::chaos {
namespace {

// The parameter is the step of the windows. No result may depend on it.
class ApiVerdictsOf : public testing::TestWithParam<size_t> {
 protected:
  // Returns a letter for writes, answers and watches: held, Violated or never exercised.
  std::string outcomes() {
    found = judge_api(run, CallIndex(run.calls), {GetParam(), 20});
    std::string letters;
    for (const Verdict* verdict : {&found.writes_kept, &found.linearizable, &found.watches})
      letters += "hVn"[static_cast<size_t>(verdict->outcome)];
    return letters;
  }
  // Changes the first call in the second half of the run that has this verb and status.
  void change_call(ApiVerb verb, int status, const std::function<void(Call&)>& change) {
    bool done = false;
    rewrite(run.calls, [&](Call& call) {
      const bool matches = call.request.verb == verb && call.answer.status == status;
      if (matches && call.asked > 500ms && !done) {
        change(call);
        done = true;
      }
      return true;
    });
    ASSERT_TRUE(done);
  }
  Revision revision_of_change(size_t index) { return run.history.changes[index].object.revision; }

  chaos::Run run = synthetic_run(1s, 1ms);
  ApiVerdicts found;
};

TEST_P(ApiVerdictsOf, correct_histories_hold_and_are_checked_completely) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    run = synthetic_run(1s, 1ms, seed);
    ASSERT_EQ(outcomes(), "hhh") << seed;
    EXPECT_GT(found.linearizable.checks, 900u);
    EXPECT_EQ(found.linearizable.unchecked + found.watches.unchecked, 0u);
    EXPECT_EQ(found.watches.checks, 2 * run.history.changes.size());
  }
}

TEST_P(ApiVerdictsOf, a_growing_run_holds_with_open_calls_and_a_history_that_lags) {
  run.history.complete_at.reset();
  run.history.spans[0].through = revision_of_change(150);
  rewrite(run.calls, [](const Call& call) { return call.id % 5 != 0; });
  EXPECT_EQ(outcomes(), "hhh");
  EXPECT_GT(found.linearizable.unchecked, 0u);
}

TEST_P(ApiVerdictsOf, a_gap_of_the_history_is_unchecked) {
  const Revision lost = revision_of_change(80), listed = revision_of_change(120);
  HistorySpan second{listed, {}, run.history.spans[0].through};
  std::map<std::string, Change> state;
  rewrite(run.history.changes, [&](const Change& change) {
    if (change.object.revision <= listed) state[change.object.name] = change;
    return change.object.revision <= lost || change.object.revision > listed;
  });
  for (const auto& [name, change] : state)
    if (!change.deleted) second.state.push_back(change.object);
  run.history.spans = {{run.history.spans[0].from, {}, lost}, second};
  EXPECT_EQ(outcomes(), "hhh");
  EXPECT_GT(found.writes_kept.unchecked, 30u);
  EXPECT_GT(found.writes_kept.checks, 3 * found.writes_kept.unchecked);
  EXPECT_EQ(found.watches.unchecked, 80u);
}

TEST_P(ApiVerdictsOf, without_a_history_nothing_is_exercised) {
  run.history = {};
  EXPECT_EQ(outcomes(), "nnn");
}

TEST_P(ApiVerdictsOf, writes_are_lost_if_most_nodes_end_at_an_older_revision) {
  const auto add_old_list = [&](uint64_t id, const char* node) {
    run.calls.push_back({id,
                         id,
                         node,
                         9s,
                         10s,
                         {ApiVerb::list},
                         {.status = 200, .revision = revision_of_change(5)}});
  };
  add_old_list(9001, "n1");
  EXPECT_EQ(outcomes()[0], 'h');
  add_old_list(9002, "n2");
  EXPECT_EQ(outcomes()[0], 'V');
}

TEST_P(ApiVerdictsOf, an_acknowledged_write_that_is_not_in_the_history_is_lost) {
  change_call(ApiVerb::update, 409, [](Call& call) {
    call.answer = {200, "", ApiObject{call.request.name, "u", {1}, "", call.request.data}};
  });
  EXPECT_EQ(outcomes(), "VVh");
  EXPECT_EQ(found.writes_kept.violations, 1u);
}

TEST_P(ApiVerdictsOf, a_write_after_the_end_of_a_complete_history_is_lost) {
  Call last{9999, 0, "n1", 995ms, 996ms, {ApiVerb::create, "", "new", "", {{"by", "9999"}}}};
  last.answer = {201, "", ApiObject{"new", "u", {99'999}, "", last.request.data}};
  run.calls.push_back(last);
  EXPECT_EQ(outcomes(), "VVh");
  run.history.complete_at.reset();
  EXPECT_EQ(outcomes(), "hhh");
}

TEST_P(ApiVerdictsOf, a_stale_read_is_shown_in_a_few_lines) {
  change_call(ApiVerb::get, 200,
              [&](Call& call) { call.answer.object = run.history.changes[0].object; });
  EXPECT_EQ(outcomes(), "hVh");
  EXPECT_EQ(found.linearizable.violations, 1u);
  EXPECT_LE(found.linearizable.findings.at(0).witness.size(), 6u);
}

TEST_P(ApiVerdictsOf, a_write_without_an_answer_may_take_effect_but_a_refused_one_may_not) {
  const chaos::Run correct = run;
  for (const ApiVerb verb : {ApiVerb::patch, ApiVerb::remove})
    for (const int status : {0, 504, 401, 404, 429}) {
      run = correct;
      change_call(verb, 200, [&](Call& call) { call.answer = {status}; });
      EXPECT_EQ(outcomes(), status == 0 || status == 504 ? "hhh" : "hVh") << status;
    }
}

TEST_P(ApiVerdictsOf, errors_that_say_nothing_about_the_state_are_no_violations) {
  for (const int status : {401, 403, 429, 503})
    change_call(ApiVerb::get, 200, [&](Call& call) { call.answer = {status}; });
  EXPECT_EQ(outcomes(), "hhh");
}

TEST_P(ApiVerdictsOf, a_write_that_takes_effect_twice_is_reported) {
  Change again;
  for (size_t i = run.history.changes.size() - 10; !again.object.revision || again.deleted; ++i)
    again = run.history.changes[i];
  again.object.revision = run.history.spans[0].through = {99'999};
  run.history.changes.push_back(again);
  EXPECT_EQ(outcomes(), "hVh");
  EXPECT_TRUE(found.linearizable.findings.at(0).summary.ends_with("more than once"));
}

TEST_P(ApiVerdictsOf, an_object_is_deleted_only_once) {
  Call second;
  change_call(ApiVerb::remove, 200, [&](Call& call) { second = call; });
  second.id = 9999;
  second.asked += 1ns;
  run.calls.push_back(second);
  EXPECT_EQ(outcomes(), "VVh");
}

TEST_P(ApiVerdictsOf, a_watch_must_not_miss_or_repeat_an_event) {
  const auto steps = run.watches[1].steps;
  const Revision lost = revision_of_change(100);
  rewrite(run.watches[1].steps, [&](WatchStep& s) { return s.event.object.revision != lost; });
  EXPECT_EQ(outcomes(), "hhV");
  EXPECT_EQ(found.watches.findings.at(0).witness.size(), 3u);
  run.watches[1].steps = steps;
  run.watches[1].steps.push_back(steps[5]);
  EXPECT_EQ(outcomes(), "hhV");
}

TEST_P(ApiVerdictsOf, the_recorded_history_must_not_go_back) {
  run.history.changes.push_back(run.history.changes[3]);
  EXPECT_EQ(outcomes(), "hhV");
}

INSTANTIATE_TEST_SUITE_P(Windows, ApiVerdictsOf, testing::Values(7, 80'000));

}  // namespace
}  // namespace shoal::chaos
