// Runs real programs with real shims, with or without root. Each test removes what it has created.

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <fstream>

#include "actors/runtime/services/io_loop.hpp"
#include "node/runtime/process/runtime_fixture.hpp"
#include "node/runtime/shim/host/log_files.hpp"

namespace shoal::runtime {
namespace {

TEST_F(RealShims, an_exit_code_and_the_output_are_reported) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec =
      shell("echo hello $WHO; echo oops >&2; echo bye > /dev/termination-log; exit 7");
  spec.env = {{"WHO", "world"}};
  ASSERT_EQ(start("u1", spec), Status());
  Exit exit = exit_of();
  EXPECT_EQ(exit.code, 7);
  EXPECT_EQ(exit.signal, 0);
  EXPECT_LE(exit.started, exit.finished);
  EXPECT_NE(log().find(" stdout F hello world\n"), std::string::npos) << log();
  EXPECT_NE(log().find(" stderr F oops\n"), std::string::npos) << log();
  EXPECT_EQ(exit.message, "bye\n");
  ASSERT_EQ(list().size(), 1u);
  ASSERT_EQ(list()[0].containers.size(), 1u);
  EXPECT_EQ(list()[0].containers[0].state, ContainerState::exited);
  EXPECT_EQ(list()[0].containers[0].exit.code, 7);
}

TEST_F(RealShims, a_missing_program_is_refused_with_the_reason) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("");
  spec.command = {"/no/such/program"};
  Status status = start("u1", spec);
  EXPECT_EQ(status.code(), Code::invalid);
  EXPECT_NE(status.message().find("No such file"), std::string::npos) << status.message();
  EXPECT_EQ(start("u2", shell("true")).code(), Code::not_found);
}

TEST_F(RealShims, a_shim_that_cannot_be_started_leaves_no_folder) {
  const std::string link = dir_ + "/shoal-shim";
  std::filesystem::create_symlink(SHOAL_SHIM, link);
  auto opened =
      open_process_driver({.pool = pool_.get(), .shim_path = link, .pods_dir = dir_ + "/pods"});
  ASSERT_TRUE(opened.ok()) << opened.status().to_string();
  runtime_ = std::move(*opened);
  std::filesystem::remove(link);
  EXPECT_FALSE(run(sandbox("u1")).ok());
  EXPECT_TRUE(remove("u1").ok());
  EXPECT_FALSE(std::filesystem::exists(dir_ + "/pods/u1/shim"));
}

TEST_F(RealShims, calls_are_idempotent) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(start("u1", shell("echo once; sleep 60")).ok());
  ASSERT_TRUE(start("u1", shell("echo once; sleep 60")).ok());
  for (int i = 0; i < 400 && log().empty(); ++i) usleep(10'000);
  EXPECT_TRUE(call(RemoveContainer{{"u1", "app", 0}}).ok());
  EXPECT_TRUE(call(RemoveContainer{{"u1", "app", 0}}).ok());
  EXPECT_EQ(exit_of().code, 137);
  EXPECT_TRUE(list()[0].containers.empty());
  EXPECT_EQ(reported(), "once\n");
  EXPECT_TRUE(remove("u1").ok());
  EXPECT_TRUE(remove("u1").ok());
}

TEST_F(RealShims, events_during_a_disconnect_are_reported_later) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(
      start("u1",
            shell("for i in 1 2 3 4 5 6 7 8; do echo line $i; sleep 0.05; done; exit 9", "ends"))
          .ok());
  ASSERT_TRUE(start("u1", shell("sleep 60", "stays")).ok());
  runtime_.reset();
  std::string record = dir_ + "/pods/u1/shim/ends.0.exit";
  for (int i = 0; i < 200 && !std::filesystem::exists(record); ++i) usleep(20'000);
  open();
  ASSERT_EQ(list().size(), 1u);
  std::vector<ContainerStatus> containers = list()[0].containers;
  ASSERT_EQ(containers.size(), 2u);
  EXPECT_EQ(containers[0].exit.code, 9);
  EXPECT_EQ(containers[1].state, ContainerState::running);
  EXPECT_EQ(reported("ends"), "line 1\nline 2\nline 3\nline 4\nline 5\nline 6\nline 7\nline 8\n");
  EXPECT_TRUE(stop({"u1", "stays", 0}, 0s).ok());
  EXPECT_EQ(exit_of("stays").code, 137);
}

TEST_F(RealShims, the_containers_of_a_killed_shim_die_and_are_reported_as_lost) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(start("u1", shell("exit 4", "done")).ok());
  EXPECT_EQ(exit_of("done").code, 4);
  ASSERT_TRUE(start("u1", shell("setsid sleep 600 & echo $!; wait", "runs")).ok());
  for (int i = 0; i < 2000 && log("runs").empty(); ++i) usleep(10'000);
  kill(shim_of("u1"), SIGKILL);
  for (int i = 0; i < 2000 && runs(reported("runs")); ++i) usleep(10'000);
  EXPECT_FALSE(runs(reported("runs")));
  Exit exit = exit_of("runs");
  EXPECT_EQ(exit.code, 137);
  EXPECT_TRUE(exit.lost);
  ASSERT_EQ(list().size(), 1u);
  EXPECT_FALSE(list()[0].ready);
  EXPECT_EQ(list()[0].containers[0].exit.code, 4);
  EXPECT_EQ(run(sandbox("u1")).status().code(), Code::conflict);
  ASSERT_TRUE(remove("u1").ok());
  EXPECT_TRUE(run(sandbox("u1")).ok());
}

TEST_F(RealShims, stop_sends_a_signal_and_kills_after_the_grace_period) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(
      start("u1", shell("trap 'exit 3' TERM; echo up; while :; do sleep 0.05; done", "kind")).ok());
  ASSERT_TRUE(
      start("u1", shell("trap '' TERM; echo up; while :; do sleep 0.05; done", "stubborn")).ok());
  ASSERT_TRUE(start("u1", shell("exec sleep 60", "plain")).ok());
  for (int i = 0; i < 400 && (log("kind").empty() || log("stubborn").empty()); ++i) usleep(10'000);
  EXPECT_TRUE(stop({"u1", "kind", 0}, 10s).ok());
  EXPECT_TRUE(stop({"u1", "stubborn", 0}, 300ms).ok());
  EXPECT_TRUE(stop({"u1", "plain", 0}, 10s).ok());
  EXPECT_EQ(exit_of("kind").code, 3);
  EXPECT_EQ(exit_of("plain").code, 143) << "a program without a handler ends by SIGTERM";
  Exit exit = exit_of("stubborn");
  EXPECT_EQ(exit.code, 137);
  EXPECT_GE(exit.finished - exit.started, 300ms);
}

TEST_F(RealShims, a_container_is_stopped_by_the_signal_it_wants) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("trap 'exit 3' QUIT; echo up; while :; do sleep 0.05; done");
  spec.stop_signal = SIGQUIT;
  ASSERT_TRUE(start("u1", spec).ok());
  for (int i = 0; i < 400 && log().empty(); ++i) usleep(10'000);
  EXPECT_TRUE(stop({"u1", "app", 0}, 10s).ok());
  EXPECT_EQ(exit_of().code, 3);
}

TEST_F(RealShims, the_end_of_the_log_explains_a_failure) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec fails = shell("seq 1 100; echo no such table >&2; exit 1");
  fails.message_from_log = true;
  ASSERT_TRUE(start("u1", fails).ok());
  std::string message = exit_of().message;
  EXPECT_TRUE(message.starts_with("22\n23\n")) << message;
  EXPECT_TRUE(message.ends_with("\n100\nno such table\n")) << message;
  ContainerSpec succeeds = shell("echo fine", "fine");
  succeeds.message_from_log = true;
  ASSERT_TRUE(start("u1", succeeds).ok());
  EXPECT_EQ(exit_of("fine").message, "");
}

TEST_F(RealShims, no_line_of_a_busy_container_is_lost) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(start("u1", shell("seq 1 200000; printf unfinished")).ok());
  EXPECT_EQ(exit_of().code, 0);
  std::string expected;
  for (int i = 1; i <= 200000; ++i) expected += std::to_string(i) + "\n";
  EXPECT_TRUE(reported() == expected + "unfinished\n");
  std::string read;
  for (uint64_t offset = 0;;) {
    auto chunk = call(ReadLogChunk{{"u1", "app", 0}, dir_ + "/logs/app.log", offset});
    ASSERT_TRUE(chunk.ok());
    read += chunk->bytes;
    offset = chunk->next_offset;
    if (chunk->at_end) break;
  }
  EXPECT_TRUE(read == log());
}

TEST_F(RealShims, a_log_is_rotated_and_read_across_its_files) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_TRUE(start("u1", shell("seq -f '%050.0f' 1 300000")).ok());
  EXPECT_EQ(exit_of().code, 0);
  const std::string path = dir_ + "/logs/app.log";
  ASSERT_GE(full_log_files(path).size(), 2u);
  size_t lines = 0;
  for (uint64_t offset = 0;;) {
    auto chunk = call(ReadLogChunk{{"u1", "app", 0}, path, offset});
    ASSERT_TRUE(chunk.ok());
    lines += static_cast<size_t>(std::count(chunk->bytes.begin(), chunk->bytes.end(), '\n'));
    offset = chunk->next_offset;
    if (chunk->at_end) break;
  }
  EXPECT_EQ(lines, 300000u);
}

TEST_F(RealShims, a_log_is_read_to_its_end_after_it_was_deleted) {
  const std::string path = dir_ + "/app.log";
  std::ofstream(path) << "one\n";
  const auto first = call(ReadLogChunk{{}, path, 0});
  ASSERT_TRUE(first.ok());
  std::ofstream(path, std::ios::app) << "two\n";
  std::filesystem::remove(path);
  EXPECT_EQ(call(ReadLogChunk{{}, path, first->next_offset}).status().code(), Code::not_found);
  EXPECT_EQ(call(ReadLogChunk{{}, path, first->next_offset, first->file})->bytes, "two\n");
}

// The start opens the file `errors`, and opening a FIFO blocks until it has a reader.
TEST_F(RealShims, a_shim_whose_start_blocks_delays_no_other_pod) {
  const std::string errors = dir_ + "/pods/slow/shim/errors";
  std::filesystem::create_directories(dir_ + "/pods/slow/shim");
  ASSERT_EQ(mkfifo(errors.c_str(), 0600), 0);
  ASSERT_EQ(::link(errors.c_str(), (dir_ + "/fifo").c_str()), 0);
  RunSandbox slow{std::make_shared<SandboxSpec>(sandbox("slow"))};
  RunSandbox other{std::make_shared<SandboxSpec>(sandbox("other"))};
  auto slow_made = expect(slow.reply), other_made = expect(other.reply);
  runtime_->serve(std::move(slow));
  runtime_->serve(std::move(other));
  EXPECT_EQ(other_made.wait_for(20s), std::future_status::ready);
  std::filesystem::remove(errors);
  const Fd reader(::open((dir_ + "/fifo").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  EXPECT_TRUE(slow_made.get().ok());
}

TEST_F(RealShims, exec_runs_commands_in_a_container_with_a_timeout) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("exec sleep 60");
  spec.env = {{"WHO", "me"}};
  ASSERT_TRUE(start("u1", spec).ok());
  auto ran = exec({"u1", "app", 0}, {"sh", "-c", "echo $WHO; echo err >&2; exit 5"});
  ASSERT_TRUE(ran.ok()) << ran.status().to_string();
  EXPECT_EQ(ran->exit_code, 5);
  EXPECT_EQ(ran->output, "me\nerr\n");
  auto slow = exec({"u1", "app", 0}, {"sleep", "60"}, 100ms);
  ASSERT_TRUE(slow.ok());
  EXPECT_TRUE(slow->timed_out);
  auto missing = exec({"u1", "app", 0}, {"/no/such/program"});
  EXPECT_NE(missing->exit_code, 0);
  EXPECT_EQ(exec({"u1", "other", 0}, {"true"}).status().code(), Code::not_found);
  auto loud = exec({"u1", "app", 0}, {"sh", "-c", "yes | head -c 100000"});
  EXPECT_EQ(loud->output.size(), exec_output_bytes_max);
}

TEST_F(RealShims, volumes_work_without_root_where_user_namespaces_do) {
  std::ofstream(dir_ + "/volume/key") << "value\n";
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("cat /brand/new/key /etc/web/key; cat /etc/hosts | grep -c pod-u1");
  spec.mounts = {{dir_ + "/volume", "/brand/new", true}, {dir_ + "/volume", "/etc/web", true}};
  ASSERT_EQ(start("u1", spec), Status());
  EXPECT_EQ(exit_of().code, 0);
  EXPECT_EQ(reported(), "value\nvalue\n1\n");
}

TEST_F(RealShims, many_containers_at_once) {
  constexpr int pods = 8, each = 6;
  for (int p = 0; p < pods; ++p) ASSERT_TRUE(run(sandbox("u" + std::to_string(p))).ok());
  for (int i = 0; i < each; ++i)
    for (int p = 0; p < pods; ++p)
      ASSERT_TRUE(start("u" + std::to_string(p),
                        shell("exit " + std::to_string(10 + i), "c" + std::to_string(i)))
                      .ok());
  for (int i = 0; i < each; ++i) EXPECT_EQ(exit_of("c" + std::to_string(i)).code, 10 + i);
  {
    Lock lock(mutex_);
    changed_.wait_for(lock, 20s,
                      [&]() REQUIRES(mutex_) { return exits_.size() >= size_t(pods) * each; });
    EXPECT_EQ(exits_.size(), size_t(pods * each));
  }
  EXPECT_EQ(list().size(), size_t(pods));
}

TEST_F(RealShims, a_container_ends_with_all_its_processes_even_without_a_cgroup) {
  SandboxSpec pod = sandbox("u1");
  pod.cgroup_parent.clear();
  ASSERT_TRUE(run(pod).ok());
  const std::string daemon =
      "setsid sh -c 'sleep 600 & echo $! > /tmp/pid; wait' & "
      "until [ -s /tmp/pid ]; do sleep 0.01; done; cat /tmp/pid; ";
  ASSERT_EQ(start("u1", shell(daemon + "wait", "killed")), Status());
  for (int i = 0; i < 2000 && log("killed").empty(); ++i) usleep(10'000);

  ASSERT_EQ(start("u1", shell(daemon + "exit 0", "exits")), Status());
  EXPECT_EQ(exit_of("exits").code, 0);
  EXPECT_FALSE(runs(reported("exits")));
  EXPECT_TRUE(runs(reported("killed")));

  EXPECT_TRUE(stop({"u1", "killed", 0}, 0s).ok());
  EXPECT_EQ(exit_of("killed").code, 137);
  EXPECT_FALSE(runs(reported("killed")));
}

TEST_F(RealShims, nothing_starts_without_a_protection_that_it_requires) {
  SandboxSpec pod = sandbox("u1");
  pod.requirements = {{Protection::user_namespace, "spec.hostUsers"}};
  EXPECT_TRUE(run(pod).status().message().starts_with("spec.hostUsers cannot be applied: "));
  EXPECT_TRUE(list().empty());
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("true");
  spec.requirements = {{Protection::apparmor, "appArmorProfile"}};
  EXPECT_EQ(start("u1", spec).code(), Code::invalid);
  spec = shell("true");
  spec.capabilities = 0;  // as a shoald of 0.1.0 asks for it
  EXPECT_EQ(start("u1", spec).code(), Code::invalid);
  EXPECT_TRUE(list().at(0).containers.empty());
}

TEST_F(RealShims, a_reset_loses_no_exit_and_takes_no_container_for_lost) {
  ASSERT_TRUE(run(sandbox("a")).ok());
  ASSERT_TRUE(start("a", shell("exec sleep 1000")).ok());
  ASSERT_TRUE(start("a", shell("exec sleep 1000", "other")).ok());
  const pid_t other = pid_t(list().at(0).containers.at(1).pid);
  ListSandboxes message;
  auto listed = expect(message.reply);
  runtime_->loop()->call([&] {
    runtime_->serve(std::move(message));
    runtime_->loop()->post([&] {
      kill(other, SIGKILL);
      while (kill(other, 0) == 0) std::this_thread::yield();
      runtime_->reset();
    });
  });
  EXPECT_EQ(listed.get().status().code(), Code::unavailable);
  EXPECT_EQ(exit_of("other").code, 137);
  EXPECT_EQ(list().at(0).containers.at(0).state, ContainerState::running);
}

}  // namespace
}  // namespace shoal::runtime
