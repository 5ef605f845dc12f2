#pragma once
// For tests: the worker w1 and its replica in one thread. The worker reads the replica's state, and
// its gate follows each commit. The other member, n2, has the pod `theirs`.

#include <gtest/gtest.h>

#include "actors/api/audit/event.hpp"
#include "actors/api/rest/testing.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/base/writer/node_writer.hpp"
#include "node/base/writer/writes_actor.hpp"
#include "node/workers/writes/worker_writes_actor.hpp"
#include "schema/codec/capnp/message.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/coordination/coordination.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/rbac/rbac.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/operation.hpp"
#include "storage/replica/testing/fakes.hpp"
#include "storage/replica/write_journal.hpp"

namespace shoal::workers {

template <class T>
T from_yaml(const std::string& text) {
  T value;
  const Status status = schema::decode_json_tree(*yaml::parse(text), T::descriptor(), &value,
                                                 {schema::Strictness::strict});
  EXPECT_TRUE(status.ok()) << status.to_string();
  return value;
}

class WorkerWorld : public ::testing::Test, public objects::LocalReplica {
 public:
  objects::View view() const override { return outdated_ ? *outdated_ : log_.view(); }
  Result<store::Changes> changes_of(const store::ResourceFilter&, Revision, size_t) const override {
    return Status(Code::internal, "not used");
  }

 protected:
  WorkerWorld() {
    add_member(w1_);
    add_member(member("n2", 2, false));
    add<core::Namespace>("metadata: {name: kube-node-lease}");
    add<core::ServiceAccount>("metadata: {name: default, namespace: default}");
    add<rbac::ClusterRole>(
        "{metadata: {name: 'system:node'}, rules: [{verbs: ['*'], apiGroups: ['*'], "
        "resources: ['*']}]}");
    add<core::Node>("{metadata: {name: w1}, spec: {taints: [{key: a, effect: NoSchedule}]}}");
    add<core::Node>("metadata: {name: n2}");
    add_pod("own", "w1");
    add_pod("theirs", "n2");
    setup_->replica = this;
    setup_->admission.disabled_plugins = *api::choose_plugins({}, {"NodeRestriction"});
    setup_->propose = replica::Proposer(
        fake_actor<replica::ProposerMail>([this](replica::ProposerMail m) {
          auto& propose = std::get<replica::Propose>(m);
          const auto race = std::exchange(before_commit_, nullptr);
          if (race) race();
          propose.reply.answer(commit(std::move(propose.transaction)));
        }),
        [this](const log::Transaction&) { return proposer_refusal_; }, &journal_);
    setup_->catch_up = {fake_actor<replica::RaftMail>([this](replica::RaftMail m) {
                          outdated_.reset();
                          std::get<replica::ReadIndex>(m).reply.answer(LogIndex{});
                        }),
                        gate_, clock_};
    setup_->queue = std::make_shared<RequestQueue>(std::vector{replica_actor_}, clock_);
    const auto ask = [this](RemoteMessage request, Duration) {
      sent_bytes_ = request.bytes;
      if (!link_ || link_(request)) setup_->queue->add(w1_, std::move(request));
    };
    SystemOptions options;
    options.clock = &clock_;
    options.deterministic = true;
    options.on_crash = [](const CrashReport& report) { ADD_FAILURE() << report.reason; };
    system_ = System::create(std::move(options));
    system_->run({}, {worker<node::WritesActor>("writes", writes_, node::WritesSetup{ask, &gate_}),
                      worker<WorkerWritesActor>("worker-writes", replica_actor_,
                                                std::shared_ptr<const WorkerWritesSetup>(setup_))});
  }
  ~WorkerWorld() override { system_->stop(); }

  static cluster::Member member(const NodeName& name, int number, bool worker) {
    cluster::Member made{name, MemberId{uint64_t(number)}, std::string(cluster::pin_bytes, 'k')};
    made.host = "192.168.0." + std::to_string(number);
    made.pod_cidr = "10.244." + std::to_string(number) + ".0/24";
    made.worker = worker;
    made.simulated_nodes = 2;
    return made;
  }
  void put_record(const std::string& key, Bytes body) {
    log::Transaction transaction;
    transaction.writes.push_back({.key = key, .uid = "record"});
    transaction.writes.back().body = std::move(body);
    EXPECT_TRUE(commit(std::move(transaction)).committed());
  }
  void add_member(const cluster::Member& added) {
    put_record(cluster::member_key(added.name), cluster::encode(added));
  }
  store::Outcome commit(log::Transaction transaction) {
    const auto outcome = log_.commit(std::move(transaction));
    if (!feed_stalls_) gate_.advance(log_.store().applied(), log_.view().revision());
    return outcome;
  }

  // As an administrator.
  void administer(const objects::Operation& operation) {
    auto context = log_.context();
    context.caller = {"admin", "", {std::string(api::group_masters)}};
    auto planned = api::plan_operation(context, log_.view(), operation);
    ASSERT_TRUE(planned.ok()) << planned.status().to_string();
    EXPECT_TRUE(commit(std::move(planned->transaction)).committed());
  }
  template <class T>
  void add(const std::string& text) {
    administer(objects::create_of(from_yaml<T>(text)));
  }
  void add_pod(const std::string& name, const NodeName& node, const std::string& more = "") {
    add<core::Pod>("{metadata: {name: " + name + ", namespace: default}, spec: {nodeName: " + node +
                   ", containers: [{name: app, image: app}], " + more + "}}");
  }
  template <class T>
  T stored(const std::string& name, const std::string& namespace_ = "default") const {
    const auto found =
        log_.view().get<T>(objects::View::kind_of<T>().namespaced ? namespace_ : "", name);
    EXPECT_TRUE(found) << name;
    return found ? *found : T();
  }

  void pass(Duration time) { run_for(*system_, clock_, time); }
  template <class T>
  Result<T> wait_for(const std::function<void(Reply<T>)>& start) {
    const auto result = std::make_shared<std::optional<Result<T>>>();
    start(Reply<T>([result](Result<T> answer) { *result = std::move(answer); }));
    system_->run_ready();
    for (int seconds = 0; !*result && seconds < 60; ++seconds) pass(1s);
    return result->value_or(Status(Code::internal, "no answer"));
  }
  // As a modified worker, which checks nothing itself.
  Status ask(const node::NodeAction& action, const NodeName& node = "w1") {
    const auto answer = wait_for<node::NodeAnswer>([&](Reply<node::NodeAnswer> reply) {
      (void)writes_.send(node::NodeRequest{node, action, reply});
    });
    return answer.ok() ? answer->refusal : answer.status();
  }
  static node::ObjectWrite raw(const objects::Operation& operation);
  Code write(const objects::Operation& operation, const NodeName& node = "w1") {
    const Revision before = log_.view().revision();
    last_ = ask(raw(operation), node);
    EXPECT_TRUE(last_.ok() || log_.view().revision() == before) << "a refusal changes nothing";
    return last_.code();
  }
  // As an honest worker.
  Result<store::Outcome> write_honestly(const objects::Operation& operation,
                                        const journal::Cause& cause = {}) {
    const node::NodeWriter writer(writes_);
    SHOAL_ASSIGN(auto planned, writer.plan("w1", {}, log_.view(), operation, clock_.wall(), 1));
    if (!planned) return Status(Code::gone, "no write is needed");
    return wait_for<store::Outcome>([&](auto reply) { writer(std::move(*planned), reply, cause); });
  }

  ManualClock clock_;
  api::testing::Log log_;
  replica::AppliedGate gate_;
  replica::WriteJournal journal_{clock_};
  cluster::Member w1_ = member("w1", 1, true);
  std::optional<objects::View> outdated_;     // the replica's view until it catches up
  std::function<bool(RemoteMessage&)> link_;  // returns false to lose the request
  std::function<void()> before_commit_;
  bool feed_stalls_ = false;
  Status proposer_refusal_, last_;
  Bytes sent_bytes_;
  std::shared_ptr<WorkerWritesSetup> setup_ = std::make_shared<WorkerWritesSetup>();
  node::WritesRef writes_ = make_ref<node::WritesActor>(node::requests_queued_max);
  Ref<WorkerWritesMail> replica_actor_ = make_ref<WorkerWritesActor>();
  std::unique_ptr<System> system_;
};

inline node::ObjectWrite WorkerWorld::raw(const objects::Operation& operation) {
  node::ObjectWrite write;
  write.verb = static_cast<node::WriteVerb>(operation.verb);
  write.resource = operation.kind->plural;
  write.namespace_ = operation.namespace_;
  write.name = operation.name;
  write.uid = operation.uid;
  write.expected = operation.expected;
  if (operation.object)
    write.object = schema::encode_message(operation.object.type(), operation.object.get());
  return write;
}

}  // namespace shoal::workers
