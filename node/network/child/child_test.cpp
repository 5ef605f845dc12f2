#include "node/network/child/child.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <future>
#include <thread>

#include "node/guard/process_id.hpp"
#include "node/network/child/processes.hpp"

namespace shoal::network {
namespace {

// Answers each control request with the value of a Python expression.
constexpr const char* evaluator = R"(
import os, signal, socket
signal.signal(signal.SIGUSR2, signal.SIG_IGN)
control = socket.socket(fileno=3)
control.setblocking(True)
while True:
    with control.accept()[0] as link:
        try:
            link.sendall(str(eval(link.makefile().read())).encode())
        except OSError as error:
            link.sendall(error.strerror.encode())
)";

class Children : public testing::Test {
 protected:
  void SetUp() override {
    const auto free = open_socket({{INADDR_ANY, 0}});  // a test moves to all addresses
    sockaddr_in at{};
    socklen_t size = sizeof at;
    getsockname(free->get(), reinterpret_cast<sockaddr*>(&at), &size);
    spec_.sockets = {{{INADDR_LOOPBACK, ntohs(at.sin_port)}}};
    reopen();
  }
  void TearDown() override {
    child_.reset();
    remove_child(spec_.data_dir, spec_.name);
  }
  void reopen() {
    child_.reset();
    child_ = std::move(*Child::open(spec_));
  }
  Status start(const std::string& version, const std::string& code = evaluator) {
    return child_->start({"/usr/bin/python3", "-ISc", code}, version);
  }
  std::string value_of(const std::string& expression) {
    const auto answer = child_->ask(expression, std::chrono::seconds(60));
    return answer.ok() ? *answer : answer.status().message();
  }
  guard::ProcessId process() { return guard::identify(std::stoi(value_of("os.getpid()"))); }
  void wait_for_end(const guard::ProcessId& id) {
    for (; guard::state_of(id); child_->serving_version()) std::this_thread::sleep_for(5ms);
  }

  ChildSpec spec_{.name = "test",
                  .data_dir = "/tmp/shoal-child-test-" + std::to_string(getpid()),
                  .user = ingress_user,
                  .ready_request = "1"};
  std::unique_ptr<Child> child_;
};

TEST_F(Children, are_outdated_after_a_restart_if_a_library_was_replaced) {
  ASSERT_EQ(start("a").message(), "");
  ASSERT_TRUE(child_->write_file("libtest.so.3", "old").ok());
  ASSERT_EQ(value_of("len(kept := __import__('mmap').mmap(os.open('libtest.so.3', 0), 0, prot=1))"),
            "3");
  reopen();
  EXPECT_EQ(child_->serving_version(), "a");
  ASSERT_TRUE(child_->write_file("libtest.so.3", "new").ok());
  reopen();
  EXPECT_EQ(child_->serving_version(), "outdated");
}

TEST_F(Children, inherit_the_options_of_sanitizers) {
  setenv("UBSAN_OPTIONS", "print_stacktrace=1", 0);
  ASSERT_EQ(start("a").message(), "");
  EXPECT_EQ(value_of("os.environ['UBSAN_OPTIONS']"), getenv("UBSAN_OPTIONS"));
}

TEST_F(Children, have_no_privileges_and_only_read_their_files) {
  setenv("SHOAL_TEST_SECRET", "x", 1);
  ASSERT_TRUE(child_->write_file("note", "hello").ok());
  ASSERT_EQ(start("a").message(), "");
  EXPECT_NE(value_of("os.getuid()"), "0");
  EXPECT_EQ(value_of("open('note').read()"), "hello");
  EXPECT_EQ(value_of("'SHOAL_TEST_SECRET' in os.environ"), "False");
  const auto status = value_of("open('/proc/self/status').read()");
  EXPECT_NE(status.find("CapPrm:\t0000000000000000"), status.npos);
  EXPECT_NE(status.find("NoNewPrivs:\t1"), status.npos);
  if (geteuid() == 0) {
    for (const std::string call :
         {"open('note', 'w')", "open('new', 'w')", "os.listdir(os.getcwd()[:-6])"})
      EXPECT_EQ(value_of(call), "Permission denied") << call;
  }
}

TEST_F(Children, are_adopted_with_their_sockets_and_drained_by_a_successor) {
  ASSERT_EQ(start("a").message(), "");
  const auto first = process();
  const auto socket = value_of("os.fstat(4).st_ino");
  reopen();
  EXPECT_EQ(child_->serving_version(), "a");
  EXPECT_EQ(process(), first);
  ASSERT_EQ(start("b").message(), "");
  EXPECT_EQ(value_of("os.fstat(4).st_ino"), socket);
  wait_for_end(first);
  const auto second = process();
  remove_child(spec_.data_dir, spec_.name);
  EXPECT_FALSE(guard::state_of(second));
}

TEST_F(Children, end_if_shoald_dies_before_it_has_recorded_them) {
  const pid_t shoald = fork();
  if (shoald == 0) {
    // The kernel kills this process when it writes the record.
    const rlimit nothing{};
    for (const auto resource : {RLIMIT_CORE, RLIMIT_FSIZE}) setrlimit(resource, &nothing);
    signal(SIGXFSZ, SIG_DFL);
    (void)start("a");
    _exit(0);
  }
  int status = 0;
  waitpid(shoald, &status, 0);
  ASSERT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == SIGXFSZ) << status;
  reopen();
  for (int i = 0; !open_socket(spec_.sockets[0]).ok(); ++i, std::this_thread::sleep_for(10ms))
    ASSERT_LT(i, 3000) << "a process that nothing supervises still listens";
  EXPECT_EQ(start("b").message(), "");
}

TEST_F(Children, move_to_another_address_of_the_same_port) {
  ASSERT_EQ(start("a").message(), "");
  spec_.sockets[0].address.ip = INADDR_ANY;
  reopen();
  EXPECT_EQ(child_->serving_version(), "");
  while (!start("a").ok()) std::this_thread::sleep_for(5ms);
  EXPECT_EQ(value_of("socket.socket(fileno=os.dup(4)).getsockname()[0]"), "0.0.0.0");
}

TEST_F(Children, keep_serving_if_their_successor_fails) {
  ASSERT_EQ(start("a").message(), "");
  EXPECT_EQ(start("b", "raise SystemExit('bad line 7')").message(),
            "/usr/bin/python3 has ended with exit code 1: bad line 7");
  EXPECT_EQ(child_->serving_version(), "a");
  EXPECT_EQ(value_of("6 * 7"), "42");
  EXPECT_TRUE(child_->check({"/bin/true"}, 30s).ok());
  EXPECT_EQ(child_->check({"/bin/false"}, 30s).code(), Code::invalid);
  EXPECT_EQ(child_->check({"/bin/sleep", "20"}, 10ms).code(), Code::timeout);
}

TEST_F(Children, report_their_death_and_refuse_clients_if_they_cannot_start) {
  std::promise<void> ended;
  spec_.on_exit = [&] { ended.set_value(); };
  reopen();
  ASSERT_EQ(start("a").message(), "");
  guard::send_signal(process(), SIGKILL);
  ended.get_future().wait();
  EXPECT_EQ(child_->serving_version(), "");
  EXPECT_FALSE(open_socket(spec_.sockets[0]).ok()) << "connections wait for the next process";
  EXPECT_FALSE(start("a", "pass").ok());
  const auto taken = open_socket(spec_.sockets[0]);
  EXPECT_TRUE(taken.ok());
  EXPECT_TRUE(start("a").message().ends_with("Address already in use"));
}

TEST_F(Children, are_killed_if_they_drain_for_too_long) {
  spec_.drain_signal = SIGUSR2;
  spec_.drain_max = 1ms;
  reopen();
  ASSERT_EQ(start("a").message(), "");
  const auto first = process();
  ASSERT_EQ(start("b").message(), "");
  wait_for_end(first);
}

TEST_F(Children, drain_in_a_bounded_number) {
  spec_.drain_signal = SIGUSR2;
  spec_.drain_max = std::chrono::hours(1);
  reopen();
  std::vector<guard::ProcessId> all;
  for (int i = 0; i < 35; ++i) {
    ASSERT_EQ(start("a").message(), "");
    all.push_back(process());
  }
  EXPECT_EQ(std::ranges::count_if(all, [](auto id) { return guard::state_of(id).has_value(); }),
            33);
  EXPECT_TRUE(guard::state_of(all.front()));
}

}  // namespace
}  // namespace shoal::network
