#include "node/operations/chaos/actors/actor_faults.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <thread>

#include "actors/runtime/supervision/injection.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/actor/warms_up.hpp"
#include "schema/actor/write_gate.hpp"
#include "storage/replica/apply_page.hpp"

namespace shoal::chaos {
namespace {

using Lines = std::vector<std::string>;

struct Note : Letter {
  int number = 0;
  Reply<int> reply;
};

struct Diary {
  Lines lines;
  bool warm = true;
};

// Takes letters of any name. For "Plan", it makes as many writes as the letter's number says.
class Worker final : public ActorBase, public WarmsUp {
 public:
  explicit Worker(Diary& diary) : diary_(diary) {}
  bool warm() const override { return diary_.warm; }
  void receive(const Letter& letter) override {
    const auto& note = static_cast<const Note&>(letter);
    diary_.lines.push_back(std::string(note.name) + " " + std::to_string(note.number));
    for (int i = 0; note.name == "Plan" && i < note.number; ++i)
      if (!current_write_gate || current_write_gate->allows_write())
        diary_.lines.push_back("write");
    note.reply.answer(++answers_);
  }

 private:
  Diary& diary_;
  int answers_ = 0;
};

class ActorFaults : public testing::TestWithParam<uint64_t> {
 protected:
  void SetUp() override {
    std::string pattern = testing::TempDir() + "actor-faults-XXXXXX";
    folder = mkdtemp(pattern.data());
    start_process();
  }
  void TearDown() override {
    system = nullptr;
    std::filesystem::remove_all(folder);
  }

  // The tree is n1/group/worker.
  void start_process(bool deterministic = true) {
    system = nullptr;
    mailbox = std::make_shared<Mailbox>(2 * held_letters_max);
    SystemOptions options;
    options.clock = deterministic ? &clock : &system_clock();
    options.seed = GetParam();
    options.deterministic = deterministic;
    system = System::create(std::move(options));
    const auto make = [this](Context&) { return std::make_unique<Worker>(diary); };
    system->run({}, {supervisor("group", {}, {ActorSpec{{"worker"}, "Worker", mailbox, make}})});
    if (deterministic) system->run_ready();
    family = make_actor_faults(
        {[this]() -> System& { return *system; }, folder, folder + "/page", [this] { ++crashes; }});
  }

  ActiveFault fault(std::string type, std::string message = "", std::string actor = worker) {
    ActiveFault made;
    made.id = ++ids;
    made.name = "test";
    made.spec.type = std::move(type);
    made.spec.node = "n1";
    made.spec.actor = std::move(actor);
    made.spec.message = std::move(message);
    made.spec.delay = api::Duration::from_ns(1'000'000'000);
    made.armed = system->true_clock().mono();
    made.ends = made.armed + 10s;
    return made;
  }
  ActiveFault begin(ActiveFault made, std::optional<live::FaultMoment> moment = {}) {
    if (moment) made.spec.moment = *moment;
    EXPECT_TRUE(family->prepare(made).ok());
    EXPECT_TRUE(family->begin(made).ok());
    return made;
  }
  void send(std::string_view name, int number = 0, Reply<int> reply = {}) {
    auto note = std::make_unique<Note>();
    note->name = name;
    note->number = number;
    note->reply = std::move(reply);
    EXPECT_EQ(mailbox->post(std::move(note)), Delivery::accepted);
  }
  Reply<int> noting_answers() {
    return Reply<int>([this](Result<int> answer) {
      diary.lines.push_back(answer.ok() ? "answer " + std::to_string(*answer) : "error");
    });
  }
  // Returns the lines since the last call.
  Lines after(Duration time) {
    run_for(*system, clock, time);
    return std::exchange(diary.lines, {});
  }
  Evidence& evidence(ActiveFault& of) {
    family->observe(of);
    return of.evidence;
  }

  static constexpr const char* worker = "n1/group/worker";
  ManualClock clock;
  Diary diary;
  std::string folder;
  std::shared_ptr<Mailbox> mailbox;
  std::unique_ptr<System> system;
  std::unique_ptr<Family> family;
  uint64_t ids = 0;
  int crashes = 0;
};
INSTANTIATE_TEST_SUITE_P(Seeds, ActorFaults, testing::Range<uint64_t>(1, 6));

TEST_P(ActorFaults, a_kill_is_complete_when_the_actor_is_warm_and_has_worked) {
  diary.warm = false;
  auto kill = begin(fault("KillActor"));
  after(30ms);
  EXPECT_EQ(evidence(kill).summary, "killed n1/group/worker; started again, not working yet");
  EXPECT_FALSE(kill.evidence.completed);
  diary.warm = true;
  send("Work");
  after(0s);
  EXPECT_TRUE(evidence(kill).completed && kill.evidence.effective);
  EXPECT_EQ(kill.evidence.counters, (std::map<std::string, int64_t>{{"detectMicros", 0},
                                                                    {"restartMicros", 0},
                                                                    {"workMicros", 30'000},
                                                                    {"idle", 0},
                                                                    {"killedActors", 1},
                                                                    {"generationBefore", 1},
                                                                    {"generationAfter", 2}}));
  EXPECT_EQ(system->find(worker)->recovery->working, 30ms);
}

TEST_P(ActorFaults, a_supervisor_takes_its_children_with_it) {
  auto kill = begin(fault("KillActor", "", "n1/group"));
  after(0s);
  EXPECT_EQ(evidence(kill).summary,
            "killed n1/group and 1 actor below it; working again after 0.0 ms");
  EXPECT_TRUE(system->find(worker)->recovery->idle);
}

TEST_P(ActorFaults, kills_at_a_message_never_quarantine_it) {
  std::vector<ActiveFault> kills;
  for (uint32_t i = 0; i <= poison_deaths_max; ++i)
    kills.push_back(begin(fault("KillActor", "", "n1/group"), live::FaultMoment{"Propose"}));
  send("Other");
  EXPECT_EQ(after(0s), Lines{"Other 0"});
  EXPECT_EQ(evidence(kills[0]).summary, "no Propose has arrived, only Other");
  send("Propose", 1);
  send("Other", 2);
  EXPECT_EQ(after(1s), (Lines{"Propose 1", "Other 2"}));
  const ActorView view = *system->find(worker);
  EXPECT_EQ(view.restarts, poison_deaths_max + 1);
  EXPECT_EQ(view.last_crash->reason, "killed by the fault test while it handled Propose");
  EXPECT_GT(view.recovery->started, view.recovery->noticed) << "the backoff lies between them";
}

TEST_P(ActorFaults, a_kill_before_a_write_lets_only_the_earlier_writes_out) {
  auto kill = begin(fault("KillActor", "", "n1/group"), live::FaultMoment{"", 3});
  send("Plan", 1);
  EXPECT_EQ(after(0s), (Lines{"Plan 1", "write"}));
  EXPECT_EQ(evidence(kill).summary, "saw 1 of 3 writes");
  send("Plan", 4);
  EXPECT_EQ(after(0s), (Lines{"Plan 4", "write"}));
  EXPECT_EQ(evidence(kill).counters["generationAfter"], 2);
  send("Plan", 2);
  EXPECT_EQ(after(0s), (Lines{"Plan 2", "write", "write"}));
}

TEST_P(ActorFaults, a_suspension_and_a_spin_end_without_being_told) {
  for (const char* type : {"SuspendActor", "SpinActor"}) {
    auto held = begin(fault(type));
    send("Work", 1);
    send("Work", 2);
    EXPECT_EQ(after(9s), Lines{});
    EXPECT_EQ(after(1s), (Lines{"Work 1", "Work 2"}));
    EXPECT_TRUE(evidence(held).effective) << type;
  }
}

TEST_P(ActorFaults, a_slow_actor_takes_longer_for_each_message) {
  auto slow = begin(fault("SlowActor", "", "n1/group"));
  send("Work", 1);
  send("Work", 2);
  send("Work", 3);
  EXPECT_EQ(after(1500ms), Lines{"Work 1"});
  EXPECT_TRUE(family->end(slow).ok());
  EXPECT_EQ(after(0s), (Lines{"Work 2", "Work 3"}));
  EXPECT_EQ(slow.evidence.summary, "slowed 2 messages");
  EXPECT_EQ(system->find(worker)->wait_time, 4s);
}

TEST_P(ActorFaults, delayed_messages_keep_their_order_and_are_overtaken_by_others) {
  auto delay = begin(fault("DelayMessages", "Work"));
  send("Work", 1);
  send("Other");
  EXPECT_EQ(after(500ms), Lines{"Other 0"});
  send("Work", 2);
  EXPECT_EQ(after(500ms), Lines{"Work 1"});
  send("Work", 3);
  EXPECT_TRUE(family->end(delay).ok());
  EXPECT_EQ(after(0s), (Lines{"Work 2", "Work 3"}));
}

TEST_P(ActorFaults, the_end_of_a_loss_repairs_whatever_would_hang) {
  const std::pair<const char*, Lines> cases[] = {
      {"PeerMessage", {}}, {"Changed", {"Changed 2"}}, {"PodGone", {"PodGone 1", "PodGone 2"}}};
  for (const auto& [type, at_the_end] : cases) {
    auto drop = begin(fault("DropMessages", type));
    send(type, 1);
    send(type, 2);
    EXPECT_EQ(after(9s), Lines{});
    EXPECT_EQ(after(1s), at_the_end);
    EXPECT_EQ(evidence(drop).counters["droppedMessages"], 2);
  }
}

TEST_P(ActorFaults, the_sender_of_a_dropped_request_hears_nothing_until_the_end) {
  begin(fault("DropMessages", "Propose"));
  send("Propose", 1, noting_answers());
  EXPECT_EQ(after(9s), Lines{});
  EXPECT_EQ(after(1s), Lines{"error"});
}

TEST_P(ActorFaults, a_timer_with_the_name_of_a_message_is_neither_lost_nor_repeated) {
  for (const char* type : {"DropMessages", "DuplicateMessages"}) {
    begin(fault(type, "Reconcile"));
    Reentry(mailbox, 1).post([this] { diary.lines.push_back("timer"); }, "Reconcile");
    EXPECT_EQ(after(10s), Lines{"timer"}) << type;
  }
}

TEST_P(ActorFaults, own_messages_keep_their_order_if_a_share_of_them_is_dropped) {
  auto drop = fault("DropMessages", "LogSaved");
  drop.spec.percent = 50;
  begin(drop);
  Lines sent;
  for (int i = 0; i < 50; ++i) {
    auto note = std::make_unique<Note>();
    note->name = "LogSaved";
    note->number = i;
    Reentry(mailbox, 1).send(std::move(note));
    sent.push_back("LogSaved " + std::to_string(i));
  }
  EXPECT_EQ(after(10s), sent);
}

TEST_P(ActorFaults, a_fault_holds_a_bounded_number_of_messages) {
  begin(fault("DropMessages", "PodGone"));
  for (size_t i = 0; i <= held_letters_max; ++i) send("PodGone", static_cast<int>(i));
  EXPECT_EQ(after(0s), Lines{"PodGone 0"});
}

TEST_P(ActorFaults, a_share_of_the_messages_is_dropped) {
  auto made = fault("DropMessages", "PeerMessage");
  made.spec.percent = 30;
  made = begin(made);
  for (int i = 0; i < 1000; ++i) send("PeerMessage");
  const auto arrived = std::ssize(after(0s));
  EXPECT_NEAR(static_cast<double>(arrived), 700, 60);
  EXPECT_EQ(evidence(made).counters["droppedMessages"], 1000 - arrived);
}

TEST_P(ActorFaults, a_duplicated_request_is_handled_twice_and_answered_once) {
  begin(fault("DuplicateMessages", "ReadIndex"));
  begin(fault("SlowActor"));
  send("ReadIndex", 7, noting_answers());
  EXPECT_EQ(after(5s), (Lines{"ReadIndex 7", "answer 1", "ReadIndex 7"}));
}

TEST_P(ActorFaults, the_next_process_continues_a_fault_and_its_counters) {
  auto drop = begin(fault("DropMessages", "Submit"), live::FaultMoment{"Go"});
  send("Submit", 1);
  send("Go");
  send("Submit", 2);
  EXPECT_EQ(after(1s), (Lines{"Submit 1", "Go 0"}));
  evidence(drop);
  start_process();
  EXPECT_TRUE(family->adopt(drop).ok());
  send("Submit", 3);
  EXPECT_EQ(after(0s), Lines{});
  EXPECT_EQ(evidence(drop).summary, "dropped 2 Submit messages");
}

TEST_P(ActorFaults, a_crash_proves_itself_to_the_next_process_and_blames_no_entry) {
  const auto page = replica::ApplyPage::open(folder + "/page", 1);
  (*page)->begin({7});
  auto crash = begin(fault("CrashProcess"), live::FaultMoment{"Propose"});
  send("Propose");
  after(200ms);
  EXPECT_EQ(crashes, 1);
  start_process();
  EXPECT_EQ((*replica::ApplyPage::open(folder + "/page", 1))->progress().deaths, 0u);
  EXPECT_TRUE(family->adopt(crash).ok());
  EXPECT_EQ(
      crash.evidence.summary,
      "crashed shoald in n1/group/worker while it handled Propose; ready again after 200.0 ms");
  EXPECT_TRUE(crash.evidence.effective && crash.evidence.completed);
  send("Propose");
  after(0s);
  EXPECT_EQ(crashes, 1);
  (*page)->begin({7});
  EXPECT_EQ((*replica::ApplyPage::open(folder + "/page", 1))->progress().deaths, 1u);
}

TEST_P(ActorFaults, a_spin_on_a_real_thread_ends_at_the_deadline) {
  start_process(false);
  const auto await = [&](auto holds) {
    for (int i = 0; i < 60'000 && !holds(system->find(worker).value_or(ActorView())); ++i)
      std::this_thread::sleep_for(1ms);
  };
  await([](const ActorView& view) { return view.working_at.has_value(); });
  auto made = fault("SpinActor");
  made.ends = system_clock().mono() + 40ms;
  made = begin(made);
  send("Work");
  await([](const ActorView& view) { return view.handled == 2 && view.cpu_time > 0s; });
  EXPECT_EQ(system->find(worker)->handled, 2u);
  EXPECT_GE(system_clock().mono(), made.ends);
  EXPECT_GT(system->find(worker)->cpu_time, 0s);
}

TEST_P(ActorFaults, refuses_faults_that_cannot_have_their_effect) {
  auto late = fault("SlowActor");
  late.spec.moment = live::FaultMoment{"", 1};
  for (auto bad : {fault("KillActor", "", "n1/nobody"), fault("KillActor", "", "n1"),
                   fault("DuplicateMessages", "Propose"), late})
    EXPECT_EQ(family->prepare(bad).code(), Code::invalid) << bad.spec.type;
}

}  // namespace
}  // namespace shoal::chaos
