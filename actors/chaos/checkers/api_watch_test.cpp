// Tests that the checker detects a violation of each guarantee of watches.

#include "actors/chaos/checkers/api_watch.hpp"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

// Object a is created red at revision 2. It changes at 4, turns blue at 6 and red at 7, and is
// deleted at 9.
class Watched : public testing::Test {
 protected:
  Watched() {
    const auto key = config_map_key("east", "a");
    history_.changed(key, {{2}, object(2, "red", "x"), 0});
    history_.changed(key, {{4}, object(4, "red", "y"), 0});
    history_.changed(key, {{6}, object(6, "blue", "y"), 0});
    history_.changed(key, {{7}, object(7, "red", "y"), 0});
    history_.changed(key, {{9}, std::nullopt, 0});
    watch_.resumes_after_list({1});
  }
  static ApiObject object(uint64_t revision, const std::string& color, const std::string& value) {
    return {"a", "u", {revision}, color, {{"k", value}}};
  }
  static ApiRequest red() {
    ApiRequest selection;
    selection.verb = ApiVerb::list;
    selection.namespace_ = "east";
    selection.color = "red";
    return selection;
  }
  // Returns the checker that reports a violation at the last event. Earlier events must pass.
  std::string verdict(const std::vector<ApiEvent>& events) {
    Violations violations;
    for (const auto& event : events) {
      if (!violations.empty()) return "too early: " + violations.all().front().what;
      watch_.saw(event, history_, violations);
    }
    return violations.empty() ? "" : violations.all().front().checker;
  }

  ApiHistory history_;
  ApiWatch watch_{"a watch", red()};
  const ApiEvent added_{"ADDED", object(2, "red", "x")};
  const ApiEvent modified_{"MODIFIED", object(4, "red", "y")};
  const ApiEvent left_{"DELETED", object(6, "red", "y")};
  const ApiEvent again_{"ADDED", object(7, "red", "y")};
  const ApiEvent deleted_{"DELETED", object(9, "red", "y")};
};

TEST_F(Watched, events_are_the_transitions_of_the_selection) {
  EXPECT_EQ(verdict({added_, modified_, left_, again_}), "");
  EXPECT_FALSE(watch_.caught_up(history_));
  EXPECT_EQ(verdict({deleted_, {"BOOKMARK", {"", "", {12}, "", {}}}}), "");
  EXPECT_TRUE(watch_.caught_up(history_));
}

TEST_F(Watched, a_missing_event_is_reported) {
  EXPECT_EQ(verdict({added_, left_}), "api_watch_reliable");
}

TEST_F(Watched, a_bookmark_does_not_run_ahead) {
  EXPECT_EQ(verdict({added_, {"BOOKMARK", {"", "", {4}, "", {}}}}), "api_watch_bookmarks");
}

TEST_F(Watched, duplicate_and_late_events_are_reported) {
  EXPECT_EQ(verdict({added_, added_}), "api_watch_ordered");
  EXPECT_EQ(verdict({modified_, added_}), "api_watch_ordered");
}

TEST_F(Watched, a_wrong_event_type_or_object_is_reported) {
  EXPECT_EQ(verdict({{"MODIFIED", added_.object}}), "api_watch_filters");
  EXPECT_EQ(verdict({{"MODIFIED", object(4, "red", "x")}}), "api_watch_filters");
  EXPECT_EQ(verdict({left_, again_, {"MODIFIED", object(8, "red", "z")}}), "api_watch_filters")
      << "never made";
}

TEST_F(Watched, initial_events_are_one_state) {
  const ApiEvent end{"BOOKMARK", {"", "", {5}, "", {}}, true};
  watch_.begins_with_state({});
  EXPECT_EQ(verdict({{"ADDED", object(4, "red", "y")}, end, left_}), "");
  watch_.begins_with_state({});
  EXPECT_EQ(verdict({{"ADDED", object(2, "red", "x")}, end}), "api_watch_initial");
  watch_.begins_with_state({6});
  EXPECT_EQ(verdict({{"ADDED", object(4, "red", "y")}, end}), "api_watch_initial") << "too old";
}

TEST_F(Watched, a_watch_is_refused_only_when_its_history_is_gone) {
  Violations violations;
  watch_.expired({2}, violations);
  EXPECT_TRUE(violations.empty());
  watch_.expired({1}, violations);
  EXPECT_EQ(violations.all().at(0).checker, "api_watch_resumable");
}

}  // namespace
}  // namespace shoal::chaos
