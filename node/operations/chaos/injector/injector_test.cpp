#include "node/operations/chaos/injector/injector.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "schema/base/mutex.hpp"

namespace shoal::chaos {
namespace {

using cluster::FaultVerb;

// The state outside of the process. It survives the injectors of a test.
struct World {
  std::string take_calls() {
    const Lock lock(mutex);
    return std::exchange(calls, "");
  }
  Status note(const std::string& call) {
    const Lock lock(mutex);
    calls += call + " ";
    return failures[call]-- > 0 ? Status(Code::internal, call + " has failed") : Status();
  }
  Mutex mutex;
  std::string calls GUARDED_BY(mutex);
  std::map<std::string, int> failures GUARDED_BY(mutex);  // how often each call fails
};

class NotingFamily final : public Family {
 public:
  explicit NotingFamily(World& world) : world_(world) {}
  Status prepare(ActiveFault& fault) override {
    fault.memo = "memo";
    return world_.note("prepare");
  }
  Status begin(ActiveFault&) override { return world_.note("begin"); }
  void observe(ActiveFault& fault) override { fault.evidence.effective = true; }
  Status end(ActiveFault&) override { return world_.note("end"); }
  Status adopt(ActiveFault& fault) override { return world_.note("adopt-" + fault.memo); }

 private:
  World& world_;
};

// No actor system runs in these tests: faults must end without one.
class Injector : public ::testing::Test {
 protected:
  Injector() {
    EXPECT_NE(::mkdtemp(folder_.data()), nullptr);
    restart();
  }
  ~Injector() override {
    injector_.reset();
    std::filesystem::remove_all(folder_);
  }

  void restart(bool allowed = true, const std::string& cluster = "one") {
    reopen(allowed, cluster);
    injector_->start();
  }
  void reopen(bool allowed, const std::string& cluster) {
    injector_.reset();
    injector_ = std::make_unique<FaultInjector>(InjectorSetup{
        "n1", allowed, folder_ + "/faults", cluster, [] { return Targets{{"n2", "n3"}}; }});
    std::vector<FamilyRow> rows;
    rows.push_back({live::FaultFamily::disk, "disk", std::make_unique<NotingFamily>(world_)});
    rows.push_back({live::FaultFamily::link, "links", std::make_unique<NotingFamily>(world_)});
    if (injector_->needs_families()) injector_->add_families(std::move(rows));
  }
  Result<live::Fault> ask(cluster::FaultRequest request) {
    const auto answer = std::make_shared<std::promise<Result<std::vector<std::string>>>>();
    request.user = "ann";
    request.reply =
        Reply<std::vector<std::string>>([answer](Result<std::vector<std::string>> faults) {
          answer->set_value(std::move(faults));
        });
    injector_->serve(request);
    SHOAL_ASSIGN(const auto faults, answer->get_future().get());
    if (faults.empty()) return Status(Code::not_found, "no fault");
    return parse_fault(faults.front());
  }
  Result<live::Fault> create(const std::string& duration, bool dry_run = false,
                             const std::string& node = "n1") {
    return ask(
        {FaultVerb::create,
         R"({"metadata": {"name": "a", "uid": "u"}, "spec": {"type": "HangDisk", "node": ")" +
             node + R"(", "duration": ")" + duration + R"("}})",
         dry_run});
  }
  live::FaultStatus await_end() {
    for (;; std::this_thread::sleep_for(5ms))
      if (const auto fault = ask({FaultVerb::list}); live::is_over(fault.value().status))
        return fault->status;
  }

  std::string folder_ = ::testing::TempDir() + "shoal-injector-XXXXXX";
  World world_;
  std::unique_ptr<FaultInjector> injector_;
};

TEST_F(Injector, ends_a_fault_at_its_deadline_and_does_not_inject_it_twice) {
  ASSERT_TRUE(create("1h", true).ok());
  EXPECT_EQ(world_.take_calls(), "prepare ");
  ASSERT_TRUE(create("300ms").ok());
  const auto status = await_end();
  EXPECT_EQ(status.endReason, "Deadline");
  EXPECT_GE(status.endedAt, status.endsAt);
  world_.take_calls();
  restart();
  EXPECT_EQ(create("300ms").status().code(), Code::already_exists);
  EXPECT_EQ(world_.take_calls(), "");
}

TEST_F(Injector, the_next_process_adopts_a_fault) {
  EXPECT_EQ(create("1h")->status.phase, "Active");
  restart();
  EXPECT_EQ(ask({.verb = FaultVerb::remove, .name = "a", .uid = "other"}).status().code(),
            Code::conflict);
  const auto removed = ask({.verb = FaultVerb::remove, .name = "a"});
  ASSERT_TRUE(removed.ok()) << removed.status().message();
  EXPECT_EQ(removed->status.endedBy, "ann");
  EXPECT_TRUE(removed->status.effective);
  EXPECT_EQ(world_.take_calls(), "prepare begin adopt-memo end ");
  restart();
  EXPECT_EQ(ask({FaultVerb::list}).status().code(), Code::not_found);
}

TEST_F(Injector, a_process_without_the_flag_undoes_faults_and_refuses_new_ones) {
  ASSERT_TRUE(create("1h").ok());
  restart(false);
  EXPECT_EQ(await_end().endReason, "Shutdown");
  EXPECT_EQ(create("1h").status().code(), Code::forbidden);
  EXPECT_EQ(world_.take_calls(), "prepare begin adopt-memo end ");
}

TEST_F(Injector, a_node_that_stops_leaves_nothing_behind) {
  ASSERT_TRUE(create("1h").ok());
  injector_->stop();
  EXPECT_EQ(world_.take_calls(), "prepare begin end ");
  EXPECT_FALSE(std::filesystem::exists(folder_ + "/faults"));
  EXPECT_EQ(create("1h").status().code(), Code::unavailable);
}

TEST_F(Injector, a_node_offers_faults_only_while_it_can_inject_them) {
  const auto is_offered = [&] {
    cluster::NodeStatus status;
    injector_->describe(status);
    return status.faults_allowed;
  };
  reopen(true, "one");
  EXPECT_FALSE(is_offered());
  const Status refused = create("1h").status();
  EXPECT_EQ(refused.code(), Code::unavailable);
  EXPECT_GT(refused.details().retry_after_s, 0) << "the sender must not take it for a lost link";
  injector_->start();
  EXPECT_TRUE(is_offered());
  EXPECT_TRUE(create("1h").ok());
  injector_->stop();
  EXPECT_FALSE(is_offered());
}

TEST_F(Injector, a_fault_that_fails_is_undone_until_that_succeeds) {
  {
    const Lock lock(world_.mutex);
    world_.failures = {{"begin", 1}, {"end", 2}};
  }
  ASSERT_TRUE(create("1h").ok());
  const auto status = await_end();
  EXPECT_EQ(status.phase, "Failed");
  EXPECT_EQ(status.message, "begin has failed");
  EXPECT_EQ(world_.take_calls(), "prepare begin end end end ");
}

TEST_F(Injector, only_a_request_without_selectors_leaves_the_mark_of_a_stop) {
  ASSERT_TRUE(create("1h").ok());
  EXPECT_FALSE(ask({.verb = FaultVerb::end, .label_selector = "run=other"}).ok());
  cluster::NodeStatus status;
  injector_->describe(status);
  EXPECT_EQ(status.faults_stopped_by, "");
  EXPECT_EQ(ask({FaultVerb::end})->status.endReason, "Deleted");
  restart();
  injector_->describe(status);
  EXPECT_EQ(status.faults_stopped_by, "ann");
  EXPECT_EQ(ask({FaultVerb::list})->status.phase, "Ended");
}

TEST_F(Injector, a_link_is_cut_only_after_it_has_carried_the_answer) {
  const auto head_start_us = [&](const std::string& peer) {
    const auto cut = ask({.verb = FaultVerb::create,
                          .fault = R"({"metadata": {"uid": "u", "name": ")" + peer +
                                   R"("}, "spec": {"type": "CutLink", "node": "n1",
                                   "duration": "1s", "peers": [")" +
                                   peer + R"("]}})",
                          .sender = "n2"});
    return cut.value().status.endsAt.unix_us() - cut->status.armedAt.unix_us() - 1'000'000;
  };
  EXPECT_GT(head_start_us("n2"), 0);
  EXPECT_EQ(head_start_us("n3"), 0);
}

TEST_F(Injector, trusts_neither_the_sender_nor_the_files) {
  EXPECT_EQ(create("2h").status().code(), Code::invalid);
  EXPECT_EQ(create("1h", false, "n2").status().code(), Code::bad_request);
  EXPECT_FALSE(ask({FaultVerb::create, "{"}).ok());
  EXPECT_EQ(ask({FaultVerb::remove}).status().code(), Code::bad_request);
  ASSERT_TRUE(create("1h").ok());
  std::ofstream(folder_ + "/faults/1.fault") << "damaged";
  restart(true, "another cluster");
  EXPECT_EQ(ask({FaultVerb::list}).status().code(), Code::not_found);
  EXPECT_TRUE(std::filesystem::is_empty(folder_ + "/faults"));
}

}  // namespace
}  // namespace shoal::chaos
