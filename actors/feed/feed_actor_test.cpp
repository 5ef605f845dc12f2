#include "actors/feed/feed_actor.hpp"

#include "actors/cluster/feed/receiver.hpp"
#include "actors/feed/rules/test_replica.hpp"
#include "actors/runtime/supervision/system.hpp"

namespace shoal::feed::testing {
namespace {

class Opening : public ::testing::Test, public TestReplica {
 protected:
  Opening() {
    put(worker_named("w1"));
    SystemOptions options;
    options.clock = &clock_;
    options.deterministic = true;
    system_ = System::create(std::move(options));
    system_->run({}, {worker<FeedActor>("feed", handle_.actor(),
                                        FeedSetup{handle_, this, &leadership_, {}, metrics_})});
  }
  ~Opening() override { system_->stop(); }

  objects::View view() const override {
    clock_.advance(std::exchange(cost_, {}));
    return TestReplica::view();
  }
  void open(LogIndex applied = {}) { send({.session = ++session_, .applied = applied}); }
  void send(Poll poll) {
    poll.cluster_epoch = TestReplica::view().snapshot().cluster_epoch().value;
    poll.reply = Reply<Part>([this](const Result<Part>& part) {
      answer_ = part.status().code();
      if (part.ok()) part_ = *part;
    });
    answer_.reset();
    handle_.actor().send_unbounded(WorkerPoll{worker_named("w1"), std::move(poll)});
    system_->run_ready();
  }

  mutable ManualClock clock_;
  mutable Duration cost_{};  // of the next view
  metrics::Registry registry_;
  FeedMetrics metrics_{registry_};
  replica::Leadership leadership_;
  FeedHandle handle_{clock_};
  uint64_t session_ = 0;
  std::optional<Code> answer_;
  Part part_;  // of the last answer that had one
  std::unique_ptr<System> system_;
};

TEST_F(Opening, an_expensive_session_delays_the_next_one_only_briefly) {
  clock_.advance(1min);  // the whole burst is available
  cost_ = 500ms;
  open();
  ASSERT_EQ(answer_, Code::ok);
  open();
  EXPECT_EQ(answer_, std::nullopt);
  run_for(*system_, clock_, 2s);
  EXPECT_EQ(answer_, Code::ok);
}

TEST_F(Opening, reads_are_refused_while_the_actor_does_not_run_but_not_while_it_computes) {
  const auto is_refused = [&] {
    const auto refused = std::make_shared<bool>(false);
    const Reply<LogIndex> reply([refused](const auto&) { *refused = true; });
    handle_.serve(worker_named("w1"), to_remote(UpstreamMail(Read{reply})));
    return *refused;
  };
  EXPECT_FALSE(is_refused());
  clock_.advance(standstill_max);
  EXPECT_TRUE(is_refused());
  const bool refused_while_computing = handle_.compute([&] {
    clock_.advance(1min);
    return is_refused();
  });
  EXPECT_FALSE(refused_while_computing);
  EXPECT_FALSE(is_refused());
}

TEST_F(Opening, a_late_copy_of_the_first_poll_takes_no_change_from_the_worker) {
  clock_.advance(1min);
  const LogIndex first = view().snapshot().applied();
  open();
  put("/namespaces/a");
  handle_.state_advanced();
  run_for(*system_, clock_, 10ms);
  send({.session = session_});
  EXPECT_EQ(answer_, Code::expired);
  send({.session = session_, .received = 1, .applied = first});
  EXPECT_EQ(answer_, Code::ok);
}

TEST_F(Opening, a_worker_refuses_a_session_that_a_late_copy_has_opened_again) {
  clock_.advance(1min);
  const auto change = [&](const std::string& key) {
    put(key);
    handle_.state_advanced();
    run_for(*system_, clock_, 10ms);
  };
  FeedReceiver receiver(2, view().snapshot());
  const Poll first = receiver.next_poll({});
  send(first);
  ASSERT_TRUE(receiver.take(part_).ok());
  change("/namespaces/lost");
  send({.session = 1});  // the replica forgets session 2
  send(first);
  change("/namespaces/later");
  send(receiver.next_poll({}));
  ASSERT_EQ(answer_, Code::ok);
  EXPECT_EQ(receiver.take(part_).status().code(), Code::expired);
}

TEST_F(Opening, no_session_is_computed_for_a_worker_that_has_left) {
  open(view().snapshot().applied().next());
  run_for(*system_, clock_, 4s);
  put("/namespaces/a");
  handle_.state_advanced();
  system_->run_ready();
  EXPECT_EQ(answer_, Code::expired);
  EXPECT_EQ(metrics_.opened.value(), 0u);
  open();
  EXPECT_EQ(answer_, Code::ok);
}

}  // namespace
}  // namespace shoal::feed::testing
