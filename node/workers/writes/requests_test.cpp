// The requests of an honest worker, and the turns between workers.

#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/cluster/rules/join_token.hpp"
#include "node/base/writer/token_source.hpp"
#include "node/workers/writes/test_world.hpp"
#include "schema/kinds/admission/admission.hpp"

namespace shoal::workers {
namespace {

class WorkerRequest : public WorkerWorld {
 protected:
  objects::Operation running() const {
    auto pod = stored<core::Pod>("own");
    pod.status.phase = "Running";
    return objects::update_status_of(std::move(pod));
  }
};

TEST_F(WorkerRequest, is_audited_and_recorded_and_has_no_spec) {
  const auto policy = *api::AuditPolicy::read(
      "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: RequestResponse, omitStages: "
      "[RequestReceived]}]}");
  std::vector<std::string> audited;
  setup_->audit = {&policy,
                   [&](const api::AuditEvent& event) {
                     audited.push_back(event.request->caller.user + " " + event.request->uri + " " +
                                       std::to_string(event.status));
                   },
                   [this] { return clock_.wall(); }};
  EXPECT_TRUE(
      node::has_changed(write_honestly(running(), {{journal::Trigger::observation}, "up\x1b"})));
  EXPECT_EQ(sent_bytes_.view().find("kube-api-access"), std::string::npos);
  EXPECT_EQ(write(objects::remove_of(stored<core::Pod>("theirs")), "n2"), Code::forbidden);
  EXPECT_EQ(audited, (std::vector<std::string>{
                         "system:node:w1 /api/v1/namespaces/default/pods/own/status 200",
                         "system:node:w1 /api/v1/namespaces/default/pods/theirs 403"}));
  const auto record = journal_.read("default").records.at(0);
  EXPECT_EQ(record.actor + " " + record.reason, "w1/writes up?");
  EXPECT_EQ(record.trigger, journal::Trigger::observation);
  const auto again = write_honestly(running());
  EXPECT_TRUE(again.ok() && again->committed() && !node::has_changed(again));
}

TEST_F(WorkerRequest, is_repeated_but_takes_effect_once) {
  int attempts = 0;
  link_ = [&](RemoteMessage& request) {
    if (++attempts == 3) request.reply = Reply<Bytes>([](const auto&) {});  // loses the answer
    return attempts > 2;
  };
  const Revision before = view().revision();
  const auto outcome = write_honestly(running());
  ASSERT_TRUE(outcome.ok()) << outcome.status().to_string();
  EXPECT_EQ(outcome->refusal, store::Refusal::revision);
  EXPECT_EQ(attempts, 4);
  EXPECT_EQ(view().revision(), before.next());
  link_ = [](RemoteMessage&) { return false; };
  EXPECT_EQ(write_honestly(running()).status().code(), Code::unavailable);
}

TEST_F(WorkerRequest, succeeds_only_when_the_worker_sees_it) {
  feed_stalls_ = true;
  EXPECT_EQ(write_honestly(running()).status().code(), Code::timeout);
  EXPECT_EQ(stored<core::Pod>("own").status.phase, "Running");
}

TEST_F(WorkerRequest, is_judged_again_on_a_current_view) {
  outdated_ = log_.view();
  administer(objects::remove_of(stored<core::Pod>("own")));
  before_commit_ = [this] { administer(running()); };
  EXPECT_TRUE(node::has_changed(write_honestly(objects::remove_of(stored<core::Pod>("own")))));
  EXPECT_FALSE(view().get<core::Pod>("default", "own"));
}

TEST_F(WorkerRequest, is_refused_with_an_old_epoch_or_a_full_disk) {
  proposer_refusal_ = {Code::too_many_requests, "full"};
  EXPECT_EQ(write_honestly(running()).status().message(), "full");
  proposer_refusal_ = {};
  before_commit_ = [this] {
    log::Transaction raise;
    raise.records.push_back(log::record::NodeEpochRaise{"w1", {1}});
    (void)commit(std::move(raise));
  };
  EXPECT_EQ(write_honestly(running())->refusal, store::Refusal::node_epoch);
  EXPECT_EQ(stored<core::Pod>("own").status.phase, "Pending");
}

TEST_F(WorkerRequest, passes_webhooks) {
  struct Down final : webhook::WebhookDispatcher {
    void ask(webhook::ReviewRequest, std::function<void(webhook::Response)> done) override {
      done(Status(Code::unavailable, "the webhook is down"));
    }
  };
  setup_->webhooks = {std::make_shared<Down>(), std::make_shared<webhook::HookTable>()};
  add<admissionregistration::ValidatingWebhookConfiguration>(
      "{metadata: {name: w}, webhooks: [{name: w.example.com, clientConfig: {url: 'https://w/'}, "
      "sideEffects: None, admissionReviewVersions: [v1], rules: [{operations: [UPDATE], apiGroups: "
      "[''], apiVersions: [v1], resources: [pods/status]}]}]}");
  const Status status = write_honestly(running()).status();
  EXPECT_NE(status.message().find("the webhook is down"), std::string::npos) << status.to_string();
}

TEST_F(WorkerRequest, fetches_tokens_without_waiting_and_follows_the_keys) {
  int signatures = 0, arrivals = 0;
  auto tokens = std::make_shared<api::Tokens>(api::Tokens{{"issuer"}, {"api"}});
  tokens->sign = [&](const std::string&) { return "t" + std::to_string(++signatures); };
  setup_->tokens = tokens;
  node::TokenFetcher fetcher({.upstream = writes_}, [&] { ++arrivals; });
  const auto get = [&] {
    const auto issued =
        fetcher.get(view(), stored<core::Pod>("own"), "", 3607, clock_.wall(), clock_.mono(), 1);
    system_->run_ready();
    return issued.ok() ? issued->token : issued.status().code() == Code::timeout ? "wait" : "error";
  };
  EXPECT_EQ(get(), "wait");
  EXPECT_EQ(arrivals, 1);
  EXPECT_EQ(get(), "t1");
  put_record(std::string(cluster::keys_record_key), Bytes::copy("rotated"));
  EXPECT_EQ(get(), "wait");
  EXPECT_EQ(get(), "t2");

  link_ = [](RemoteMessage&) { return false; };
  pass(1min);
  EXPECT_EQ(get(), "wait");
  pass(node::request_deadline + 1s);
  EXPECT_EQ(get(), "error");
  link_ = nullptr;
  pass(5s);
  EXPECT_EQ(get(), "wait");
  EXPECT_EQ(get(), "t3");
}

TEST_F(WorkerRequest, takes_turns_with_other_workers_within_bounds) {
  const auto queue = std::make_shared<RequestQueue>(
      std::vector{make_ref<WorkerWritesActor>()}, clock_,
      WorkerBounds{.waiting_max = 4, .active_min = 1, .active_max = 2, .all_active_max = 3});
  const auto add = [&](const NodeName& from, size_t bytes = 1) {
    const auto code = std::make_shared<Code>(Code::ok);
    queue->add(member(from, 1, true),
               {Bytes::copy(std::string(bytes, 'x')),
                Reply<Bytes>([code](const auto& answer) { *code = answer.status().code(); })});
    return *code;
  };
  std::deque<RequestQueue::Turn> active;
  const auto take_all = [&] {
    std::string order;
    while (auto turn = queue->take()) order += active.emplace_back(std::move(*turn)).worker->name;
    return order;
  };
  EXPECT_EQ(add("a", 1 << 20), Code::too_large);
  for (const char* from : {"a", "a", "a", "a", "b", "b"}) EXPECT_EQ(add(from), Code::ok);
  EXPECT_EQ(add("a"), Code::too_many_requests);
  EXPECT_EQ(take_all(), "aba");
  EXPECT_EQ(add("c"), Code::ok);
  EXPECT_EQ(take_all(), "c") << "busy workers cannot keep out another one";
  active.clear();
  EXPECT_EQ(take_all(), "baa");
}

TEST_F(WorkerRequest, pays_for_the_stored_object) {
  setup_->queue = std::make_shared<RequestQueue>(std::vector{replica_actor_}, clock_,
                                                 WorkerBounds{.log_bytes = {250 << 10, 1 << 10}});
  add<core::Namespace>("metadata: {name: greedy}");
  add<core::ServiceAccount>("metadata: {name: default, namespace: greedy}");
  add<core::Pod>(
      "{metadata: {name: huge, namespace: greedy}, spec: {nodeName: w1, containers: "
      "[{name: app, image: app, args: [" +
      std::string(100 << 10, 'x') + "]}]}}");
  const auto flip = [&] {
    auto pod = stored<core::Pod>("huge", "greedy");
    pod.status.message += "x";
    return write_honestly(objects::update_status_of(std::move(pod))).status().code();
  };
  EXPECT_EQ(flip(), Code::ok);
  EXPECT_EQ(flip(), Code::ok);
  EXPECT_EQ(flip(), Code::too_many_requests);
  const MonoTime before = clock_.mono();
  EXPECT_TRUE(node::has_changed(write_honestly(objects::create_of(
      from_yaml<coordination::Lease>("metadata: {name: w1, namespace: kube-node-lease}")))));
  EXPECT_EQ(clock_.mono(), before) << "the node's own objects do not wait";
  pass(20s);
  EXPECT_EQ(flip(), Code::ok) << "the worker repeats the request until the rate allows it";
}

TEST_F(WorkerRequest, pays_for_its_size_also_if_it_is_refused) {
  setup_->queue = std::make_shared<RequestQueue>(std::vector{replica_actor_}, clock_,
                                                 WorkerBounds{.request_bytes = {2 << 10, 1}});
  for (const Code code : {Code::forbidden, Code::forbidden, Code::too_many_requests})
    EXPECT_EQ(ask(node::PodTokenOrder{"greedy", "pod", "uid", "", 1}).code(), code);
}

TEST_F(WorkerRequest, about_the_node_does_not_wait_behind_others) {
  std::deque<RemoteMessage> held;
  link_ = [&](RemoteMessage& request) {
    if (request.bytes.view().find("greedy") == std::string::npos) return true;
    held.push_back(std::move(request));
    return false;
  };
  for (size_t i = 0; i < node::requests_queued_max + node::requests_in_flight_max; ++i) {
    (void)writes_.send(
        node::NodeRequest{"w1", node::PodTokenOrder{"greedy", "pod", "uid", "", 1}, {}});
    system_->run_ready();
  }
  EXPECT_EQ(held.size(), node::requests_in_flight_max);
  const MonoTime before = clock_.mono();
  EXPECT_TRUE(node::has_changed(write_honestly(objects::create_of(
      from_yaml<coordination::Lease>("metadata: {name: w1, namespace: kube-node-lease}")))));
  EXPECT_EQ(clock_.mono(), before);
  link_ = [](RemoteMessage&) { return false; };
}

// The files of a pod are written only when none of its tokens is awaited.
TEST_F(WorkerRequest, has_the_refusals_of_all_tokens_of_a_pod_at_the_same_time) {
  node::TokenFetcher fetcher({.upstream = writes_}, [] {});
  const auto count = [&](Code code) {
    int found = 0;
    for (int audience = 0; audience < 20; ++audience) {
      const auto token = fetcher.get(view(), stored<core::Pod>("own"), std::to_string(audience),
                                     3607, clock_.wall(), clock_.mono(), 1);
      found += token.status().code() == code;
    }
    system_->run_ready();
    return found;
  };
  EXPECT_EQ(count(Code::timeout), 20);
  pass(1100ms);  // the refusals arrive
  EXPECT_EQ(count(Code::forbidden), 20);
}

}  // namespace
}  // namespace shoal::workers
