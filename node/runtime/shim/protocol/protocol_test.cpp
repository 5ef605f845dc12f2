#include "node/runtime/shim/protocol/protocol.hpp"

#include <gtest/gtest.h>

#include "node/runtime/shim/protocol/cgroup_layout.hpp"

namespace shoal::shim {
namespace {

using runtime::SandboxStatus;

TEST(Protocol, a_request_survives_a_round_trip_and_any_truncation_is_refused) {
  runtime::ContainerSpec spec;
  spec.name = "app";
  spec.env = {{"B", "1"}, {"A", "2"}, {"B", "3"}};
  spec.run_as_user = 0;
  spec.mounts = {{"/h", "/c", true}};
  spec.termination_message_path = "";
  const std::string bytes = encode(Request{9, Start{spec_version, spec}});
  Request back;
  ASSERT_TRUE(decode(bytes, back));
  const runtime::ContainerSpec& read = std::get<Start>(back.call).spec;
  EXPECT_EQ(read.env, spec.env);
  EXPECT_EQ(read.mounts.at(0).container_path, "/c");
  EXPECT_EQ(read.termination_message_path, "");
  EXPECT_EQ(read.run_as_user, 0u);
  EXPECT_FALSE(read.run_as_group);
  for (size_t cut = 0; cut < bytes.size(); ++cut)
    EXPECT_FALSE(decode(std::string_view(bytes).substr(0, cut), back)) << cut;
}

TEST(Protocol, a_state_that_no_correct_shim_reports_is_not_plausible) {
  const auto plausible_after = [](auto change) {
    SandboxStatus pod{.uid = "u", .ip = "10.0.0.1", .containers = {{.name = "app"}}};
    change(pod);
    return is_plausible(pod, "u");
  };
  const auto with_attempts = [](size_t count) {
    return [count](SandboxStatus& pod) { pod.containers.resize(count, pod.containers[0]); };
  };
  EXPECT_TRUE(plausible_after(with_attempts(attempts_per_pod_max)));
  EXPECT_FALSE(plausible_after(with_attempts(attempts_per_pod_max + 1)));
  EXPECT_FALSE(plausible_after([](auto& pod) { pod.uid = "other"; }));
  EXPECT_FALSE(plausible_after([](auto& pod) { pod.ip = "10.0.0.1\nx"; }));
  EXPECT_FALSE(plausible_after([](auto& pod) { pod.containers[0].name = "a/b"; }));
  EXPECT_FALSE(plausible_after([](auto& pod) { pod.containers[0].started = WallTime::min(); }));
  EXPECT_FALSE(plausible_after([](auto& pod) { pod.containers[0].exit.message.resize(4097); }));
}

TEST(Protocol, frames_are_reassembled_however_the_input_is_split) {
  FrameReader reader;
  std::vector<std::string> got;
  for (char byte : frame_of("abc") + frame_of("d")) {
    reader.feed({&byte, 1});
    for (std::string message; reader.next(message);) got.push_back(message);
  }
  EXPECT_EQ(got, (std::vector<std::string>{"abc", "d"}));
}

TEST(Protocol, a_frame_out_of_bounds_breaks_the_connection) {
  for (const size_t size : {size_t{0}, frame_bytes_max, frame_bytes_max + 1}) {
    FrameReader reader;
    reader.feed(frame_of(std::string(size, 'x')));
    std::string message;
    EXPECT_EQ(reader.next(message), size == frame_bytes_max);
    EXPECT_EQ(reader.broken(), size != frame_bytes_max);
  }
}

constexpr const char* hybrid =
    "cgroup /sys/fs/cgroup/cpu,cpuacct cgroup rw,cpu,cpuacct 0 0\n"
    "cgroup /sys/fs/cgroup/memory cgroup rw,relatime,memory 0 0\n"
    "cgroup /sys/fs/cgroup/systemd cgroup rw,name=systemd 0 0\n"
    "cgroup2 /sys/fs/cgroup/unified cgroup2 rw 0 0\n";

TEST(CgroupLayout, hybrid_machines_use_version_1) {
  CgroupLayout layout = cgroup_layout(hybrid);
  EXPECT_EQ(layout.version, CgroupVersion::v1);
  EXPECT_EQ(layout.cpuacct, "/sys/fs/cgroup/cpu,cpuacct");
  EXPECT_EQ(layout.pids, "");
  EXPECT_EQ(layout.roots().size(), 2u);
  EXPECT_EQ(oom_file(layout, "/a"), "/sys/fs/cgroup/memory/a/memory.oom_control");
}

TEST(CgroupLayout, pure_version_2_and_none) {
  CgroupLayout layout = cgroup_layout("cgroup2 /sys/fs/cgroup cgroup2 rw 0 0\n");
  EXPECT_EQ(layout.version, CgroupVersion::v2);
  EXPECT_EQ(layout.roots(), std::vector<std::string>{"/sys/fs/cgroup"});
  EXPECT_EQ(cgroup_layout("proc /proc proc rw 0 0\ngarbage").version, CgroupVersion::none);
}

TEST(CgroupLayout, limits_become_writes) {
  runtime::Resources limits;
  EXPECT_TRUE(limit_writes(cgroup_layout(hybrid), "/p", limits).empty());
  limits.cpu_shares = 1024;
  limits.cpu_quota_us = 500;
  limits.memory_limit_bytes = 64;
  limits.pids_limit = 9;
  std::string cpu = "/sys/fs/cgroup/cpu,cpuacct/p/", v2 = "/c/p/";
  EXPECT_EQ(limit_writes(cgroup_layout(hybrid), "/p", limits),
            (std::vector<CgroupWrite>{{cpu + "cpu.shares", "1024"},
                                      {cpu + "cpu.cfs_period_us", "100000"},
                                      {cpu + "cpu.cfs_quota_us", "1000"},
                                      {"/sys/fs/cgroup/memory/p/memory.limit_in_bytes", "64"}}));
  EXPECT_EQ(limit_writes(cgroup_layout("cgroup2 /c cgroup2 rw 0 0"), "/p", limits),
            (std::vector<CgroupWrite>{{v2 + "cpu.weight", "39"},
                                      {v2 + "cpu.max", "1000 100000"},
                                      {v2 + "memory.max", "64"},
                                      {v2 + "pids.max", "9"}}));
}

TEST(CgroupLayout, numbers_are_found_by_their_whole_key) {
  EXPECT_EQ(oom_kills("oom_kill_disable 0\nunder_oom 0\noom_kill 2\n"), 2);
  EXPECT_EQ(oom_kills("oom_kill_disable 1\n"), 0);
  EXPECT_EQ(container_cgroup("/n1", "u", "app", 3), "/n1/podu/app.3");
}

}  // namespace
}  // namespace shoal::shim
