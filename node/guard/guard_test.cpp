// Tests the guard with a real child process that ends in every possible way.

#include <gtest/gtest.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

#include "node/guard/crash_record.hpp"
#include "node/guard/decide.hpp"
#include "node/guard/fault_table.hpp"
#include "node/guard/lease_table.hpp"
#include "node/guard/memory_folder.hpp"
#include "node/guard/page.hpp"

namespace shoal::guard {
namespace {

struct Start {
  pid_t pid;
  int64_t at_ns;
};

class Guarded : public testing::Test {
 protected:
  void SetUp() override {
    dir_ = "/tmp/shoal-guard-test-" + std::to_string(getpid());
    std::filesystem::create_directories(dir_);
  }
  void TearDown() override {
    if (guard_ > 0) {
      kill(guard_, SIGTERM);
      end();
    }
    for (const Start& start : starts()) kill(start.pid, SIGKILL);
    std::filesystem::remove_all(memory_folder());
    std::filesystem::remove_all(dir_);
  }
  std::string memory_folder() const {
    char path[4096];
    EXPECT_TRUE(make_memory_folder(dir_.c_str(), path, sizeof path)) << "this test needs a tmpfs";
    return path;
  }
  void guard(const std::string& behaviour) {
    // A limit is short only in the test that exceeds it.
    const char* watchdog_ms = behaviour == "spin" || behaviour == "stop" ? "300" : "60000";
    const char* stop_ms = behaviour == "deaf" ? "300" : "60000";
    std::vector<std::string> words{SHOAL_GUARD, "--dir",          dir_,     "--watchdog-ms",
                                   watchdog_ms, "--stop-ms",      stop_ms,  "--",
                                   GUARD_CHILD, dir_ + "/starts", behaviour};
    std::vector<char*> argv;
    for (std::string& word : words) argv.push_back(word.data());
    argv.push_back(nullptr);
    ASSERT_EQ(posix_spawn(&guard_, SHOAL_GUARD, nullptr, nullptr, argv.data(), environ), 0);
  }
  std::vector<Start> starts() const {
    std::vector<Start> all;
    std::ifstream file(dir_ + "/starts");
    for (Start start; file >> start.pid >> start.at_ns;) all.push_back(start);
    return all;
  }
  std::vector<Start> starts(size_t count) const {
    for (int i = 0; i < 6000 && starts().size() < count; ++i) usleep(10'000);
    return starts();
  }
  std::vector<Death> deaths() const {
    std::stringstream text;
    text << std::ifstream(dir_ + "/" + crashes_file).rdbuf();
    return parse_crashes(text.str());
  }
  int end() {
    int status = 0;
    waitpid(guard_, &status, 0);
    guard_ = 0;
    return status;
  }
  std::string dir_;
  pid_t guard_ = 0;
};

TEST_F(Guarded, a_killed_child_is_back_at_once_and_its_death_is_recorded) {
  guard("live");
  ASSERT_EQ(starts(1).size(), 1u);
  int64_t killed_ns = boot_now_ns();
  kill(starts()[0].pid, SIGKILL);
  ASSERT_EQ(starts(2).size(), 2u);
  int64_t back_us = (starts()[1].at_ns - killed_ns) / 1000;
  printf("back after %lld us\n", static_cast<long long>(back_us));
  EXPECT_LT(back_us, 2'000'000);
  ASSERT_EQ(deaths().size(), 1u);
  EXPECT_EQ(deaths()[0].kind, "signal");
  EXPECT_EQ(deaths()[0].value, 9);
  EXPECT_EQ(deaths()[0].incarnation, 1u);
  ASSERT_EQ(deaths()[0].active_messages.size(), 1u);
  EXPECT_EQ(deaths()[0].active_messages[0].actor, "n1/controllers/deployment/default/web");
  EXPECT_EQ(deaths()[0].active_messages[0].message, 4711u);
}

TEST_F(Guarded, the_shared_files_are_not_on_the_disk_and_end_with_the_guard) {
  guard("live");
  ASSERT_EQ(starts(1).size(), 1u);
  const std::string folder = memory_folder();
  for (const char* file : {"/guard.page", "/leases-1"}) {
    EXPECT_TRUE(std::filesystem::exists(folder + file)) << file;
    EXPECT_FALSE(std::filesystem::exists(dir_ + file)) << file;
  }
  kill(guard_, SIGTERM);
  EXPECT_EQ(end(), 0);
  EXPECT_FALSE(std::filesystem::exists(folder));
}

TEST_F(Guarded, sigterm_reaches_the_child_and_ends_both) {
  guard("live");
  pid_t child = starts(1).at(0).pid;
  kill(guard_, SIGTERM);
  EXPECT_EQ(end(), 0);
  EXPECT_NE(kill(child, 0), 0);
  EXPECT_EQ(starts().size(), 1u);
}

TEST_F(Guarded, a_child_that_does_not_end_when_asked_is_killed) {
  guard("deaf");
  pid_t child = starts(1).at(0).pid;
  kill(guard_, SIGTERM);
  EXPECT_EQ(WEXITSTATUS(end()), 128 + SIGKILL);
  EXPECT_NE(kill(child, 0), 0);
  EXPECT_EQ(starts().size(), 1u);
}

TEST_F(Guarded, a_child_that_ends_by_itself_is_not_started_again) {
  guard("exit0");
  EXPECT_EQ(end(), 0);
  EXPECT_EQ(starts().size(), 1u);
}

TEST_F(Guarded, a_message_handler_that_never_returns_counts_as_a_busy_loop) {
  guard("spin");
  ASSERT_GE(starts(2).size(), 2u);
  ASSERT_GE(deaths().size(), 1u);
  EXPECT_EQ(deaths()[0].kind, "spin");
  EXPECT_GE(deaths()[0].lived_ms, 300);
}

bool eventually(const std::function<bool()>& condition) {
  for (int waited_ms = 0; waited_ms < 120'000; waited_ms += 5, usleep(5000))
    if (condition()) return true;
  return false;
}

bool is_stopped(const ProcessId& process) {
  return state_of(process).value_or(ProcessState()).stopped;
}

// On a busy machine, the watchdog may kill the child after its stop has ended, but never before.
TEST_F(Guarded, an_injected_stop_is_not_a_busy_loop) {
  guard("stop");
  EXPECT_EQ(end(), 0);
  for (const Death& death : deaths()) EXPECT_GE(death.lived_ms, 1000);
}

TEST_F(Guarded, the_kernel_continues_a_stopped_guard_which_then_continues_its_child) {
  guard("live");
  const ProcessId child = identify(starts(1).at(0).pid), own = identify(guard_);
  FaultTable* table = map_faults((memory_folder() + "/injections-1").c_str());
  ASSERT_TRUE(send_signal(child, SIGSTOP));
  ASSERT_TRUE(eventually([&] { return is_stopped(child); }));
  const int64_t deadline_ns = boot_now_ns() + 500'000'000;
  auto* entry = table->add({.deadline_ns = deadline_ns, .stopped = {child, own}});
  ASSERT_TRUE(eventually([&] { return entry->guard_prepared || !entry->active; }));
  if (entry->active) send_signal(own, SIGSTOP);
  ASSERT_TRUE(eventually([&] { return !entry->active && !is_stopped(own); }));
  EXPECT_FALSE(is_stopped(child));
  EXPECT_TRUE(entry->seen_stopped[0]);
  EXPECT_GE(entry->undone_ns, deadline_ns);
}

TEST_F(Guarded, a_guard_that_is_told_to_stop_ends_all_faults) {
  guard("live");
  const ProcessId child = identify(starts(1).at(0).pid);
  map_faults((memory_folder() + "/injections-1").c_str())
      ->add({.deadline_ns = INT64_MAX - 1, .stopped = {child}});
  send_signal(child, SIGSTOP);
  kill(guard_, SIGTERM);
  EXPECT_EQ(end(), 0) << "the child had to be killed";
}

TEST_F(Guarded, a_fence_that_ends_while_its_guard_is_stopped_is_not_taken_for_running) {
  guard("live");
  ASSERT_EQ(starts(1).size(), 1u);
  LeaseTable* table = map_leases((memory_folder() + "/leases-1").c_str());
  table->grant("a", INT64_MAX, boot_now_ns());
  ASSERT_TRUE(eventually([&] { return table->fence_pid > 0; }));
  kill(guard_, SIGSTOP);
  EXPECT_TRUE(eventually([&] { return is_stopped(identify(guard_)); }));
  table->leases[0].deadline_ns = 0;
  EXPECT_TRUE(eventually([&] { return table->fence_pid == 0; }));
  kill(guard_, SIGCONT);
}

TEST(ProcessIds, a_later_process_with_the_same_pid_gets_no_signal) {
  const ProcessId own = identify(getpid());
  EXPECT_TRUE(send_signal(own, 0));
  EXPECT_FALSE(send_signal({own.pid, own.start_ticks - 1}, SIGKILL));
  EXPECT_FALSE(send_signal({}, SIGKILL));
}

TEST(FaultTables, an_entry_is_replaced_only_after_it_was_undone) {
  const auto table = std::make_unique<FaultTable>();
  for (uint64_t fault = 1; fault <= injections_max; ++fault)
    ASSERT_NE(table->add({.fault = fault, .deadline_ns = int64_t(fault)}), nullptr);
  EXPECT_EQ(table->add({}), nullptr);
  table->enforce(1, 10);
  table->enforce(2, 20);
  EXPECT_NE(table->add({}), nullptr);
  EXPECT_EQ(table->find(1, 1), nullptr);
  EXPECT_EQ(table->find(2, 2)->undone_ns, 20);
}

TEST_F(Guarded, a_child_that_fails_immediately_is_restarted_with_backoff) {
  guard("exit5");
  ASSERT_GE(starts(8).size(), 8u);
  std::vector<Start> all = starts();
  EXPECT_GE(all[6].at_ns - all[5].at_ns, backoff_first_ns);
  EXPECT_GE(all[7].at_ns - all[6].at_ns, 2 * backoff_first_ns);
  EXPECT_EQ(deaths()[0].kind, "exit");
  EXPECT_EQ(deaths()[0].value, 5);
}

TEST_F(Guarded, a_child_that_keeps_failing_does_not_delay_a_shutdown) {
  guard("exit5");
  ASSERT_FALSE(starts(1).empty());
  kill(guard_, SIGPWR);
  EXPECT_EQ(WEXITSTATUS(end()), 5);
}

TEST_F(Guarded, a_child_that_hangs_during_a_shutdown_is_killed_after_its_time) {
  guard("deaf");
  ASSERT_FALSE(starts(1).empty());
  const int64_t began_ns = boot_now_ns();
  kill(guard_, SIGPWR);
  EXPECT_EQ(WEXITSTATUS(end()), 128 + SIGKILL);
  EXPECT_GE(boot_now_ns() - began_ns, 1'300'000'000);
  EXPECT_EQ(starts().size(), 1u);
}

// A guard with one lease-bound pod, whose only process is a child of the test.
class Fenced : public Guarded {
 protected:
  void SetUp() override {
    Guarded::SetUp();
    const bool v1 = std::filesystem::exists("/sys/fs/cgroup/pids");
    root_ = std::string("/sys/fs/cgroup/") + (v1 ? "pids/" : "") + "shoal-guard-test-" +
            std::to_string(getpid());
    root_ += "-" + std::to_string(boot_now_ns());  // the fence of the last test may still run
    std::error_code error;
    ASSERT_TRUE(std::filesystem::create_directories(root_ + "/lease-bound/podu/app", error))
        << "this test needs root and cgroups";
    for (const char* parent : {"", "/lease-bound"})
      std::ofstream(root_ + parent + "/cgroup.subtree_control") << "+pids";
    guard("live");
    ASSERT_EQ(starts(1).size(), 1u);
    table_ = map_leases((memory_folder() + "/leases-1").c_str());
    ASSERT_TRUE(table_ && table_->grant("u", INT64_MAX, 0) &&
                table_->set_folder(root_ + "/lease-bound"));
    for (pod_ = fork(); pod_ == 0;) pause();
    std::ofstream(root_ + "/lease-bound/podu/app/cgroup.procs") << pod_;
    ASSERT_TRUE(soon([&] { return table_->fence_pid > 0; }));
  }
  void TearDown() override {
    if (table_) table_->leases[0].deadline_ns = 0;
    if (pod_ > 0) {
      kill(pod_, SIGKILL);
      waitpid(pod_, nullptr, 0);
    }
    Guarded::TearDown();
    for (const char* folder : {"/lease-bound/podu/app", "/lease-bound/podu", "/lease-bound", ""})
      rmdir((root_ + folder).c_str());
  }
  static bool soon(const std::function<bool()>& condition) {
    for (int i = 0; i < 3000; ++i, usleep(10'000))
      if (condition()) return true;
    return false;
  }
  void expect_kill_at_deadline() {
    const int64_t deadline = table_->leases[0].deadline_ns = boot_now_ns() + 200'000'000;
    ASSERT_TRUE(soon([&] { return waitpid(pod_, nullptr, WNOHANG) == pod_; }));
    pod_ = 0;
    EXPECT_GE(boot_now_ns(), deadline);
  }
  std::string process_limit() const {
    std::string limit;
    std::ifstream(root_ + "/lease-bound/podu/pids.max") >> limit;
    return limit;
  }
  std::string root_;
  LeaseTable* table_ = nullptr;
  pid_t pod_ = 0;
};

TEST_F(Fenced, a_pod_cannot_start_processes_between_two_leases) {
  expect_kill_at_deadline();
  EXPECT_EQ(process_limit(), "0");
  EXPECT_TRUE(soon([&] { return table_->fence_pid == 0; }));
  table_->grant("u", INT64_MAX, 0);
  EXPECT_TRUE(soon([&] { return process_limit() == "max"; }));
}

TEST_F(Fenced, a_lease_expires_after_the_guard_has_ended) {
  kill(guard_, SIGTERM);
  end();
  expect_kill_at_deadline();
}

TEST_F(Fenced, the_guard_enforces_leases_itself_and_replaces_a_killed_fence) {
  const pid_t first = table_->fence_pid;
  kill(first, SIGKILL);
  pid_t second = 0;
  ASSERT_TRUE(soon([&] { return (second = table_->fence_pid) > 0 && second != first; }));
  kill(second, SIGSTOP);
  expect_kill_at_deadline();
  kill(second, SIGKILL);
}

TEST_F(Guarded, leases_do_not_survive_a_reboot) {
  const std::string file = dir_ + "/leases";
  LeaseTable* table = map_leases(file.c_str());
  table->grant("pod", 100, 0);
  EXPECT_EQ(map_leases(file.c_str())->deadline_of("pod"), 100);
  table->boot_id[0] = 'x';
  EXPECT_EQ(map_leases(file.c_str())->deadline_of("pod"), 0);
}

TEST(Decide, only_repeated_fast_deaths_cause_a_backoff) {
  Deaths deaths;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(restart_delay(deaths, 0), 0);
  EXPECT_EQ(restart_delay(deaths, 0), backoff_first_ns);
  EXPECT_EQ(restart_delay(deaths, fast_death_ns - 1), 2 * backoff_first_ns);
  for (int i = 0; i < 2000; ++i) EXPECT_LE(restart_delay(deaths, 0), backoff_max_ns);
  EXPECT_EQ(restart_delay(deaths, fast_death_ns), 0);
  EXPECT_EQ(restart_delay(deaths, 0), 0);
}

TEST(Decide, a_busy_loop_needs_a_stopped_heartbeat_and_an_old_message) {
  HeartbeatWatch watch;
  EXPECT_FALSE(spins(watch, 0, 1, 9000, 100)) << "no heart yet";
  EXPECT_FALSE(spins(watch, 1, 9000, 9000, 100));
  EXPECT_FALSE(spins(watch, 1, 0, 9500, 100)) << "idle";
  EXPECT_FALSE(spins(watch, 1, 9450, 9500, 100)) << "a new message";
  EXPECT_FALSE(spins(watch, 2, 9000, 9600, 100)) << "the heart beats";
  EXPECT_FALSE(spins(watch, 2, 9000, 9699, 100));
  EXPECT_TRUE(spins(watch, 2, 9000, 9700, 100));
}

TEST(Decide, one_spinning_handler_is_noticed_while_the_heartbeat_continues) {
  HeartbeatWatch watch;
  uint64_t beats = 0;
  for (int64_t now = 1000; now < 1000 + single_message_bound_factor * 100; now += 50)
    ASSERT_FALSE(spins(watch, ++beats, 1000, now, 100)) << now;
  EXPECT_TRUE(spins(watch, ++beats, 1000, 1000 + single_message_bound_factor * 100, 100));
}

TEST(Watchdog, a_pause_of_the_machine_is_no_spin) {
  constexpr int64_t ms = 1'000'000, bound = 2000 * ms;
  HeartbeatWatch watch;
  EXPECT_FALSE(spins(watch, 1, 1, 50 * ms, bound));
  for (int64_t now = 9000 * ms; now < 11'000 * ms; now += 50 * ms)
    ASSERT_FALSE(spins(watch, 1, 1, now, bound)) << now;
  EXPECT_TRUE(spins(watch, 1, 1, 11'000 * ms, bound));
}

TEST(LeaseTable, only_expired_leases_make_room) {
  static LeaseTable table{};
  EXPECT_FALSE(table.set_folder("/sys/fs/cgroup/system.slice"));
  EXPECT_FALSE(table.grant(std::string(100, 'x'), 100, 0));
  for (uint32_t i = 0; i < leases_max; ++i) EXPECT_TRUE(table.grant(std::to_string(i), 100 + i, 0));
  EXPECT_FALSE(table.grant("more", 500, 99));
  EXPECT_TRUE(table.grant("more", 500, 100));
  EXPECT_TRUE(table.grant("more", 400, 100));
  EXPECT_EQ(table.deadline_of("more"), 500);
  EXPECT_EQ(table.deadline_of("0"), 0);
}

TEST(LeaseTable, slices_have_the_leases_of_their_pods) {
  static LeaseTable table{};
  EXPECT_TRUE(table.set_folder("/sys/fs/cgroup/n.slice/n-lease_bound.slice"));
  table.grant("a-b", 100, 0);
  EXPECT_EQ(table.deadline_of_cgroup("poda-b"), 100);
  EXPECT_EQ(table.deadline_of_cgroup("a-b"), 0);
  EXPECT_EQ(table.deadline_of_cgroup("n-lease_bound-poda_b.slice"), 100);
  for (const std::string& other :
       {std::string("n-poda_b_c"), {"n-"}, {""}, "pod" + std::string(200, 'a')})
    EXPECT_EQ(table.deadline_of_cgroup(other + ".slice"), 0);
}

TEST(GuardPage, a_long_path_keeps_its_end) {
  static Page page{};
  page.slots[0].begin(std::string(500, 'a') + "/end", 1, 2);
  EXPECT_EQ(std::string_view(page.slots[0].actor).size(), actor_bytes_max - 1);
  EXPECT_TRUE(std::string_view(page.slots[0].actor).ends_with("/end"));
}

}  // namespace
}  // namespace shoal::guard
