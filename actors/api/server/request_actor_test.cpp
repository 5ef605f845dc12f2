#include "actors/api/server/request_actor.hpp"

#include <gtest/gtest.h>

#include <deque>

#include "actors/api/rest/testing.hpp"
#include "actors/api/server/testing.hpp"
#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/json/parse.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::api {
namespace {

using testing::call;
using testing::RecordingExchange;

constexpr const char* maps = "/api/v1/namespaces/default/configmaps";
constexpr const char* one = "/api/v1/namespaces/default/configmaps/v";

// The log of the rest of the cluster, and this node's replica of it.
struct Group {
  testing::Log log;
  store::Store replica;
  replica::AppliedGate applied;
  replica::Leadership leadership;
  size_t questions = 0;               // requests for a read index
  std::optional<LogIndex> committed;  // reported by the leader; if not set, the end of the log

  void elect(MemberId leader) { leadership.set(leader, Term{1}); }
  void catch_up() {
    log.bring_up(replica);
    applied.advance(replica.applied(), replica.snapshot().revision());
  }
};

class GroupRaft final : public Actor<GroupRaft, replica::RaftMail> {
 public:
  GroupRaft(Context& context, Group* group) : Actor(context), group_(group) {}
  void on(const replica::ReadIndex& m) {
    ++group_->questions;
    if (group_->leadership.leader())
      m.reply.answer(group_->committed.value_or(group_->log.store().applied()));
    else
      m.reply.answer(Status(Code::unavailable, "no leader is known"));
  }
  template <class Other>
  void on(const Other&) {}

 private:
  Group* group_;
};

class GroupProposer final : public Actor<GroupProposer, replica::ProposerMail> {
 public:
  GroupProposer(Context& context, Group* group) : Actor(context), group_(group) {}
  void on(const replica::Propose& m) {
    if (!group_->leadership.leader()) {
      const Status late{Code::timeout, "no outcome"};
      context().later(m.timeout, [reply = m.reply, late] { reply.answer(late); }, "late");
      return;
    }
    const auto outcome = group_->log.commit(m.transaction);
    group_->catch_up();
    m.reply.answer(outcome);
  }
  template <class Other>
  void on(const Other&) {}

 private:
  Group* group_;
};

// Keeps the reviews for webhooks until a test answers them.
class Hooks final : public webhook::WebhookDispatcher {
 public:
  void ask(webhook::ReviewRequest review_request,
           std::function<void(webhook::Response)> done) override {
    asked.emplace_back(std::move(review_request), std::move(done));
  }
  void answer(std::string_view response) {
    const auto [review_request, done] = std::move(asked.front());
    asked.pop_front();
    done(R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":")" +
         review_request.id + "\"," + std::string(response) + "}}");
  }
  std::deque<std::pair<webhook::ReviewRequest, std::function<void(webhook::Response)>>> asked;
};

// Explains a missing leader, and has the log of a pod once the replica has caught up.
struct RestOfNode final : LiveResources, Streams {
  using ExchangePtr = std::shared_ptr<http::Exchange>;
  explicit RestOfNode(Group& g) : group(g) {}
  bool serves(std::string_view) const override { return false; }
  void answer(const Call&, std::function<void(Answer)>) override { ADD_FAILURE(); }
  void why_no_leader(Reply<std::string> reply) override {
    reply.answer(std::string("n2 is missing"));
  }
  Status stream_log(const Call&, ExchangePtr exchange) const override {
    if (group.replica.applied() < group.log.store().applied()) return {Code::not_found, "p"};
    exchange->respond(http::Response{200, {}, Bytes::copy("a line")});
    return {};
  }
  void connect(const Call&, const Connection&, ExchangePtr) const override { ADD_FAILURE(); }
  void answer_kubelet(const KubeletRequest&, ExchangePtr) const override { ADD_FAILURE(); }
  Group& group;
};

class RequestActorTest : public ::testing::Test {
 protected:
  explicit RequestActorTest(bool new_cluster = false) {
    if (!new_cluster) group_.catch_up();
    group_.elect(MemberId{2});
    auto raft = make_ref<GroupRaft>();
    auto proposer = make_ref<GroupProposer>();
    auto setup = std::make_shared<ApiSetup>();
    setup->store = &group_.replica;
    setup->cache = std::make_shared<objects::Cache>();
    setup->leadership = &group_.leadership;
    setup->raft = raft;
    setup->proposer = proposer;
    setup->applied = &group_.applied;
    setup->clock = &clock_;
    setup->webhooks = {hooks_, std::make_shared<webhook::HookTable>()};
    setup->live = node_;
    setup->streams = node_.get();
    const std::shared_ptr<const ApiSetup> served = setup;
    SystemOptions options;
    options.clock = &clock_;
    options.deterministic = true;
    options.on_crash = [](const CrashReport& report) { ADD_FAILURE() << report.path << " died"; };
    system_ = System::create(options);
    system_->run({}, {worker<GroupRaft>("raft", raft, &group_),
                      worker<GroupProposer>("proposer", proposer, &group_),
                      worker<RequestActor>("requests", requests_, served, watches_,
                                           RequestSize::short_requests),
                      worker<RequestActor>("long-requests", long_requests_, served, watches_,
                                           RequestSize::long_requests),
                      worker<WatchActor>("watches", watches_, served)});
  }
  ~RequestActorTest() override { system_->stop(); }

  std::shared_ptr<RecordingExchange> ask(const Call& request) {
    auto answered = std::make_shared<RecordingExchange>();
    if (request.method == "GET")
      (void)requests_.send(DoRead{request, answered});
    else
      (void)requests_.send(DoWrite{std::make_shared<WriteStep>(request), answered});
    system_->run_ready();
    return answered;
  }
  std::shared_ptr<RecordingExchange> send_long_write(Call request, const std::string& user) {
    auto answered = std::make_shared<RecordingExchange>();
    request.caller.user = user;
    (void)long_requests_.send(DoWrite{std::make_shared<WriteStep>(request), answered});
    return answered;
  }
  void pass(shoal::Duration time) { run_for(*system_, clock_, time); }

  Group group_;
  std::shared_ptr<RestOfNode> node_ = std::make_shared<RestOfNode>(group_);
  std::shared_ptr<Hooks> hooks_ = std::make_shared<Hooks>();
  ManualClock clock_;
  RequestRef requests_ = make_ref<RequestActor>();
  RequestRef long_requests_ = make_ref<RequestActor>();
  WatchRef watches_ = make_ref<WatchActor>();
  std::unique_ptr<System> system_;
};

TEST_F(RequestActorTest, a_write_that_commits_asks_for_no_read_index) {
  EXPECT_EQ(ask(call("POST", maps, R"({"metadata":{"name":"v"}})"))->status, 201);
  EXPECT_EQ(ask(call("PATCH", one, R"({"data":{"a":"1"}})"))->status, 200);
  EXPECT_EQ(group_.questions, 0u);
}

TEST_F(RequestActorTest, a_stale_replica_does_not_answer_a_delete_with_not_found) {
  group_.log.write(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  const auto removed = ask(call("DELETE", one));
  EXPECT_EQ(removed->status, 0);  // waits for the replica
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(removed->status, 200);
  EXPECT_EQ(group_.questions, 1u);
  EXPECT_FALSE(group_.log.view().get(*find_kind("", "v1", "configmaps"), "default", "v"));
}

TEST_F(RequestActorTest, a_long_write_ends_between_its_phases_if_its_client_has_left) {
  ask(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  const auto stays = send_long_write(call("PATCH", one, R"({"data":{"stays":"1"}})"), "a");
  const auto leaves = send_long_write(call("PATCH", one, R"({"data":{"leaves":"1"}})"), "b");
  send_long_write(call("POST", maps, "malformed"), "c")->on_response = [&] { leaves->left = true; };
  system_->run_ready();
  EXPECT_EQ(stays->status, 200);
  EXPECT_EQ(leaves->status, 499);
  EXPECT_EQ(ask(call("GET", one))->body.find("leaves"), std::string::npos);
}

TEST_F(RequestActorTest, a_prepared_patch_is_applied_again_if_the_object_has_changed) {
  ask(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  const auto step = std::make_shared<WriteStep>(call("PATCH", one, R"({"data":{"a":"1"}})"));
  while (step->prepare(group_.log.view())) {
  }
  ask(call("PATCH", one, R"({"data":{"b":"2"}})"));
  const auto answered = std::make_shared<RecordingExchange>();
  (void)requests_.send(DoWrite{step, answered});
  system_->run_ready();
  EXPECT_PRED_FORMAT2(::testing::IsSubstring, R"("data":{"a":"1","b":"2"})", answered->body);
}

class LongListTest : public RequestActorTest {
 protected:
  LongListTest() {
    for (int i = 0; i < 40; ++i)
      group_.log.write(call("POST", maps,
                            R"({"metadata":{"generateName":"m"},"data":{"k":")" +
                                std::string(100'000, 'x') + "\"}}"));
    group_.catch_up();
  }
  std::shared_ptr<RecordingExchange> begin_list(size_t room = SIZE_MAX,
                                                const std::string& user = "") {
    auto list = std::make_shared<RecordingExchange>();
    list->room = room;
    Call request = call("GET", maps, "", {{"resourceVersion", "0"}});
    if (!user.empty()) request.caller.user = user;
    (void)requests_.send(DoRead{request, list});
    return list;
  }
};

TEST_F(LongListTest, is_written_only_as_fast_as_its_client_reads) {
  const auto list = begin_list(0);
  system_->run_ready();
  EXPECT_EQ(list->status, 200);
  EXPECT_LT(list->body.size(), whole_list_bytes_max + 300'000);
  list->room = SIZE_MAX;
  list->tell_drained();
  system_->run_ready();
  EXPECT_TRUE(list->finished);
  EXPECT_EQ(json::parse(list->body)->find("items")->elements().size(), 40u);
}

TEST_F(LongListTest, ends_when_its_client_has_left) {
  const auto list = begin_list(0);
  system_->run_ready();
  const size_t sent = list->body.size();
  list->room = SIZE_MAX;
  list->left = true;
  list->tell_drained();
  list->tell_closed();
  system_->run_ready();
  EXPECT_LE(list->body.size(), sent);
  EXPECT_EQ(list.use_count(), 1);
}

TEST_F(LongListTest, is_aborted_if_its_client_reads_too_slowly) {
  const auto list = begin_list(0);
  system_->run_ready();
  EXPECT_FALSE(list->finished);
  pass(std::chrono::minutes(6));
  EXPECT_TRUE(list->finished);
}

TEST_F(LongListTest, of_one_user_are_limited_while_nobody_reads_them) {
  std::vector<std::shared_ptr<RecordingExchange>> lists;
  for (size_t i = 0; i <= streamed_lists_of_user_max; ++i) lists.push_back(begin_list(0));
  system_->run_ready();
  EXPECT_EQ(lists.front()->status, 200);
  EXPECT_EQ(lists.back()->status, 429);
}

TEST_F(LongListTest, of_a_few_users_cannot_keep_all_places) {
  for (size_t i = 0; i < streamed_lists_max; ++i) {
    begin_list(0, "tenant-" + std::to_string(i / streamed_lists_of_user_max));
    system_->run_ready();
  }
  const auto other = begin_list(SIZE_MAX, "other");
  system_->run_ready();
  EXPECT_EQ(other->status, 200);
  EXPECT_TRUE(other->finished);
}

TEST_F(LongListTest, does_not_delay_the_request_of_another_user) {
  const auto list = begin_list(), other = std::make_shared<RecordingExchange>();
  Call get = call("GET", one, "", {{"resourceVersion", "0"}});
  get.caller.user = "other";
  other->on_response = [&] { EXPECT_EQ(list->status, 0); };
  (void)requests_.send(DoRead{get, other});
  system_->run_ready();
  EXPECT_EQ(other->status, 404);
  EXPECT_TRUE(list->finished);
}

// The responder has authorized the request with an older state.
TEST_F(RequestActorTest, a_read_is_refused_if_the_caller_has_lost_the_permission) {
  group_.log.write(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  Call request = call("GET", one);
  request.caller = {"bob", "", {}};
  const auto read = ask(request);
  EXPECT_EQ(read->status, 0);
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(read->status, 403);
}

// Kubernetes: without a version, and with initial events, a watch begins with the newest state.
TEST_F(RequestActorTest, a_watch_without_a_version_does_not_begin_with_an_old_state) {
  group_.log.write(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  const auto watch = ask(call("GET", maps, "", {{"watch", "true"}}));
  EXPECT_EQ(watch->status, 0);
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(watch->status, 200);
  EXPECT_NE(watch->body.find(R"("type":"ADDED")"), std::string::npos) << watch->body;
  EXPECT_EQ(group_.questions, 1u);
}

TEST_F(RequestActorTest, a_watch_that_resumes_waits_for_nothing) {
  group_.elect({});
  const auto watch = ask(call("GET", maps, "", {{"watch", "true"}, {"resourceVersion", "100000"}}));
  EXPECT_EQ(watch->status, 200);
  EXPECT_EQ(watch->body, "");
  EXPECT_EQ(group_.questions, 0u);
}

TEST_F(RequestActorTest, many_watches_get_the_first_change_at_once_and_the_next_after_a_pause) {
  std::shared_ptr<RecordingExchange> watch;
  for (int i = 0; i < 100; ++i) watch = ask(call("GET", maps, "", {{"watch", "true"}}));
  const auto events = [&] { return std::ranges::count(watch->body, '\n'); };
  const auto create = [&] {
    ask(call("POST", maps, R"({"metadata":{"generateName":"v"}})"));
    (void)watches_.send(Changed{group_.replica.window().last()});
    system_->run_ready();
  };
  for (int i = 0; i < 3; ++i) create();
  EXPECT_EQ(events(), 1);
  pass(std::chrono::milliseconds(50));
  EXPECT_EQ(events(), 3);
  create();
  EXPECT_EQ(events(), 4);
}

TEST_F(RequestActorTest, the_service_accounts_of_a_namespace_get_half_of_the_watches) {
  Call watch = call("GET", maps, "", {{"watch", "true"}, {"resourceVersion", "100000"}});
  const auto open_as = [&](const std::string& user) {
    watch.caller.user = user;
    const auto answered = std::make_shared<RecordingExchange>();
    (void)watches_.send(OpenWatch{watch, answered});
    system_->run_ready();
    return answered;
  };
  const auto first = open_as("system:serviceaccount:a:first");
  for (size_t i = 0; i < watches_max / 2; ++i)
    ASSERT_EQ(open_as("system:serviceaccount:a:s" + std::to_string(i))->status, 200);
  EXPECT_EQ(open_as("system:serviceaccount:a:last")->status, 429);
  first->tell_closed();
  system_->run_ready();
  EXPECT_EQ(open_as("system:serviceaccount:a:last")->status, 200);
  EXPECT_EQ(open_as("system:serviceaccount:b:other")->status, 200);
}

TEST_F(RequestActorTest, a_write_waits_for_its_webhook_and_nothing_else_does) {
  group_.log.write(
      call("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
           R"({"metadata":{"name":"w"},"webhooks":[{"name":"w.example.com","sideEffects":"None",
               "clientConfig":{"url":"https://w"},"admissionReviewVersions":["v1"],
               "rules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],
                         "resources":["configmaps"]}]}]})"));
  group_.catch_up();
  const auto first = ask(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  const auto second = ask(call("POST", maps, R"({"metadata":{"name":"w"}})"));
  EXPECT_EQ(ask(call("POST", "/api/v1/namespaces", R"({"metadata":{"name":"n"}})"))->status, 201);
  EXPECT_EQ(first->status, 0);
  ASSERT_EQ(hooks_->asked.size(), 2u);
  hooks_->answer(R"("allowed":true)");
  hooks_->answer(R"("allowed":false,"status":{"code":418,"reason":"Teapot"})");
  system_->run_ready();
  EXPECT_EQ(first->status, 201) << first->body;
  EXPECT_EQ(second->status, 418) << second->body;
  // The refusal needed a newer view, but the review was the same.
  EXPECT_EQ(group_.questions, 1u);
  EXPECT_TRUE(hooks_->asked.empty());
}

class NewClusterTest : public RequestActorTest {
 protected:
  NewClusterTest() : RequestActorTest(true) { group_.committed = LogIndex{}; }
};

// A watch from version 0 may begin with any state, and not only after the list.
TEST_F(NewClusterTest, a_watch_can_resume_from_the_version_of_a_list) {
  const auto list = ask(call("GET", maps));
  EXPECT_EQ(list->status, 0) << list->body;
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(list->status, 200);
  EXPECT_EQ(list->body.find(R"("resourceVersion":"0")"), std::string::npos) << list->body;
}

// `kubectl logs` at one node of a pod that was just created at another.
TEST_F(RequestActorTest, logs_of_an_unknown_pod_wait_for_a_current_view) {
  auto logs = call("GET", "/api/v1/namespaces/default/pods/p/log");
  for (const auto& subresource : logs.kind->subresources)
    if (subresource.name == "log") logs.subresource = &subresource;
  ASSERT_TRUE(logs.subresource);
  group_.log.write(call("POST", maps, R"({"metadata":{"name":"v"}})"));  // stands for the pod
  const auto answered = ask(logs);
  EXPECT_EQ(answered->status, 0);
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(answered->body, "a line");
}

// A custom resource is created at one node just after its definition was created at another.
TEST_F(RequestActorTest, an_unknown_kind_is_checked_again_on_a_current_view) {
  const auto widgets =
      call("POST", "/apis/example.com/v1/namespaces/default/widgets",
           R"({"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"}})");
  ASSERT_FALSE(widgets.kind);
  group_.log.write(call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                        R"({"metadata":{"name":"widgets.example.com"},"spec":{"group":"example.com",
               "scope":"Namespaced","names":{"plural":"widgets","kind":"Widget"},
               "versions":[{"name":"v1","served":true,"storage":true,
                            "schema":{"openAPIV3Schema":{"type":"object"}}}]}})"));
  auto status =
      call("PATCH", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com",
           R"({"status":{"acceptedNames":{"plural":"widgets","kind":"Widget"},
                         "conditions":[{"type":"Established","status":"True"}]}})");
  for (const auto& subresource : status.kind->subresources)
    if (subresource.name == "status") status.subresource = &subresource;
  group_.log.write(status);

  const auto created = std::make_shared<RecordingExchange>();
  (void)requests_.send(DoUnresolved{widgets, "", "", created});
  system_->run_ready();
  EXPECT_EQ(created->status, 0);  // waits for the replica
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(created->status, 201) << created->body;

  const auto other = std::make_shared<RecordingExchange>();
  (void)requests_.send(
      DoUnresolved{call("GET", "/apis/example.com/v1/namespaces/default/gadgets"), "", "", other});
  system_->run_ready();
  EXPECT_EQ(other->status, 404);
}

// A user gets a permission at one node, and uses it at another.
TEST_F(RequestActorTest, a_missing_permission_is_checked_again_on_a_current_view) {
  constexpr const char* roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/";
  group_.log.write(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  group_.log.write(call("POST", std::string(roles) + "roles", R"({"metadata":{"name":"read"},
      "rules":[{"apiGroups":[""],"resources":["configmaps"],"verbs":["get"]}]})"));
  group_.log.write(call("POST", std::string(roles) + "rolebindings", R"({"metadata":{"name":"ann"},
      "roleRef":{"kind":"Role","name":"read"},"subjects":[{"kind":"User","name":"ann"}]})"));
  const auto ask_as = [this](const char* user) {
    auto request = call("GET", one);
    request.caller = {user, "", {}};
    auto answered = std::make_shared<RecordingExchange>();
    (void)requests_.send(DoUnresolved{request, "", "", answered});
    system_->run_ready();
    return answered;
  };
  const auto ann = ask_as("ann"), bob = ask_as("bob");
  EXPECT_EQ(ann->status, 0);  // waits for the replica
  group_.catch_up();
  system_->run_ready();
  EXPECT_EQ(ann->status, 200) << ann->body;
  EXPECT_EQ(bob->status, 403) << bob->body;
}

TEST_F(RequestActorTest, reads_and_refusals_wait_for_the_end_of_an_election) {
  group_.elect({});
  const auto read = ask(call("GET", maps));
  const auto removed = ask(call("DELETE", one));
  pass(5s);
  EXPECT_EQ(read->status, 0);
  EXPECT_EQ(removed->status, 0);
  group_.elect(MemberId{3});
  pass(20ms);
  EXPECT_EQ(read->status, 200);
  EXPECT_EQ(removed->status, 404);
}

TEST_F(RequestActorTest, a_write_that_waited_for_a_slot_until_its_deadline_is_not_proposed) {
  group_.elect({});
  Call create = call("POST", maps, R"({"metadata":{"generateName":"m"}})");
  ask(create);
  create.caller.user = "other";
  for (size_t i = 0; i < fairness::contended_writes_max; ++i) ask(create);
  const auto queued = ask(create);
  pass(request_timeout - 1s);
  group_.elect(MemberId{3});
  pass(2s);
  EXPECT_EQ(queued->status, 429) << queued->body;
}

TEST_F(RequestActorTest, without_a_leader_requests_fail_after_a_bounded_time_and_say_why) {
  group_.elect({});
  const auto read = ask(call("GET", maps));
  const auto removed = ask(call("DELETE", one));
  const auto created = ask(call("POST", maps, R"({"metadata":{"name":"v"}})"));
  pass(request_timeout - 1s);
  for (const auto& each : {read, removed, created}) EXPECT_EQ(each->status, 0);
  pass(2s);
  EXPECT_EQ(read->status, 503);
  EXPECT_EQ(removed->status, 503);
  EXPECT_EQ(created->status, 504);
  for (const auto& each : {read, removed, created})
    EXPECT_NE(each->body.find("n2 is missing"), std::string::npos) << each->body;
}

}  // namespace
}  // namespace shoal::api
