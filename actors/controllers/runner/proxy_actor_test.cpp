#include <gtest/gtest.h>

#include "actors/controllers/testing/fake_program.hpp"
#include "actors/runtime/supervision/injection.hpp"

namespace shoal::controllers::testing {
namespace {

using ActorLog = std::vector<std::string>;
constexpr const char* backup = "default/a/backup";
constexpr const char* backup_proxy = "n1/controllers/site/default/a/backup";

// The Widget `a` has a finalizer and the actors in `wanted`.
class ProxyActorTest : public ::testing::Test {
 protected:
  ProxyActorTest() {
    program.behaviour = [this](const FakeProgram::Call& call) {
      states = call.request.actors;
      external::Decision decision;
      decision.outcome = external::Desired{{}, "", true};
      decision.actors = wanted;
      return decision;
    };
    program.put_widget("a");
    program.connect();
  }
  ActorLog run(Duration time = 1s) {
    program.world.run_for(time);
    return std::exchange(program.actor_log, {});
  }
  void report(const std::string& text) {
    const auto& actor = program.actors.at(backup);
    program.send(external::ActorReport{actor.id, actor.config_number, text});
  }
  void fail_actor() {
    program.send(external::ActorEnded{program.actors.extract(backup).mapped().id, "no route"});
  }

  std::vector<external::DesiredActor> wanted = {{"backup", "Backup", "1"}};
  std::vector<external::ActorState> states;
  FakeProgram program;
};

TEST_F(ProxyActorTest, starts_only_after_the_finalizer_is_committed) {
  program.world.set_faults(
      {.fate = [](uint64_t n) { return n == 1 ? Faults::Fate::commit : Faults::Fate::conflict; }});
  EXPECT_EQ(run(), ActorLog());
  EXPECT_GT(program.calls["a"], 1);
  program.world.set_faults({});
  EXPECT_EQ(run(5s), ActorLog{"start default/a/backup 1"});
  EXPECT_EQ(json::list_at(json::at(program.get("Widget", "a"), "metadata"), "finalizers").size(),
            1u);
  EXPECT_EQ(program.actors.at(backup).epoch, 1u);
}

TEST_F(ProxyActorTest, a_report_counts_only_for_its_config) {
  run();
  report("done");
  run();
  EXPECT_EQ(states.at(0).report, "done");
  const int calls = program.calls["a"];
  report("done");
  run();
  EXPECT_EQ(program.calls["a"], calls);
  wanted[0].config = "2";
  program.put_widget("a", 2);
  EXPECT_EQ(run(), ActorLog{"configure default/a/backup 2"});
  program.send(external::ActorReport{program.actors.at(backup).id, 1, "late"});
  run();
  EXPECT_EQ(states.at(0).report, "");
}

TEST_F(ProxyActorTest, a_kill_restarts_the_actor_with_a_new_id_once_it_has_ended) {
  run();
  const uint64_t first = program.actors.at(backup).id;
  program.ends_actors = false;
  ASSERT_TRUE(program.world.system().kill(backup_proxy).ok());
  EXPECT_EQ(run(), ActorLog{"stop default/a/backup"});
  program.send(external::ActorEnded{first, ""});
  EXPECT_EQ(run(1ms), ActorLog{"start default/a/backup 1"});
  EXPECT_NE(program.actors.at(backup).id, first);
  ASSERT_TRUE(program.world.system().kill(backup_proxy).ok());
  EXPECT_EQ(run(6s), (ActorLog{"stop default/a/backup", "start default/a/backup 1"}));
}

TEST_F(ProxyActorTest, failures_restart_it_with_backoff_and_a_new_config_at_once) {
  int starts = 0;
  for (int i = 0; i < 200; ++i) {
    starts += run(100ms).size();
    if (program.actors.contains(backup)) fail_actor();
  }
  EXPECT_GT(starts, 2);
  EXPECT_LT(starts, 10);
  EXPECT_EQ(states.at(0).failure, "no route");
  EXPECT_EQ(program.failing(), "a: ActorFailed");
  wanted[0].config = "2";
  program.put_widget("a", 2);
  EXPECT_EQ(run(), ActorLog{"start default/a/backup 2"});
  EXPECT_EQ(program.failing(), "");
}

TEST_F(ProxyActorTest, messages_pass_through_the_proxies) {
  wanted.push_back({"other", "Backup", "1"});
  run();
  const uint64_t sender = program.actors.at("default/a/other").id;
  ASSERT_TRUE(program.world.system().suspend(backup_proxy).ok());
  program.send(external::ActorMessage{sender, backup, "hello"});
  program.send(external::ActorMessage{sender, "default/a/nobody", "hello"});
  EXPECT_EQ(run(), ActorLog());
  ASSERT_TRUE(program.world.system().resume(backup_proxy).ok());
  EXPECT_EQ(run(), ActorLog{"default/a/backup gets hello from default/a/other"});
}

TEST_F(ProxyActorTest, catches_up_after_lost_messages) {
  run();
  const auto fault = program.world.system().inject({.name = "drop",
                                                    .effect = Effect::drop,
                                                    .path = backup_proxy,
                                                    .loss = Loss::silent,
                                                    .ends = program.world.clock().mono() + 1min});
  report("done");
  run(6s);
  EXPECT_EQ(states.at(0).report, "done");
  fail_actor();
  EXPECT_EQ(run(6s), ActorLog{"start default/a/backup 1"});
}

TEST_F(ProxyActorTest, a_report_that_is_too_large_fails_the_actor) {
  run();
  report(std::string(ExternalBounds().actor_text_bytes_max + 1, 'x'));
  EXPECT_EQ(run(), (ActorLog{"stop default/a/backup", "start default/a/backup 1"}));
  EXPECT_EQ(program.failing(), "a: ActorFailed");
}

TEST_F(ProxyActorTest, ends_with_its_epoch_its_object_and_its_kind) {
  run();
  program.world.crash_controllers();
  EXPECT_EQ(run(), ActorLog{"start default/a/backup 1"});
  EXPECT_EQ(program.actors.at(backup).epoch, 2u);
  program.drop("Widget", "a");
  program.put("{apiVersion: example.com/v1, kind: Widget, metadata: {name: a, uid: second}}");
  EXPECT_EQ(run(), (ActorLog{"stop default/a/backup", "start default/a/backup 1"}));
  program.drop("Widget", "a");
  program.drop("CustomResourceDefinition", "widgets.example.com");
  EXPECT_EQ(run(), ActorLog{"stop default/a/backup"});
  EXPECT_FALSE(program.world.system().find(backup_proxy));
}

}  // namespace
}  // namespace shoal::controllers::testing
