#include "tools/sdk/cpp/runtime/session.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <semaphore>
#include <thread>

#include "runtime_test.capnp.hpp"
#include "schema/base/files.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::sdk {
namespace {

std::counting_semaphore<> unblocked(0), stopped(0);

struct Counter : Actor<::Task, ::Progress, ::Task> {
  static constexpr std::string_view type = "counter";
  static constexpr size_t concurrency = 2;
  void on_config(const ::Task& task) override {
    if (task.action == "throw") throw std::runtime_error("the disk is full");
    if (task.action == "tick") return set_periodic_timer("tick", 1h);
    if (task.action == "hold" || task.action == "sleep") report({"entered"});
    if (task.action == "hold") return unblocked.acquire();
    if (task.action == "sleep" && !sleep_for(1h)) return;
    if (task.action == "block") unblocked.acquire();
    if (task.action == "send") send(sibling("other"), ::Task{"hello"});
    set_timer("never", 1ms);
    cancel_timer("never");
    set_timer(task.action, 1ms);
  }
  void on_timer(const std::string& name) override { report({name, int64_t(epoch())}); }
  void on_message(const std::string& from, const ::Task& task) override {
    report({from + " " + task.action});
  }
  void on_stop() override {
    if (config().action == "tell") stopped.release();
  }
};

using Uses = Context<core::ConfigMap, Reads<core::Secret>, Runs<Counter>>;

void reconcile_map(const core::ConfigMap& map, Uses& context) {
  if (map.metadata.name == "huge") context.event("Huge", std::string(17 << 20, 'x'));
  if (map.metadata.name == "read") context.event("Read", context.get<core::Secret>("s")->type);
  if (map.metadata.name != "actor") return;
  const auto state = context.actor<Counter>("one", {"count"});
  context.event("State", (state.report ? state.report->last : "none") + " " + state.failure);
}

// Plays shoald.
class SessionTest : public testing::Test {
 protected:
  void SetUp() override {
    int pair[2];
    ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
    socket_ = pair[0];
    thread_ = std::thread([this, other = pair[1]] {
      const Program made = program("test", reconcile_map);
      const auto pool = std::make_shared<ReconcilePool>(made.controller);
      Channel channel(other);
      end_ = Session(made, *pool, channel, true).run("replica", "/proc/sys/kernel/random/uuid");
      pool->close();
    });
    EXPECT_EQ(next<external::Hello>().description.actor_types, std::vector<std::string>{"counter"});
    tell(external::Welcome{.renews_tokens = renews_tokens_});
    tell(external::Lead{7});
  }
  void TearDown() override {
    close(socket_);
    if (thread_.joinable()) thread_.join();
  }

  void tell(const external::ToProgram& message) {
    const Bytes bytes = mail::encode(message).bytes;
    ASSERT_EQ(write(socket_, bytes.data(), bytes.size()), ssize_t(bytes.size()));
  }
  void ask(uint64_t id, const std::string& name, std::vector<external::ActorState> actors = {}) {
    tell(external::Reconcile{.id = id,
                             .object = R"({"metadata":{"namespace":"a","name":")" + name + "\"}}",
                             .seed = id,
                             .actors = std::move(actors)});
  }
  void start(uint64_t id, const std::string& action, const std::string& path = "a/b/one") {
    tell(external::StartActor{id, path, "counter", R"({"action":")" + action + "\"}", 1, 7});
  }
  // Throws if the next message has another type.
  template <class T>
  T next() {
    for (char buffer[4096];;) {
      if (const auto bytes = splitter_.next().value())
        return std::get<T>(mail::decode<external::FromProgram>(*bytes).value());
      const ssize_t count = read(socket_, buffer, sizeof buffer);
      if (count <= 0) throw std::runtime_error("the program has closed the session");
      splitter_.feed({buffer, size_t(count)});
    }
  }
  std::string next_error() { return std::get<std::string>(next<external::Decision>().outcome); }

  bool renews_tokens_ = false;
  int socket_ = -1;
  external::MessageSplitter splitter_;
  std::thread thread_;
  SessionEnd end_;
};

TEST_F(SessionTest, a_waiting_read_and_a_blocked_actor_stall_nothing) {
  start(1, "block");
  ask(1, "read");
  EXPECT_EQ(next<external::Read>().namespace_, "a");
  ask(2, "other");
  EXPECT_EQ(next<external::Decision>().reconcile, 2u);
  tell(uint64_t{5});
  EXPECT_EQ(next<uint64_t>(), 5u);
  tell(external::Objects{1, {R"({"type":"Opaque"})"}});
  EXPECT_EQ(next<external::Decision>().events.at(0).message, "Opaque");
  unblocked.release();
  EXPECT_EQ(next<external::ActorReport>().report, R"({"last":"block","epoch":7})");
}

TEST_F(SessionTest, a_refused_read_and_a_huge_decision_fail_only_their_reconcile) {
  ask(1, "read");
  next<external::Read>();
  tell(external::Objects{1, {}, "forbidden"});
  EXPECT_EQ(next_error(), "forbidden");
  ask(2, "huge");
  EXPECT_EQ(next_error(), "the decision is larger than shoald accepts in a message");
  ask(3, "actor", {{"one", R"({"last":"x"})", "earlier"}});
  const auto decision = next<external::Decision>();
  EXPECT_EQ(decision.events.at(0).message, "x earlier");
  EXPECT_EQ(decision.actors.at(0).config, R"({"action":"count"})");
}

TEST_F(SessionTest, an_actor_gets_configs_and_messages_and_stops) {
  start(1, "send");
  EXPECT_EQ(next<external::ActorMessage>().peer, "a/b/other");
  EXPECT_EQ(next<external::ActorReport>().config_number, 1u);
  tell(external::ActorMessage{1, "a/b/other", R"({"action":"hi"})"});
  EXPECT_EQ(next<external::ActorReport>().report, R"({"last":"a/b/other hi"})");
  tell(external::ConfigureActor{1, R"({"action":"new"})", 2});
  EXPECT_EQ(next<external::ActorReport>().config_number, 2u);
  tell(external::StopActor{1});
  EXPECT_EQ(next<external::ActorEnded>().failure, "");
  start(2, "throw");
  EXPECT_EQ(next<external::ActorEnded>().failure, "the disk is full");
}

TEST_F(SessionTest, actors_take_turns_unless_they_sleep) {
  for (uint64_t id = 1; id <= 4; ++id) {
    start(id, id <= 2 ? "sleep" : "hold", std::to_string(id));
    EXPECT_EQ(next<external::ActorReport>().id, id);
  }
  // Without a delay at its start, only the limit holds this actor back.
  tell(external::StartActor{5, "5", "counter", R"({"action":"tick"})", 1, 7, true});
  tell(external::StepActor{5, 1000});
  for (uint64_t id = 1; id <= 20; ++id) {
    ask(id, "other");
    next<external::Decision>();
  }
  unblocked.release(2);
  EXPECT_EQ(next<external::ActorIdle>().next_timer_ms, 3'600'000u);
  tell(external::StepActor{5, 3'601'000});
  EXPECT_EQ(next<external::ActorReport>().report, R"({"last":"tick","epoch":7})");
  EXPECT_EQ(next<external::ActorIdle>().next_timer_ms, 3'600'000u);
}

struct RenewingSessionTest : SessionTest {
  RenewingSessionTest() { renews_tokens_ = true; }
};

// The token file has another content at each read.
TEST_F(RenewingSessionTest, each_new_token_is_sent) {
  for (uint64_t ping = 1; ping <= 2; ++ping) {
    tell(ping);
    next<uint64_t>();
    EXPECT_EQ(next<external::RenewToken>().token.size(), 36u);
  }
}

// Without any tolerance, each step of the session lasts too long, as if a debugger had stopped it.
TEST(Session, ends_by_silence_only_if_no_input_waits) {
  const auto end_after = [](const std::vector<external::ToProgram>& input) {
    int pair[2];
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
    const Fd shoald(pair[0]);
    Channel channel(pair[1]);
    for (const auto& message : input)
      EXPECT_TRUE(write_all(pair[0], mail::encode(message).bytes.view()));
    const Program made = program("test", reconcile_map);
    const auto pool = std::make_shared<ReconcilePool>(made.controller);
    return Session(made, *pool, channel, false).run("replica", "", 0s).why;
  };
  EXPECT_EQ(end_after({}), "the node has been silent for 0 s");
  const external::Objects needs_two_reads{1, {std::string(70'000, 'x')}};
  EXPECT_EQ(end_after({needs_two_reads, external::Goodbye{"Test", "bye"}}), "Test: bye");
}

TEST_F(SessionTest, a_standby_drops_its_reconciles_and_stops_its_actors) {
  start(1, "tell");
  next<external::ActorReport>();
  ask(1, "read");
  next<external::Read>();
  tell(external::StandBy{});
  stopped.acquire();
  tell(external::Lead{8});
  ask(2, "other");
  EXPECT_EQ(next<external::Decision>().reconcile, 2u);
  tell(external::Goodbye{"ProtocolTooNew", "upgrade shoal", false});
  thread_.join();
  EXPECT_FALSE(end_.retry);
  EXPECT_EQ(end_.why, "ProtocolTooNew: upgrade shoal");
}

}  // namespace
}  // namespace shoal::sdk
