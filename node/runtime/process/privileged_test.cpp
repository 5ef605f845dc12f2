// Tests features that require root: users, addresses and limits.

#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include <fstream>
#include <thread>

#include "node/runtime/process/runtime_fixture.hpp"

namespace shoal::runtime {
namespace {

// The runtime needs its own network namespace, like that of a node. The test's thread therefore
// enters a new one before it starts the driver's thread.
class AsRoot : public RealShims {
 protected:
  void SetUp() override {
    if (geteuid() != 0 || unshare(CLONE_NEWNET) != 0) FAIL() << "needs root";
    shim::write_file("/proc/sys/net/ipv4/ip_forward", "1");
    RealShims::SetUp();
  }
  void TearDown() override {
    if (runtime_) RealShims::TearDown();
  }
  Status wait_until_reported(const std::string& text, const std::string& name = "app") {
    for (int i = 0; i < 500; ++i, usleep(10'000))
      if (reported(name).find(text) != std::string::npos) return {};
    return Status(Code::timeout, "it said: " + reported(name));
  }
  std::string ask(const std::string& from_name, const std::string& url) {
    std::string code =
        "import urllib.request as u; print(u.urlopen('" + url + "',timeout=3).read())";
    auto got = exec({"u1", from_name, 0}, {"python3", "-c", code});
    return got.ok() ? got->output : got.status().to_string();
  }
};

TEST_F(AsRoot, volumes_appear_where_they_are_asked_for_and_the_host_does_not_change) {
  std::ofstream(dir_ + "/volume/index.html") << "from a ConfigMap";
  SandboxSpec pod = sandbox("u1");
  ASSERT_TRUE(run(pod).ok());
  std::string mine = "/etc/" + name_;
  ContainerSpec spec =
      shell("cat /brand/new/place/index.html; echo; cat " + mine + "/x/index.html; echo; " +
            "for file in /brand/new/place/w " + mine + ".file /usr/" + name_ + " /tmp/w; do " +
            "touch $file 2>/dev/null && echo $file; done; ls -d /etc/passwd /var/lib 2>/dev/null");
  spec.mounts = {{dir_ + "/volume", "/brand/new/place", true}, {dir_ + "/volume", mine + "/x"}};
  ASSERT_EQ(start("u1", spec), Status());
  exit_of();
  EXPECT_EQ(reported(),
            "from a ConfigMap\nfrom a ConfigMap\n" + mine + ".file\n/tmp/w\n/etc/passwd\n");
  EXPECT_FALSE(std::filesystem::exists("/brand"));
  EXPECT_FALSE(std::filesystem::exists(mine));
  EXPECT_FALSE(std::filesystem::exists("/etc/" + name_ + ".file"));
}

TEST_F(AsRoot, sees_all_file_systems_of_the_host) {
  const std::string top = "/var/tmp/" + name_;
  std::string last = top;
  for (int i = 0; i < 70; ++i) {
    if (i > 0) last = top + "/" + std::to_string(i);
    std::filesystem::create_directories(last);
    EXPECT_EQ(mount("test", last.c_str(), "tmpfs", 0, nullptr), 0);
  }
  std::ofstream(last + "/file") << "the last one\n";
  EXPECT_TRUE(run(sandbox("u1")).ok());
  EXPECT_EQ(start("u1", shell("cat " + last + "/file")), Status());
  EXPECT_EQ(exit_of().code, 0);
  EXPECT_EQ(reported(), "the last one\n");
  umount2(top.c_str(), MNT_DETACH);
  rmdir(top.c_str());
}

TEST_F(AsRoot, pods_have_addresses_and_reach_each_other) {
  std::ofstream(dir_ + "/volume/index.html") << "served";
  SandboxSpec first = sandbox("u1"), second = sandbox("u2");
  first.ip = "10.244.7.2";
  second.ip = "10.244.7.3";
  auto begin = std::chrono::steady_clock::now();
  ASSERT_EQ(*run(first), "10.244.7.2");
  ContainerSpec client = shell("exec sleep 60", "client");
  ASSERT_EQ(start("u1", client), Status());
  auto took = std::chrono::steady_clock::now() - begin;
  printf("sandbox with address and first container: %.1f ms\n",
         std::chrono::duration<double, std::milli>(took).count());
  ASSERT_TRUE(run(second).ok());
  ContainerSpec server;
  server.name = "server";
  server.log_path = dir_ + "/logs/server.log";
  server.command = {"python3", "-u", "-m", "http.server", "8080", "--bind", "0.0.0.0"};
  server.working_dir = "/srv/www";
  server.mounts = {{dir_ + "/volume", "/srv/www", true}};
  ASSERT_EQ(start("u2", server), Status());
  ASSERT_EQ(wait_until_reported("Serving HTTP", "server"), Status());
  EXPECT_EQ(ask("client", "http://10.244.7.3:8080/"), "b'served'\n");
}

TEST_F(AsRoot, a_program_has_the_groups_it_is_given) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec spec = shell("id -G");
  spec.groups = {2001, 2002};
  ASSERT_EQ(start("u1", spec), Status());
  EXPECT_EQ(exit_of().code, 0);
  EXPECT_EQ(reported(), "0 2001 2002\n");
}

TEST_F(AsRoot, a_pod_has_its_own_hosts_and_resolver) {
  SandboxSpec pod = sandbox("u1");
  pod.hostname = "front";
  pod.domain = "shop.default.svc.cluster.local";
  pod.host_aliases = {{"192.0.2.9", "one\ttwo"}};
  pod.resolver = {{"192.0.2.53"}, {"a.test", "b.test"}};
  ASSERT_TRUE(run(pod).ok());
  ASSERT_EQ(start("u1", shell("grep -E 'front|two' /etc/hosts; cat /etc/resolv.conf; "
                              "grep -c \"^127.0.0.1.$(hostname)$\" /etc/hosts")),
            Status());
  EXPECT_EQ(exit_of().code, 0);
  EXPECT_EQ(reported(),
            "127.0.0.1\tfront.shop.default.svc.cluster.local\tfront\n192.0.2.9\tone\ttwo\n"
            "search a.test b.test\nnameserver 192.0.2.53\n1\n");
}

TEST_F(AsRoot, a_sandbox_that_cannot_be_made_leaves_no_shim) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  SandboxSpec odd = sandbox("u2");
  odd.ip = "10.244.7";
  EXPECT_NE(run(odd).status().message().find("address 10.244.7"), std::string::npos);
  EXPECT_TRUE(std::filesystem::exists(dir_ + "/pods/u1/shim"));
  EXPECT_FALSE(std::filesystem::exists(dir_ + "/pods/u2/shim")) << "its shim must be removed";
}

TEST_F(AsRoot, a_pod_shares_all_namespaces_of_the_node_except_the_network) {
  const std::string show = "cd /proc/self/ns; readlink net ipc pid";
  auto own = [](const std::string& name) {
    return std::filesystem::read_symlink("/proc/thread-self/ns/" + name).string() + "\n";
  };
  SandboxSpec shares = sandbox("u1");
  shares.host_network = true;
  ASSERT_TRUE(run(shares).ok());
  ASSERT_TRUE(run(sandbox("u2")).ok());
  ASSERT_EQ(start("u1", shell(show, "shares")), Status());
  ASSERT_EQ(start("u2", shell(show, "alone")), Status());
  exit_of("shares");
  exit_of("alone");
  EXPECT_EQ(reported("shares"), own("net") + own("ipc") + own("pid"));
  EXPECT_FALSE(reported("alone").starts_with(own("net")));
  EXPECT_TRUE(reported("alone").ends_with(own("ipc") + own("pid")));
}

TEST_F(AsRoot, a_container_beyond_its_memory_is_reported_oom_killed) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec hog = shell("exec python3 -c \"x = bytearray(200<<20)\"");
  hog.resources.memory_limit_bytes = 32 << 20;
  ASSERT_EQ(start("u1", hog), Status());
  Exit exit = exit_of();
  EXPECT_EQ(exit.code, 137);
  EXPECT_TRUE(exit.oom_killed);
}

TEST_F(AsRoot, the_number_of_processes_is_limited) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ContainerSpec forks = shell("for i in 1 2 3 4 5 6 7 8 9; do sleep 5 & done; echo all; exit 0");
  forks.resources.pids_limit = 6;
  ASSERT_EQ(start("u1", forks), Status());
  EXPECT_NE(exit_of().code, 0);
  EXPECT_EQ(reported().find("all\n"), std::string::npos);
}

TEST_F(AsRoot, statistics_come_from_the_cgroups) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_EQ(
      start("u1",
            shell("i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done; sleep 60 & echo ready; wait")),
      Status());
  ASSERT_EQ(wait_until_reported("ready"), Status());
  auto stats = call(ReadStats{"u1"});
  ASSERT_TRUE(stats.ok());
  ASSERT_EQ(stats->size(), 1u);
  EXPECT_EQ(stats->at(0).name, "app");
  EXPECT_GT(stats->at(0).cpu_usage_ns, 1'000'000u);
  EXPECT_GT(stats->at(0).memory_working_set_bytes, 0u);
  EXPECT_EQ(stats->at(0).pids, 3u) << "init, sh and sleep";
}

TEST_F(AsRoot, a_removal_kills_what_has_survived_the_shim_and_the_first_process) {
  ASSERT_TRUE(run(sandbox("u1")).ok());
  ASSERT_EQ(start("u1", shell("sleep 600 & echo $!; wait")), Status());
  ASSERT_EQ(wait_until_reported("\n"), Status());
  const pid_t init = pid_t(list().at(0).containers.at(0).pid);
  kill(init, SIGSTOP);
  kill(shim_of("u1"), SIGKILL);
  EXPECT_TRUE(exit_of().lost);
  kill(init, SIGKILL);
  EXPECT_TRUE(runs(reported()));
  ASSERT_TRUE(remove("u1").ok());
  EXPECT_FALSE(runs(reported()));
}

}  // namespace
}  // namespace shoal::runtime
