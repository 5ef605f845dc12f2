// The state of a container must not depend on how its parent process was started.

#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <thread>

#include "node/runtime/process/runtime_fixture.hpp"

namespace shoal::runtime {
namespace {

// Gives this process and its later threads unusual settings that containers must not inherit.
class OddParent {
 public:
  OddParent() {
    umask_ = umask(077);
    for (int number : ignored) signal(number, SIG_IGN);
    setenv("SHOAL_TEST_SECRET", "leaked", 1);
    open_file_ = dup(0);  // NOLINT(android-cloexec-dup): exec must not close it
    oom_score_ = shim::read_file("/proc/self/oom_score_adj");
    shim::write_file("/proc/self/oom_score_adj", "321");
  }
  ~OddParent() {
    umask(umask_);
    for (int number : ignored) signal(number, SIG_DFL);
    unsetenv("SHOAL_TEST_SECRET");
    close(open_file_);
    shim::write_file("/proc/self/oom_score_adj", oom_score_);
  }

 private:
  static constexpr int ignored[] = {SIGPIPE, SIGUSR1, 50};
  mode_t umask_;
  int open_file_;
  std::string oom_score_;
};

class InheritedState : public RealShims {
 protected:
  // The runtime's thread inherits the settings of the thread that creates it.
  void SetUp() override {
    odd_.emplace();
    std::thread([this] {
      setpriority(PRIO_PROCESS, id_t(gettid()), 7);
      sigset_t all;
      sigfillset(&all);
      pthread_sigmask(SIG_SETMASK, &all, nullptr);
      RealShims::SetUp();
    }).join();
  }
  void TearDown() override {
    RealShims::TearDown();
    odd_.reset();
  }
  std::optional<OddParent> odd_;
};

TEST_F(InheritedState, a_container_sees_nothing_of_its_nodes_process) {
  if (!is_root()) FAIL() << "without root a priority cannot be raised again";
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell(
      "umask; nice; cat /proc/self/oom_score_adj; ls /proc/self/fd | wc -l;"
      "grep -E '^(SigBlk|SigIgn)' /proc/self/status | tr -d '\\t';"
      "cat /proc/$$/environ /proc/$PPID/environ | grep -ac SHOAL_TEST_SECRET; cut -d: -f3 "
      "/proc/self/cgroup | "
      "grep -c " +
      name_);
  ASSERT_EQ(start("u1", spec), Status());
  exit_of();
  std::string cgroups = reported().substr(reported().rfind('\n', reported().size() - 2) + 1);
  EXPECT_EQ(reported(),
            "0022\n0\n0\n"
            "4\n"  // standard input, output, error, and the folder that ls reads
            "SigBlk:0000000000000000\nSigIgn:0000000000000000\n"
            "0\n" +
                cgroups);
  EXPECT_NE(cgroups, "0\n");
}

TEST_F(InheritedState, a_container_of_another_user_starts_and_can_write) {
  if (!is_root()) FAIL() << "needs root";
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("id -u; id -g; echo out > /dev/stdout; echo tmp > /tmp/x; cat /tmp/x");
  spec.run_as_user = 1234;
  spec.run_as_group = 5678;
  spec.working_dir = "/srv/" + name_;
  ASSERT_EQ(start("u1", spec), Status());
  EXPECT_EQ(exit_of().code, 0);
  EXPECT_EQ(reported(), "1234\n5678\nout\ntmp\n");
  ContainerSpec waits = shell("exec sleep 60", "waits");
  waits.run_as_user = 1234;
  ASSERT_EQ(start("u1", waits), Status());
  auto ran = exec({"u1", "waits", 0}, {"sh", "-c", "id -u; umask; echo out > /dev/stdout"});
  ASSERT_TRUE(ran.ok()) << ran.status().to_string();
  EXPECT_EQ(ran->output, "1234\n0022\nout\n");
}

}  // namespace
}  // namespace shoal::runtime
