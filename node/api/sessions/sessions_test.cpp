#include "actors/controllers/table/controllers.hpp"
#include "node/api/sessions/session_actor.hpp"
#include "node/api/sessions/testing.hpp"
#include "schema/kinds/external/reserved_names.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::sessions::testing {
namespace {

using Sessions = SessionsTest;

TEST_F(Sessions, a_standby_takes_over_when_the_active_replica_disconnects) {
  EXPECT_EQ(condition("Ready"), "False NoReplica");
  Program &first = connect("a"), &second = connect("b");
  EXPECT_TRUE(first.leads());
  EXPECT_FALSE(second.leads());
  EXPECT_EQ(condition("Ready"), "True Running");
  EXPECT_EQ(condition("ProgramMatches"), "True SameKinds");
  EXPECT_EQ(status().standbys.size(), 1u);
  first.close();
  pass(100ms);
  EXPECT_GT(second.epoch, first.epoch);
  pass(500ms);
  EXPECT_EQ(status().active ? status().active->replica : "", "b");
  EXPECT_EQ(status().epoch, static_cast<int64_t>(second.epoch));
  EXPECT_EQ(status().endedSessions.at(0).reason, "Disconnected");
  second.close();
  pass(100ms);
  EXPECT_EQ(holder(), "-");
  EXPECT_EQ(condition("Ready"), "False NoReplica");
}

TEST(ReservedNames, are_those_of_the_built_in_controllers) {
  for (const auto& row : controllers::all_controllers())
    EXPECT_TRUE(external::is_reserved(row.name))
        << "add " << row.name << " to schema/kinds/external/reserved_names.hpp";
  EXPECT_EQ(std::size(external::reserved_names), controllers::all_controllers().size());
}

TEST_F(Sessions, the_status_names_the_object_on_which_the_program_has_ended) {
  Program& first = connect("a");
  first.answers = false;
  given("kind: ConfigMap\nmetadata: {name: poison}");
  pass(500ms);
  first.close();
  pass(100ms);
  EXPECT_EQ(condition("Degraded"), "True ProgramEnded");
  EXPECT_EQ(status().failing.at(0).name, "poison");
  connect("b");
  pass(2s);
  EXPECT_EQ(condition("Degraded"), "False NoFailures");
  EXPECT_GT(status().reconciles, 0);
}

TEST_F(Sessions, nothing_is_written_while_nothing_changes) {
  connect("a");
  connect("b");
  pass(2s);
  const auto writes = world_.model().writes();
  pass(30s);
  EXPECT_EQ(world_.model().writes(), writes);
}

TEST_F(Sessions, the_shard_of_another_node_is_taken_only_if_it_is_free_or_that_node_is_dead) {
  set_holder("n2");
  Program& program = connect("a");
  EXPECT_FALSE(program.leads());
  set_holder("-");
  pass(300ms);
  EXPECT_TRUE(program.leads());
  set_holder("n2");
  pass(500ms);
  EXPECT_FALSE(program.leads());
  EXPECT_FALSE(status().active);
  EXPECT_EQ(status().standbys.size(), 1u);
  set_member("n2", true);
  pass(300ms);
  EXPECT_TRUE(program.leads());
}

TEST_F(Sessions, the_leader_removes_the_replicas_of_a_dead_node_from_the_status) {
  set_holder("n2");
  stage_.run(
      "status controller /maps\nactive: {replica: a, node: n2}\n"
      "standbys: [{replica: b, node: n2}]\n");
  pass(3s);
  EXPECT_TRUE(status().active);
  set_member("n2", true);
  pass(3s);
  EXPECT_FALSE(status().active);
  EXPECT_TRUE(status().standbys.empty());
  EXPECT_EQ(status().endedSessions.at(0).reason, "NodeLost");
}

TEST_F(Sessions, a_silent_program_loses_the_lead_sooner_if_there_is_a_standby) {
  Program &first = connect("a"), &second = connect("b");
  first.answers = false;
  pass(2500ms);
  EXPECT_TRUE(first.leads());
  pass(2s);
  EXPECT_EQ(first.goodbye, "Silent");
  EXPECT_TRUE(second.leads());
  second.answers = false;
  pass(9s);
  EXPECT_TRUE(second.leads());
  pass(3s);
  EXPECT_EQ(condition("Ready"), "False Silent");
  EXPECT_EQ(holder(), "-");
}

TEST_F(Sessions, a_late_report_does_not_take_back_the_hello) {
  Program& program = connect("a");
  set_holder("n2");
  pass(600ms);  // until shortly after a ping, which repeats the report
  EXPECT_FALSE(program.leads());
  (void)setup_->leads_actor.send(SessionReport{"maps", 1, {}});
  pass(500ms);
  EXPECT_EQ(status().standbys.size(), 1u);
}

TEST_F(Sessions, a_session_without_a_hello_ends) {
  Program& program = connect("");
  pass(11s);
  EXPECT_EQ(program.goodbye, "Silent");
}

TEST_F(Sessions, bad_bytes_end_only_their_session) {
  Program &good = connect("good"), &bad = connect("bad");
  const uint64_t epoch = good.epoch;
  bad.send_bytes(std::string("\0\0\0\0\0\0\xc8\0", 8));
  pass(100ms);
  EXPECT_EQ(bad.goodbye, "MessageTooLarge");
  bad.send_bytes(std::string(1 << 20, 'x'));
  EXPECT_FALSE(bad.is_held || bad.is_closed);  // it can finish its write, and then read
  pass(3s);
  EXPECT_TRUE(bad.is_closed);
  EXPECT_EQ(status().endedSessions.at(0).replica, "bad");
  EXPECT_EQ(good.epoch, epoch);
  good.send_bytes("nonsense");
  good.close();
  pass(500ms);
  EXPECT_EQ(condition("Ready"), "False BadMessage");
}

TEST_F(Sessions, a_flood_is_not_read) {
  setup_->bounds.input_bytes_max = 1 << 20;
  Program& program = connect("a");
  const external::ActorMessage message{1, "a", std::string(1 << 20, '1')};
  program.send(message);
  pass(10ms);
  program.send(message);
  pass(10ms);
  EXPECT_TRUE(program.is_held);
  pass(200ms);
  EXPECT_FALSE(program.is_held);
  EXPECT_TRUE(program.leads());
}

TEST_F(Sessions, input_waits_in_the_connection_while_the_shard_is_suspended) {
  const std::string shard = "n1/controllers/maps/shard-0";
  Program& program = connect("a");
  ASSERT_TRUE(world_.system().suspend(shard).ok());
  for (int i = 0; i < 3; ++i) {
    program.send(external::ActorMessage{1, "a", std::string(1 << 20, '1')});
    pass(200ms);
  }
  pass(15s);
  EXPECT_TRUE(program.is_held);
  ASSERT_TRUE(world_.system().resume(shard).ok());
  pass(200ms);
  EXPECT_FALSE(program.is_held);
  EXPECT_TRUE(program.leads());
}

TEST_F(Sessions, a_second_open_read_ends_the_session) {
  Program& program = connect("a");
  program.answers = false;
  given("kind: ConfigMap\nmetadata: {name: open}");
  pass(500ms);
  const external::Read read{program.last_reconcile, {"v1", "Secret"}};
  program.send(read);
  program.send(read);
  pass(100ms);
  EXPECT_EQ(program.goodbye, "BadMessage");
}

TEST_F(Sessions, a_message_is_dropped_if_its_link_is_closed_on_the_way) {
  OpenSession opened;
  opened.exchange = programs_.emplace_back(std::make_shared<Program>());
  const auto session = make_ref<SessionActor>();
  setup_->supervisor.start_child_unbounded(worker<SessionActor>("own", session, setup_, opened));
  const auto link =
      std::make_shared<controllers::ProgramLink>(session, controllers::ExternalOptions());
  link->post(external::Lead{1});
  pass(100ms);
  link->post(external::Lead{2});
  link->close();
  pass(100ms);
  EXPECT_EQ(programs_.back()->epoch, 1u);
}

TEST_F(Sessions, the_output_of_a_program_that_does_not_read_is_bounded) {
  setup_->bounds.buffered_bytes_max = 50;
  Program& program = connect("a");
  program.reads = false;
  pass(7s);
  EXPECT_TRUE(program.is_closed);
  EXPECT_EQ(condition("Ready"), "False SlowReader");
  EXPECT_EQ(setup_->totals->buffered_bytes, 0u);
}

TEST_F(Sessions, their_number_is_limited) {
  setup_->bounds.per_controller_max = 2;
  Program& first = connect("a");
  connect("");
  EXPECT_EQ(connect("c").status, 429);
  first.close();
  pass(100ms);
  EXPECT_EQ(connect("d").status, 101);
  setup_->bounds = {.per_node_max = 2};
  EXPECT_EQ(connect("e").status, 429);
}

TEST_F(Sessions, a_changed_spec_starts_a_new_epoch) {
  Program& program = connect("a");
  const uint64_t epoch = program.epoch;
  stage_.run("patch controller /maps\nspec: {children: [{apiVersion: v1, kind: Secret}]}\n");
  pass(1s);
  EXPECT_GT(program.epoch, epoch);
  EXPECT_EQ(status().observedGeneration, 2);
  EXPECT_EQ(condition("ProgramMatches"), "False ProgramDiffers");
}

TEST_F(Sessions, a_program_never_leads_with_an_account_that_it_may_not_use) {
  Program &first = connect("a"), &second = connect("b");
  given("kind: ServiceAccount\nmetadata: {name: admin}");
  const auto epoch = world_.model().view().snapshot().shard_epoch("external:maps");
  stage_.run("patch controller /maps\nspec: {serviceAccount: {name: admin}}\n");
  pass(300ms);
  EXPECT_EQ(first.goodbye + second.goodbye, "ForbiddenForbidden");
  EXPECT_EQ(world_.model().view().snapshot().shard_epoch("external:maps"), epoch.next());
  EXPECT_EQ(holder(), "-");
}

TEST_F(Sessions, they_end_with_the_controller) {
  Program& program = connect("a");
  stage_.run("delete controller /maps\n");
  pass(100ms);
  EXPECT_EQ(program.goodbye, "ControllerDeleted");
  EXPECT_EQ(holder(), "-");
}

TEST_F(Sessions, they_end_with_the_account) {
  Program& program = connect("a");
  stage_.run("delete serviceaccount default/robot\n");
  pass(1200ms);
  EXPECT_EQ(program.goodbye, "Unauthorized");
}

TEST_F(Sessions, they_end_with_the_token) {
  Program& program = connect("a");
  pass(9min);
  EXPECT_TRUE(program.leads());
  pass(3min);
  EXPECT_EQ(program.goodbye, "Unauthorized");
}

TEST_F(Sessions, only_a_valid_token_of_the_same_account_renews_them) {
  given("kind: ServiceAccount\nmetadata: {name: other}");
  Program& renewed = connect("a");
  Program& foreign = connect("b");
  Program& invalid = connect("c");
  pass(8min);
  renewed.send(external::RenewToken{token_of("robot")});
  foreign.send(external::RenewToken{token_of("other")});
  invalid.send(external::RenewToken{"half a token"});
  pass(3s);
  EXPECT_EQ(invalid.goodbye, "");
  pass(4min);
  EXPECT_TRUE(renewed.leads());
  EXPECT_EQ(renewed.goodbye, "");
  EXPECT_EQ(foreign.goodbye, "Unauthorized");
  EXPECT_EQ(invalid.goodbye, "Unauthorized");
  pass(8min);
  EXPECT_EQ(renewed.goodbye, "Unauthorized");
}

TEST_F(Sessions, they_end_if_the_node_cannot_catch_up) {
  Program& program = connect("a");
  replica::AppliedGate gate;
  setup_->catch_up = {{}, gate, world_.clock()};  // its requests are refused
  pass(6s);
  EXPECT_EQ(program.goodbye, "NodeStalled");
  EXPECT_EQ(connect("b").status, 503);
  setup_->catch_up = {};
  pass(300ms);
  EXPECT_TRUE(connect("c").leads());
}

TEST_F(Sessions, a_new_leads_actor_releases_the_shard_of_its_predecessor) {
  Program& program = connect("a");
  EXPECT_TRUE(world_.system().kill(setup_->leads_actor.mailbox()->path()).ok());
  pass(500ms);
  EXPECT_TRUE(program.is_closed);
  EXPECT_EQ(holder(), "-");
  EXPECT_FALSE(status().active);
  EXPECT_TRUE(connect("b").leads());
}

}  // namespace
}  // namespace shoal::sessions::testing
