#pragma once
// A node with the real actors of sessions and controllers, in simulated time, and programs whose
// connections are in memory. The Controller "maps" reconciles ConfigMaps as default/robot.

#include <gtest/gtest.h>

#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/external/framing.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/net/http/message.hpp"
#include "node/api/sessions/endpoint.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/external/controller.hpp"

namespace shoal::sessions::testing {

class Program final : public http::Exchange {
 public:
  void respond(http::Response response) override {
    status = response.status;
    close();
  }
  void start(int code, http::Headers) override { status = code; }
  bool write(Bytes chunk) override {
    if (is_closed || !reads) return false;
    received_.push_back(mail::decode<external::ToProgram>(chunk).value());
    return true;
  }
  void finish() override { close(); }
  void abort() override { close(); }
  size_t buffered() const override { return 0; }
  bool closed() const override { return is_closed; }
  void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }
  void on_drained(std::function<void()>) override {}
  void on_input(std::function<void(std::string_view)> callback) override { input_ = callback; }
  void hold_input(bool held) override { is_held = held; }

  void close() {
    if (is_closed) return;
    is_closed = true;
    if (on_close_) on_close_();
  }
  void send_bytes(std::string_view bytes) {
    if (input_ && !is_closed) input_(bytes);
  }
  void send(const external::FromProgram& message) {
    send_bytes(mail::encode(message).bytes.view());
  }
  // Handles the messages that have arrived.
  void step() {
    for (const auto& message : std::exchange(received_, {})) {
      if (const auto* end = std::get_if<external::Goodbye>(&message)) goodbye = end->reason;
      if (const auto* lead = std::get_if<external::Lead>(&message)) epoch = lead->epoch;
      if (std::holds_alternative<external::StandBy>(message)) epoch = 0;
      const auto* asked = std::get_if<external::Reconcile>(&message);
      if (asked) last_reconcile = asked->id;
      if (!answers) continue;
      if (const auto* ping = std::get_if<uint64_t>(&message)) send(*ping);
      if (asked) send(external::Decision{asked->id, external::Plan{}, 0, {}, {}});
    }
  }
  bool leads() const { return epoch != 0 && !is_closed && goodbye.empty(); }

  int status = 0;
  uint64_t epoch = 0, last_reconcile = 0;
  std::string goodbye;
  bool reads = true, answers = true, is_closed = false, is_held = false;

 private:
  std::vector<external::ToProgram> received_;
  std::function<void()> on_close_;
  std::function<void(std::string_view)> input_;
};

class SessionsTest : public ::testing::Test {
 protected:
  SessionsTest() {
    given("kind: ServiceAccount\nmetadata: {name: robot}");
    given(
        "kind: Controller\nmetadata: {name: maps}\nspec: {primary: {apiVersion: v1, kind: "
        "ConfigMap}, serviceAccount: {namespace: default, name: robot}}");
    given(
        "kind: ClusterRole\nmetadata: {name: all}\n"
        "rules: [{apiGroups: ['*'], resources: ['*'], verbs: [get, list]}]");
    given(
        "kind: ClusterRoleBinding\nmetadata: {name: all}\nroleRef: {kind: ClusterRole, name: all}\n"
        "subjects: [{kind: ServiceAccount, namespace: default, name: robot}]");
    set_member("n1");
    set_member("n2");
    tokens_->issuers = tokens_->audiences = {"https://shoal"};
    tokens_->sign = [](const std::string& claims) { return claims; };
    tokens_->verify =
        [](std::string_view token) -> Result<std::shared_ptr<const api::TokenClaims>> {
      SHOAL_ASSIGN(auto claims, api::read_claims(token));
      return std::make_shared<const api::TokenClaims>(std::move(claims));
    };
    auto with_tokens = std::make_shared<controllers::ControllersSetup>(*world_.tree().setup);
    with_tokens->tokens = tokens_;
    setup_->controllers = with_tokens;
    setup_->controllers_supervisor = world_.tree().supervisor;
    setup_->is_raft_leader = [] { return true; };
    world_.tree().supervisor.start_child_unbounded(sessions_tree(setup_));
    pass(100ms);
  }

  void given(const std::string& yaml) { EXPECT_EQ(stage_.run("given\n" + yaml + "\n"), ""); }
  void set_member(const NodeName& name, bool dead = false) {
    cluster::Member member;
    member.name = name;
    member.id = MemberId{1};
    member.pin = std::string(cluster::pin_bytes, 'k');
    member.dead = dead;
    log::Write write;
    write.key = cluster::member_key(name);
    write.uid = name;
    write.body = cluster::encode(member);
    log::Transaction transaction;
    transaction.writes.push_back(std::move(write));
    EXPECT_TRUE(world_.model().commit(std::move(transaction)).committed());
  }
  void set_holder(const NodeName& node) {
    log::Transaction transaction;
    transaction.records.push_back(log::record::ShardEpochRaise{
        "external:maps", world_.model().view().snapshot().shard_epoch("external:maps").next(),
        node});
    EXPECT_TRUE(world_.model().commit(std::move(transaction)).committed());
    // The local replica of the World follows only changes of objects.
    given("kind: Secret\nmetadata: {name: holder-" + std::to_string(++changes_) + "}");
  }
  NodeName holder() { return world_.model().view().snapshot().shard_host("external:maps"); }
  external::ControllerStatus status() {
    return world_.model().view().get<external::Controller>("", "maps")->status;
  }
  // Such as "False NoReplica".
  std::string condition(std::string_view type) {
    for (const auto& each : status().conditions)
      if (each.type == type) return each.status + " " + each.reason;
    return "";
  }

  // The token is valid for ten minutes.
  std::string token_of(const std::string& name) {
    const auto account = world_.model().view().get<core::ServiceAccount>("default", name);
    return issue_token(*tokens_, {*account, {}, {}, {}, {}, 600}, world_.clock().wall(), 1)->token;
  }

  // With an empty name, the program sends no hello.
  Program& connect(const std::string& name, const std::string& primary = "ConfigMap") {
    auto request = std::make_shared<http::Request>();
    request->headers = {{"connection", "Upgrade"},
                        {"upgrade", "shoal-controller"},
                        {"authorization", "Bearer " + token_of("robot")}};
    api::Call call;
    call.method = "GET";
    call.target = api::parse_target("GET", "/apis/shoal.dev/v1alpha1/controllers/maps/session", {});
    call.caller = {"system:serviceaccount:default:robot", "", {"system:authenticated"}};
    call.request = request;
    const auto program = programs_.emplace_back(std::make_shared<Program>());
    with_sessions(nullptr, setup_, world_.clock())->serve(call, program);
    pass(10ms);
    external::Hello hello{external::protocol_version, name, "test", {}};
    hello.description.primary = {"v1", primary};
    if (!name.empty()) program->send(hello);
    pass(500ms);
    return *program;
  }

  void pass(Duration time) {
    const Duration step = time > 1min ? 500ms : 10ms;
    for (; time > Duration::zero(); time -= step) {
      world_.run_for(step);
      for (const auto& program : programs_) program->step();
      notify_sessions(*setup_, store::ResourceFilter::all());
    }
  }

  // These are used by actors until the World has stopped.
  std::vector<std::shared_ptr<Program>> programs_;
  std::shared_ptr<api::Tokens> tokens_ = std::make_shared<api::Tokens>();
  std::shared_ptr<SessionsSetup> setup_ = std::make_shared<SessionsSetup>();
  controllers::testing::StoryRunner stage_{{}};
  controllers::testing::World& world_ = stage_.world();
  int changes_ = 0;
};

}  // namespace shoal::sessions::testing
