#include <gtest/gtest.h>

#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/controllers/runner/cpu_share.hpp"
#include "actors/controllers/runner/object_health.hpp"
#include "actors/controllers/runner/program_sender.hpp"
#include "actors/controllers/testing/fake_program.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/quarantine_records.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::controllers::testing {
namespace {

using Call = FakeProgram::Call;
using Answer = std::optional<external::Decision>;

// The child of each Widget has the number of objects that the first read has found.
void count_objects(FakeProgram& program, external::Read read) {
  program.reads = {std::move(read)};
  program.behaviour = [](const Call& call) {
    return FakeProgram::wanting(call.name, std::to_string(call.answers[0].items.size()));
  };
}

TEST(ExternalController, reconciles_once_to_write_and_once_to_see_the_result) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    FakeProgram program(seed);
    program.connect();
    program.put_widget("a");
    ASSERT_TRUE(program.world.run());
    EXPECT_EQ(value_in(program, "a"), "1");
    EXPECT_EQ(program.calls["a"], 2);
    program.drop("ConfigMap", "a");
    ASSERT_TRUE(program.world.run());
    EXPECT_EQ(value_in(program, "a"), "1");
    EXPECT_EQ(program.calls["a"], 4);
    const auto report = program.link->report();
    EXPECT_EQ(std::tuple(report.epoch, report.reconciles, report.writes, report.errors),
              std::tuple(1u, 4u, 2u, 0u));
    EXPECT_EQ(program.world.blind_writes(), std::vector<std::string>());
  }
}

TEST(ExternalController, follows_the_definition_of_its_kind) {
  FakeProgram program;
  program.drop("CustomResourceDefinition", "widgets.example.com");
  program.connect();
  program.world.run();
  EXPECT_EQ(program.link->report().problem_reason, "KindNotFound");
  for (const char* name : {"a", "b"}) {
    program.put(widget_definition);
    program.put_widget(name);
    program.world.run();
    EXPECT_EQ(value_in(program, name), "1");
    EXPECT_EQ(program.link->report().problem_reason, "");
  }
  program.drop("CustomResourceDefinition", "widgets.example.com");
  program.world.run();
  EXPECT_EQ(program.link->report().problem_reason, "KindNotFound");
  EXPECT_EQ(program.failing(), "a: ReadFailed, b: ReadFailed");  // they are still stored
  program.put(widget_definition);
  program.world.run_for(200ms);
  EXPECT_EQ(program.failing(), "");
  EXPECT_EQ(program.epochs.size(), 1u);
}

TEST(ExternalController, reconciles_only_in_its_namespaces) {
  FakeProgram program;
  program.options.spec.namespaces = {"kube-system"};
  program.put_widget("a");
  program.connect();
  program.world.run();
  program.put_widget("b");
  program.world.run();
  EXPECT_EQ(program.link->report().reconciles, 0u);
}

TEST(ExternalController, a_read_of_an_absent_object_is_a_watch) {
  FakeProgram program;
  count_objects(program, {0, {"v1", "Secret"}, "default", "key"});
  program.put_widget("a");
  program.connect();
  program.world.run();
  program.put("{kind: Secret, metadata: {name: other}}");
  program.world.run();
  EXPECT_EQ(program.calls["a"], 2);
  program.put("{kind: Secret, metadata: {name: key}}");
  program.world.run();
  EXPECT_EQ(value_in(program, "a"), "1");
  program.drop("Secret", "key");
  program.world.run();
  EXPECT_EQ(value_in(program, "a"), "0");
}

TEST(ExternalController, a_list_watches_the_objects_that_enter_or_leave_its_selector) {
  FakeProgram program;
  count_objects(program, {0, {"v1", "Pod"}, "", "", "app=web"});
  program.put_widget("a");
  program.connect();
  const auto label = [&](const std::string& app) {
    program.put("{kind: Pod, metadata: {name: p, labels: {app: " + app + "}}}");
    program.world.run();
    return value_in(program, "a");
  };
  EXPECT_EQ(label("db"), "0");
  EXPECT_EQ(label("cache"), "0");
  EXPECT_EQ(program.calls["a"], 2);
  EXPECT_EQ(label("web"), "1");
  EXPECT_EQ(label("db"), "0");
}

// The decision writes nothing, so only the recorded read can cause another reconcile.
TEST(ExternalController, notices_a_change_between_the_snapshot_and_the_decision) {
  for (const auto& [name, expected] : {std::pair("key", 2), std::pair("other", 1)}) {
    FakeProgram program;
    program.reads = {{0, {"v1", "Secret"}, "default", "key"}};
    program.behaviour = [](const Call&) { return Answer(); };
    program.put_widget("a");
    program.connect();
    program.world.run_for(1s);
    program.put(std::string("{kind: Secret, metadata: {name: ") + name + "}}");
    program.put("{kind: ConfigMap, metadata: {name: makes-the-shard-read-on}}");
    program.world.run_for(1s);
    program.decide(Call(program.open.begin()->second), {});
    program.world.run_for(1s);
    EXPECT_EQ(program.calls["a"], expected);
  }
}

TEST(ExternalController, a_new_permission_takes_effect_at_once) {
  FakeProgram program;
  program.drop("ClusterRoleBinding", "site");
  program.put_widget("a");
  program.connect();
  program.world.run_for(2min);
  EXPECT_EQ(program.link->report().problem_reason, "Forbidden");
  EXPECT_EQ(program.calls["a"], 0);
  program.put(site_permissions);
  program.world.run_for(200ms);
  EXPECT_EQ(value_in(program, "a"), "1");
  EXPECT_EQ(program.link->report().problem_reason, "");
}

TEST(ExternalController, a_revocation_also_stops_the_decisions_of_open_reconciles) {
  for (const auto& [binding, written] : {std::pair("site", ""), std::pair("other", "1")}) {
    FakeProgram program;
    program.behaviour = [](const Call&) { return Answer(); };
    program.put("{kind: ClusterRoleBinding, metadata: {name: other}, roleRef: {name: other}}");
    program.put_widget("a");
    program.connect();
    program.world.run_for(1s);
    program.drop("ClusterRoleBinding", binding);
    program.world.run_for(1s);
    program.decide(Call(program.open.begin()->second), FakeProgram::wanting("a", "1"));
    program.world.run_for(1s);
    EXPECT_EQ(value_in(program, "a"), written);
  }
}

constexpr const char* extra_binding = R"(
kind: RoleBinding
metadata: {name: extra}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: site}
subjects: [{kind: Group, name: "system:serviceaccounts"}]
)";

TEST(ExternalController, keeps_a_decision_whose_requests_are_still_allowed) {
  FakeProgram program;
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.connect();
  for (const std::string value : {"granted", "withdrawn"}) {
    program.world.run_for(1s);
    if (value == "granted")
      program.put(extra_binding);
    else
      program.drop("RoleBinding", "extra");
    program.world.run_for(1s);
    program.decide(Call(program.open.begin()->second), FakeProgram::wanting("a", value));
    program.world.run_for(1s);
    EXPECT_EQ(value_in(program, "a"), value);
  }
}

// Opens a reconcile, calls `meanwhile`, and only then lets the program decide.
void decide_late(FakeProgram& program, const std::function<void()>& meanwhile,
                 const external::Decision& decision) {
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.connect();
  program.world.run_for(1s);
  meanwhile();
  program.world.run_for(1s);
  program.decide(Call(program.open.begin()->second), decision);
  program.world.run_for(1s);
}

TEST(ExternalController, admission_policies_see_a_permission_that_was_revoked_meanwhile) {
  for (const bool is_revoked : {false, true}) {
    FakeProgram program;
    program.put(R"yaml(
kind: ValidatingAdmissionPolicy
metadata: {name: guard}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {operations: ["*"], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}
  validations: [{expression: "authorizer.group('').resource('nodes').check('get').allowed()"}]
---
kind: ValidatingAdmissionPolicyBinding
metadata: {name: guard}
spec: {policyName: guard, validationActions: [Deny]}
)yaml");
    const auto revoke = [&] {
      if (!is_revoked) return;
      program.put(R"({kind: ClusterRole, metadata: {name: site},
          rules: [{apiGroups: ["*"], resources: [widgets, configmaps], verbs: ["*"]}]})");
    };
    decide_late(program, revoke, FakeProgram::wanting("a", "1"));
    EXPECT_EQ(value_in(program, "a"), is_revoked ? "" : "1");
  }
}

TEST(ExternalController, updates_an_ingress_only_with_current_knowledge_of_hosts) {
  for (const std::string event : {"nothing", "the host is taken", "the node is cut off"}) {
    replica::AppliedGate gate;
    FakeProgram program;
    program.put(R"(
{kind: Node, metadata: {name: n1, labels: {shoal.dev/ingress: "true"}}}
---
kind: Ingress
metadata: {name: old, creationTimestamp: "2000-01-01T00:00:00Z"}
spec: {rules: [{host: own.test}]}
)");
    if (event == "the node is cut off")
      program.options.catch_up = {{}, gate, program.world.clock()};  // its requests are refused
    const auto take_host = [&] {
      if (event != "the host is taken") return;
      program.put(
          "{kind: Ingress, metadata: {namespace: kube-system, name: new}, "
          "spec: {rules: [{host: new.test}]}}");
    };
    decide_late(program, take_host,
                applying(R"({"apiVersion":"networking.k8s.io/v1","kind":"Ingress",
                    "metadata":{"name":"old"},"spec":{"rules":[{"host":"new.test"}]}})"));
    const json::Value ingress = program.get("Ingress", "old");
    EXPECT_EQ(json::text_at(json::list_at(json::at(ingress, "spec"), "rules")[0], "host"),
              event == "nothing" ? "new.test" : "own.test")
        << event;
  }
}

TEST(ExternalController, asks_webhooks_about_one_batch_of_events_at_a_time) {
  struct SlowServer final : webhook::WebhookDispatcher {
    void ask(webhook::ReviewRequest, std::function<void(webhook::Response)> done) override {
      waiting.push_back(std::move(done));
    }
    std::vector<std::function<void(webhook::Response)>> waiting;
  };
  const auto server = std::make_shared<SlowServer>();
  FakeProgram program;
  program.put(R"(
kind: ValidatingWebhookConfiguration
metadata: {name: slow}
webhooks:
- {name: slow.example.com, clientConfig: {url: "https://slow.example.com/"}, sideEffects: None,
   admissionReviewVersions: [v1],
   rules: [{operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: [events]}]}
)");
  program.behaviour = [](const Call&) {
    external::Decision decision;
    decision.outcome = external::Plan();
    decision.events.push_back({false, "Seen", "text"});
    return decision;
  };
  const auto setup = std::make_shared<ControllersSetup>(*program.world.tree().setup);
  setup->webhooks = {server, std::make_shared<webhook::HookTable>()};
  program.world.tree().setup = setup;
  program.connect();
  for (const char* name : {"a", "b", "c"}) {
    program.put_widget(name);
    program.world.run_for(2s);
  }
  ASSERT_EQ(server->waiting.size(), 1u);
  std::exchange(server->waiting, {}).front()(Status(Code::timeout, "no answer"));
  program.world.run_for(2s);
  EXPECT_EQ(server->waiting.size(), 2u);
  server->waiting.clear();
}

TEST(ExternalController, does_not_fight_with_itself_over_a_shared_object) {
  FakeProgram program;
  const auto shared_with = [](const std::string& data) {
    return applying(R"({"apiVersion":"v1","kind":"ConfigMap","metadata":)"
                    R"({"name":"shared","namespace":"default"},"data":{"kept":"1")" +
                    data + "}}");
  };
  std::string turn;
  program.behaviour = [&](const Call& call) {
    if (call.name != turn) return external::Decision();
    return shared_with(call.name == "adds" ? R"(,"v":"1")" : "");
  };
  program.connect();
  for (int generation = 1; generation <= 4; ++generation)
    for (const std::string name : {"removes", "adds"}) {
      program.put_widget(turn = name, generation);
      program.world.run_for(200ms);
      EXPECT_EQ(value_in(program, "shared"), name == "adds" ? "1" : "");
      EXPECT_TRUE(program.link->report().fights.empty());
    }
}

TEST(ExternalController, reports_a_fight_over_a_field_that_another_writer_removes) {
  FakeProgram program;
  program.put_widget("a");
  program.connect();
  for (int i = 0; i < 3; ++i) {
    program.world.run_for(200ms);
    EXPECT_TRUE(program.link->report().fights.empty());
    core::ConfigMap map = *program.world.model().view().get<core::ConfigMap>("default", "a");
    map.data.clear();
    map.metadata.managedFields.clear();
    program.world.model().put(objects::View::kind_of<core::ConfigMap>(), schema::Box::of(map));
  }
  program.world.run_for(200ms);
  EXPECT_EQ(program.link->report().fights.at(0).field, ".data.v");
}

TEST(ExternalController, cannot_write_events_through_failures_without_the_permission) {
  FakeProgram program;
  program.put(R"({kind: ClusterRole, metadata: {name: site},
                  rules: [{apiGroups: ["*"], resources: ["*"], verbs: [get, list]}]})");
  program.behaviour = [](const Call& call) -> Answer {
    auto decision = FakeProgram::wanting(call.name, "1");
    decision.outcome = external::Desired{{"{{{"}};
    return decision;
  };
  program.put_widget("a");
  program.connect();
  program.world.run_for(1min);
  EXPECT_EQ(program.failing(), "a: InvalidDecision");
  EXPECT_TRUE(program.world.model().view().list<core::Event>("default").empty());
}

TEST(ExternalController, bad_answers_hurt_only_their_objects) {
  FakeProgram program;
  program.behaviour = [](const Call& call) -> Answer {
    auto decision = FakeProgram::wanting(call.name, "1");
    if (call.name == "error") decision.outcome = std::string("no\nway");
    if (call.name == "nonsense") decision.outcome = external::Desired{{"{{{"}};
    if (call.name == "path") decision.actors = {{"../x", "type", "{}"}};
    return call.name == "silent" ? Answer() : decision;
  };
  for (const char* name : {"error", "good", "nonsense", "path", "silent"}) program.put_widget(name);
  program.connect();
  program.world.run_for(1s);
  EXPECT_EQ(value_in(program, "good"), "1");
  program.world.run_for(5min);
  EXPECT_EQ(program.failing(),
            "error: ProgramFailed, nonsense: InvalidDecision, path: InvalidDecision, "
            "silent: NoAnswer");
  EXPECT_EQ(program.link->report().failing.at(0).message, "no way");
  for (const auto& [name, calls] : program.calls) EXPECT_LT(calls, 25) << name;
  std::set<std::string> events;
  for (const auto& event : program.world.model().view().list<core::Event>("default"))
    events.insert(event->reason);
  EXPECT_EQ(events, (std::set<std::string>{"InvalidDecision", "NoAnswer", "ReconcileFailed"}));
  // A late answer is ignored.
  program.decide(Call(program.open.begin()->second), FakeProgram::wanting("silent", "late"));
  program.drop("Widget", "error");
  program.world.run_for(1s);
  EXPECT_EQ(value_in(program, "silent"), "");
  EXPECT_EQ(program.link->report().failing_count, 3u);
}

TEST(ExternalController, a_reconcile_may_stop_in_a_debugger_for_ten_minutes) {
  FakeProgram program;
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.put_widget("b");
  program.connect();
  program.world.run_for(1s);
  program.send(external::Debugging{});
  program.world.run_for(9min);
  EXPECT_EQ(program.failing(), "");
  program.decide(Call(program.open.begin()->second), FakeProgram::wanting("a", "late"));
  program.world.run_for(90s);
  EXPECT_EQ(value_in(program, "a"), "late");
  EXPECT_EQ(program.calls["b"], 2);
}

TEST(ExternalController, an_object_that_crashes_the_program_lets_the_others_go_first) {
  FakeProgram program;
  bool crashed = false;
  program.behaviour = [&](const Call& call) {
    crashed |= call.name == "a-poison";
    return crashed ? Answer() : FakeProgram::wanting(call.name, "1");
  };
  program.put_widget("a-poison");
  for (int i = 0; i < 20; ++i) program.put_widget("w" + std::to_string(i));
  for (int session = 0; session < 5; ++session) {
    crashed = false;
    program.connect();
    for (int i = 0; i < 1000 && !crashed; ++i) program.world.run_for(10ms);
    program.options.suspects = program.disconnect().failing;
  }
  for (int i = 0; i < 20; ++i) EXPECT_EQ(value_in(program, "w" + std::to_string(i)), "1");
  ASSERT_EQ(program.options.suspects.size(), 1u);
  EXPECT_EQ(program.options.suspects[0].name, "a-poison");
  EXPECT_GE(program.options.suspects[0].crashes, 4u);
  EXPECT_EQ(program.world.system().tree("n1/controllers/site").size(), 0u);
}

TEST(ExternalController, has_a_greater_fencing_token_after_a_restore) {
  const ClusterEpoch restored{1'798'346'948'000'000};
  EXPECT_EQ(fencing_token_of({1}, {7}), 7u);
  EXPECT_GT(fencing_token_of(restored, {1}), fencing_token_of({1}, {1'000'000}));
}

TEST(ExternalController, ignores_a_decision_of_an_earlier_epoch) {
  FakeProgram program;
  program.behaviour = [](const Call&) { return Answer(); };
  program.put_widget("a");
  program.connect();
  program.world.run_for(1s);
  const Call old = program.open.begin()->second;
  program.world.crash_controllers();
  program.world.run_for(1s);
  EXPECT_EQ(program.epochs, (std::vector<uint64_t>{1, 2}));
  program.decide(old, FakeProgram::wanting("a", "old"));
  program.world.run_for(1s);
  EXPECT_EQ(value_in(program, "a"), "");
  program.decide(Call(program.open.begin()->second), FakeProgram::wanting("a", "new"));
  program.world.run_for(1s);
  EXPECT_EQ(value_in(program, "a"), "new");
}

TEST(ExternalController, does_not_lead_where_it_may_not_host) {
  FakeProgram program;
  program.options.may_host = [](const store::Snapshot&) { return false; };
  program.connect();
  program.world.run();
  EXPECT_EQ(program.world.proposals(), 0u);
}

TEST(ExternalController, rests_while_its_controller_object_is_quarantined) {
  FakeProgram program;
  objects::StoredQuarantine stored{{"site-controller", "shoal.dev/controllers/site"}};
  stored.record.strikes.resize(objects::strikes_until_quarantine);
  stored.revision = program.world.model().commit(stored.replace_with(stored.record)).last;
  program.put_widget("a");
  program.connect();
  program.world.run();
  EXPECT_EQ(program.link->report().problem_reason, "Quarantined");
  EXPECT_EQ(program.calls["a"], 0);
  program.world.model().commit(stored.remove());
  program.world.run();
  EXPECT_EQ(value_in(program, "a"), "1");
}

TEST(ProgramSender, notes_that_the_mailbox_of_the_session_has_refused_a_message) {
  const Ref<SessionMail> session(std::make_shared<Mailbox>(1));
  const auto link = std::make_shared<ProgramLink>(session, ExternalOptions());
  ProgramSender sender(*link);
  sender.send(external::StopActor{7});
  EXPECT_EQ(session.mailbox()->depth(), 0u);  // the program does not lead
  sender.set_epoch(1, 1);
  EXPECT_FALSE(link->overflowed());
  sender.send(external::StopActor{7});
  EXPECT_TRUE(link->overflowed());
  session.mailbox()->close();  // its letter refers to the link
}

TEST(CpuShare, long_steps_get_a_quarter_of_a_thread_and_short_ones_all_of_it) {
  const auto busy_percent = [](Duration step) {
    CpuShare share;
    Duration busy{};
    for (MonoTime now(1s); now < MonoTime(101s); now += step, busy += step) {
      now += share.delay(now);
      share.charge(now, step);
    }
    return busy / 1s;
  };
  EXPECT_EQ(busy_percent(1ms), 100);
  EXPECT_EQ(busy_percent(50ms), 25);
}

TEST(Excerpt, is_short_valid_text) {
  std::string umlauts;
  for (int i = 0; i < 300; ++i) umlauts += "ä";
  EXPECT_EQ(excerpt(umlauts), umlauts.substr(0, 508) + "...");
  EXPECT_EQ(excerpt("a\x1b[0m\xff"), "a [0m\xef\xbf\xbd");
}

int shard_named_reconciles = 0;

TEST(Workloads, an_object_may_have_the_name_of_a_shard) {
  const ControllerRow row{
      .name = "any",
      .primaries = {&objects::View::kind_of<core::Namespace>()},
      .reconcile = [](const objects::View&, const ObjectName& name, const Inputs&) {
        shard_named_reconciles += name.name == "shard-0";
        return objects::Plan();
      }};
  World world({&row, 1});
  core::Namespace object;
  object.metadata.name = "shard-0";
  world.model().put(*row.primaries[0], schema::Box::of(std::move(object)));
  shard_named_reconciles = 0;
  world.run();
  EXPECT_EQ(shard_named_reconciles, 1);
}

}  // namespace
}  // namespace shoal::controllers::testing
