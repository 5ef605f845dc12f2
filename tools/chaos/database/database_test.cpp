#include <gtest/gtest.h>

#include "tools/chaos/database/database_clients.hpp"
#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

DatabaseCall call_of_key(DatabaseVerb verb, uint64_t value, int from, int to, CommandEnd end = {}) {
  return {verb, 0, 1, value, from * 1s, to * 1s, end};
}

// The value 11 is written first. Returns the outcomes of "no lost write" and "linearizable".
std::string database_outcomes(std::vector<DatabaseCall> calls, std::optional<uint64_t> last,
                              std::vector<FaultRecord> faults = {}) {
  calls.push_back(call_of_key(DatabaseVerb::write, 11, 0, 1));
  if (last) calls.push_back(call_of_key(DatabaseVerb::final_read, *last, 98, 99));
  Run run;
  run.database = {"k", "", calls};
  run.faults = faults;
  run.host_paths["n2"] = "shop/db";
  run.end = RunEnd::completed;
  const auto verdicts = judge_database(run);
  return std::string(outcome_name(verdicts[0].outcome)) + " " +
         std::string(outcome_name(verdicts[1].outcome));
}

TEST(ChaosDatabase, reads_are_judged_by_the_order_of_calls) {
  const auto read = [](int value, int at) {
    return call_of_key(DatabaseVerb::read, value, at, at + 1);
  };
  const auto write = call_of_key(DatabaseVerb::write, 12, 10, 20);
  const auto unsure = call_of_key(DatabaseVerb::write, 12, 10, 20, CommandEnd::failed);
  EXPECT_EQ(database_outcomes({write, read(11, 12), read(12, 14)}, 12), "held held");
  EXPECT_EQ(database_outcomes({write, read(12, 12), read(11, 14)}, 12), "held violated");
  EXPECT_EQ(database_outcomes({write, read(11, 21)}, 12), "held violated");
  EXPECT_EQ(database_outcomes({write, read(12, 5)}, 12), "held violated");
  EXPECT_EQ(database_outcomes({write}, 13), "held violated");
  EXPECT_EQ(database_outcomes({write}, 11), "violated violated");
  EXPECT_EQ(database_outcomes({unsure}, 11), "held held");
  EXPECT_EQ(database_outcomes({unsure, read(11, 50)}, 12), "held held");
  EXPECT_EQ(database_outcomes({read(11, 5)}, std::nullopt), "inconclusive held");
}

TEST(ChaosDatabase, only_a_fault_excuses_a_hang_and_a_power_cut_must_discard_writes) {
  const auto hang = call_of_key(DatabaseVerb::read, 0, 30, 40, CommandEnd::unanswered);
  EXPECT_EQ(database_outcomes({hang}, 11, {{.ended = 35s}}), "held held");
  EXPECT_EQ(database_outcomes({hang}, 11, {{.ended = 5s}}), "inconclusive inconclusive");
  EXPECT_EQ(database_outcomes({}, 11, {{.type = "PowerOff", .began = 1s}}), "inconclusive held");
  FaultRecord cut{.type = "PowerOff", .began = 1s, .counters = {{"discardedBytes", 1}}};
  EXPECT_EQ(database_outcomes({}, 11, {cut}), "held held");
  cut.node = "n2";
  EXPECT_EQ(database_outcomes({}, 11, {cut}), "inconclusive held");
}

TEST(ChaosDatabase, a_series_of_failures_must_begin_with_a_fault) {
  std::vector<DatabaseCall> calls{call_of_key(DatabaseVerb::read, 11, 2, 3)};
  for (const int at : {20, 40, 50, 60})
    calls.push_back(call_of_key(DatabaseVerb::read, 0, at, at + 1, CommandEnd::failed));
  EXPECT_EQ(database_outcomes(calls, 11, {{.requested = 19s, .ended = 22s}}), "held held");
  EXPECT_EQ(database_outcomes(calls, 11, {{.requested = 55s}}), "inconclusive inconclusive");
}

TEST(ChaosDatabase, one_that_stays_read_only_has_not_recovered) {
  DatabaseClients clients({.commands = {.write = "[ $KEY = k1 ]",
                                        .read = "echo 11 | grep ^${KEY#k}1 || :",
                                        .clients = 1},
                           .key_prefix = "k",
                           .recovery = 300ms});
  ASSERT_TRUE(clients.start());
  EXPECT_FALSE(clients.await_recovery());
}

TEST(ChaosDatabase, a_command_that_does_not_work_is_reported_with_its_output) {
  const std::pair<DatabaseCommands, const char*> cases[] = {
      {{"true", "echo 'what?'"}, "no value of this key: what?"},
      {{"true", "echo 4200"}, "no value of this key: 4200"},
      {{"echo oops; kill -USR1 $$", "true"}, "exit code 138 oops"},
      {{"true", "true", "echo no pod >&2"}, "the shell does not start: no pod"},
      {{"/nowhere", "true"}, "exit code 127"},
      {{.write = "sleep 999", .timeout = 50ms}, "did not end in time"}};
  for (const auto& [commands, text] : cases) {
    DatabaseClients clients({commands, "k"});
    EXPECT_FALSE(clients.start());
    chaos::Run run;
    run.database = clients.history();
    const Verdict verdict = judge_database(run).back();
    EXPECT_EQ(verdict.outcome, Outcome::inconclusive);
    EXPECT_NE(verdict.detail.find(text), std::string::npos) << verdict.detail;
  }
}

}  // namespace
}  // namespace shoal::chaos
