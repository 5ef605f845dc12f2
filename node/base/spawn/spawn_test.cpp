#include "node/base/spawn/spawn.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "schema/base/files.hpp"

namespace shoal::node {
namespace {

// Runs the program to its end, and returns its standard output.
std::string output_of(Spawn spawn) {
  const int output = memfd_create("output", MFD_CLOEXEC);
  spawn.files[STDOUT_FILENO] = output;
  const auto pid = spawn_program(spawn);
  if (pid.ok()) waitpid(*pid, nullptr, 0);
  const std::string text = read_file("/proc/self/fd/" + std::to_string(output));
  close(output);
  return pid.ok() ? text : pid.status().message();
}

TEST(Spawn, passes_only_the_named_descriptors) {
  const int unnamed = fcntl(STDOUT_FILENO, F_DUPFD, 50);
  EXPECT_EQ(output_of({{"readlink", "/proc/self/fd/" + std::to_string(unnamed)}}), "");
  close(unnamed);
  // The caller's descriptor 1 is replaced before it is needed as descriptor 3.
  EXPECT_EQ(output_of({.command = {"sh", "-c", "test /proc/$$/fd/3 -ef /proc/$PPID/fd/1 && pwd"},
                       .files = {null_device, 1, 2, 1},
                       .folder = "/"}),
            "/\n");
}

TEST(Spawn, unblocks_signals_and_restores_sigpipe) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const auto on_pipe = signal(SIGPIPE, SIG_IGN), on_hangup = signal(SIGHUP, SIG_IGN);
  const auto has = [](const std::string& set, int number, Spawn::Leads leads) {
    const std::string status = output_of({.command = {"cat", "/proc/self/status"}, .leads = leads});
    return (std::stoull(status.substr(status.find(set) + 8), nullptr, 16) >> (number - 1) & 1) != 0;
  };
  EXPECT_FALSE(has("SigBlk:", SIGTERM, Spawn::Leads::nothing));
  EXPECT_FALSE(has("SigIgn:", SIGPIPE, Spawn::Leads::nothing));
  EXPECT_TRUE(has("SigIgn:", SIGHUP, Spawn::Leads::nothing));
  EXPECT_FALSE(has("SigIgn:", SIGHUP, Spawn::Leads::session));
  signal(SIGPIPE, on_pipe);
  signal(SIGHUP, on_hangup);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

TEST(Spawn, sets_the_environment_and_reports_a_missing_program) {
  EXPECT_EQ(output_of({.command = {"env"}, .environment = no_variables}), "");
  EXPECT_NE(output_of({{"env"}}), "");
  EXPECT_EQ(spawn_program({{"/no/such/program"}}).status().code(), Code::not_found);
}

TEST(Spawn, refuses_a_file_that_could_not_be_opened) {
  EXPECT_FALSE(spawn_program({.command = {"true"}, .files = {0, -1, 2}}).ok());
}

}  // namespace
}  // namespace shoal::node
