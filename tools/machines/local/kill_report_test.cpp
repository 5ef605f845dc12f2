#include "tools/machines/local/kill_report.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <deque>

namespace shoal::local {
namespace {

std::string actor(std::string path, std::string kind, int generation, std::string death = "") {
  return fmt::format(
      R"({{"status":{{"path":"{}","kind":"{}","state":"running","generation":{},"ageSeconds":1{}}}}})",
      path, kind, generation, death.empty() ? "" : R"(,"lastDeath":{)" + death + "}");
}

std::string died(int micros, std::string steps) {
  return fmt::format(R"("time":"2026-01-01T00:00:00.{:06}Z",{})", micros, steps);
}

client::Reply list(const std::string& items) {
  return {.status = 200, .body = R"({"items":[)" + items + "]}"};
}

// Gives the answers in order, and repeats the last one.
Result<KillReport> kill_with(std::deque<client::Reply> answers, Duration wait = 1min) {
  const auto send = [&](const std::string&, const std::string&) {
    auto answer = answers.front();
    if (answers.size() > 1) answers.pop_front();
    return answer;
  };
  return kill_actor(send, "n1/a", wait);
}

const client::Reply deleted{.status = 200};
const std::string all_steps = R"("detectSeconds":0.0001,"restartSeconds":0.002,"workSeconds":0.02)";

TEST(KillActor, waits_for_the_last_child_of_a_supervisor) {
  const std::string top = actor("n1/a", "Supervisor", 2, died(0, all_steps));
  const auto report = kill_with(
      {list(actor("n1/a", "Supervisor", 1) + "," + actor("n1/a/b", "B", 1) + "," +
            actor("n1/a/c", "C", 1) + "," + actor("n1/ab", "Other", 1)),
       deleted, list(top + "," + actor("n1/a/b", "B", 2, died(5000, R"("detectSeconds":0)"))),
       list(top + "," + actor("n1/a/b", "B", 2, died(5000, all_steps + R"(,"idle":true)")))});
  ASSERT_TRUE(report.ok());
  EXPECT_EQ(to_text(*report),
            "Killed n1/a (Supervisor) and 2 actors below it. Recovered in 25 ms.\n\n"
            "ACTOR   GENERATION  DETECTED  RESTARTED  WORKING\n"
            "n1/a    1 -> 2      0.10 ms   2.00 ms    20 ms\n"
            "n1/a/b  1 -> 2      0.10 ms   2.00 ms    20 ms (idle)\n"
            "n1/a/c  gone        -         -          -\n");
}

TEST(KillActor, does_not_take_an_earlier_death_for_its_own) {
  const client::Reply old = list(actor("n1/a", "A", 2, died(7, all_steps)));
  const auto report = kill_with({old, deleted, old}, 1ns);
  EXPECT_TRUE(report->pending);
  EXPECT_EQ(to_json(*report), R"({"killed":"n1/a","recovered":false,"actors":[]})");
}

TEST(KillActor, a_lost_answer_is_an_error_only_if_the_actor_has_not_died) {
  const client::Reply before = list(actor("n1/a", "A", 1));
  const client::Reply lost{.body = "connection closed"};
  const client::Reply after = list(actor("n1/a", "A", 2, died(0, all_steps)));
  EXPECT_TRUE(kill_with({before, lost, lost, after})->recovered);
  EXPECT_FALSE(kill_with({before, lost, before}, 1ns).ok());
}

TEST(KillActor, kills_without_the_permission_to_list_and_reports_a_refusal) {
  EXPECT_EQ(to_text(*kill_with({client::Reply{.status = 403}, deleted})),
            "Killed n1/a. Its recovery was not measured.\n");
  EXPECT_EQ(kill_with({list(""), client::Reply{.status = 404}}).status().code(), Code::not_found);
}

}  // namespace
}  // namespace shoal::local
