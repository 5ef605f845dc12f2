#include <gtest/gtest.h>

#include "node/agent/plugins/rules/use_tracker.hpp"
#include "schema/base/random.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::plugins {
namespace {

Use use(const std::string& pod, const std::string& volume, const std::string& driver = "a") {
  return {pod, {DriverType::csi, driver}, volume, "/target", "/staging", true};
}

TEST(UseTracker, runs_one_job_for_a_volume_and_few_for_a_driver) {
  UseTracker tracker;
  for (size_t i = 0; i < jobs_per_driver_max; ++i) {
    ASSERT_TRUE(tracker.may_start(use("p", std::to_string(i)), false, {}));
    tracker.start(use("p", std::to_string(i)), false, {});
    EXPECT_FALSE(tracker.may_start(use("q", "0"), true, {}));
  }
  EXPECT_FALSE(tracker.may_start(use("p", "more"), false, {}));
  EXPECT_TRUE(tracker.may_start(use("p", "0", "b"), false, {}));
  // Jobs that hang hold only their own volumes.
  EXPECT_TRUE(tracker.may_start(use("p", "more"), false, MonoTime(job_overdue)));
  EXPECT_FALSE(tracker.may_start(use("q", "0"), false, MonoTime(job_overdue)));
}

TEST(UseTracker, backs_off_until_the_driver_returns_or_the_pod_leaves) {
  UseTracker tracker;
  const Use failing = use("p", "v");
  for (int i = 0; i < 100; ++i) {
    tracker.start(failing, false, {});
    tracker.finish(failing, {Status(Code::invalid, "no")}, {});
  }
  EXPECT_FALSE(tracker.may_start(failing, false, MonoTime(retry_max - retry_min)));
  EXPECT_TRUE(tracker.may_start(failing, false, MonoTime(retry_max)));
  EXPECT_TRUE(tracker.may_start(failing, true, {}));
  tracker.end_backoff(failing.driver);
  EXPECT_TRUE(tracker.may_start(failing, false, {}));
}

TEST(UseTracker, lets_a_pod_that_never_started_unstage_what_another_has_staged) {
  UseTracker tracker;
  const Use first = use("p", "v"), second = use("q", "v");
  tracker.restore(first);
  tracker.start(second, false, {});
  tracker.finish(second, {Status(Code::invalid, "no")}, {});
  tracker.start(first, true, {});
  tracker.finish(first, {}, {});
  const auto calls =
      plan_tear_down(second, {.stages = true}, tracker.find(second)->last.progress, true);
  ASSERT_EQ(calls.size(), 2u);
  EXPECT_TRUE(calls[0].may_fail);
  EXPECT_EQ(calls[1].method, "NodeUnstageVolume");
  EXPECT_FALSE(calls[1].may_fail);
}

TEST(Messages, damaged_bytes_never_become_another_record_or_a_path) {
  const Use original = use("p", "v");
  ASSERT_EQ(*decode_use(encode_use(original)), original);
  const registration::PluginDescription described{"CSIPlugin", "a.b", "", {"1.0"}};
  const std::string info = protobuf::print(described);
  ASSERT_TRUE(read_plugin(described, "/socket").ok());
  Random random(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string bytes = i % 2 ? info : encode_use(original);
    bytes[random.below(bytes.size())] = char(random.next());
    if (i % 3 == 0) bytes.resize(random.below(bytes.size()));
    const auto record = decode_use(bytes);
    EXPECT_TRUE(!record.ok() || *record == original);
    const auto parsed = protobuf::parse<registration::PluginDescription>(bytes);
    const auto plugin = parsed.ok() ? read_plugin(*parsed, "/socket") : parsed.status();
    EXPECT_TRUE(!plugin.ok() || plugin->driver.name.find('/') == std::string::npos);
    (void)read_claim_response(original, {}, bytes);
  }
}

std::string mount_line(const std::string& server, bool read_only = false) {
  Need need{.use = use("p", "v"), .entries = {{"v", read_only}}};
  need.spec.nfs.emplace().server = server;
  need.spec.nfs->path = "/a";
  need.spec.mountOptions = {"rw", "bg"};
  const auto command = nfs_mount_command(need);
  return command.ok() ? command->at(1) + " " + command->back() : "refused";
}

TEST(NfsCommand, takes_only_a_host_as_the_server_and_has_the_last_word_on_options) {
  EXPECT_EQ(mount_line("nas.test"), "nas.test:/a nodev,rw,bg,fg,retry=0");
  EXPECT_EQ(mount_line("fd00::1", true), "[fd00::1]:/a nodev,rw,bg,ro,fg,retry=0");
  EXPECT_EQ(mount_line("[fd00::1]"), mount_line("fd00::1"));
  for (const char* server : {"-oremount", "a,addr=b", "a b", "/etc"})
    EXPECT_EQ(mount_line(server), "refused") << server;
}

TEST(Prepared, gives_a_container_only_the_devices_of_its_requests) {
  const Prepared prepared{.devices = {{"claim", {{"gpu/large"}, {"x/y=gpu"}}},
                                      {"claim", {{"nic"}, {"x/y=nic"}}},
                                      {"claim", {{}, {"x/y=common"}}},
                                      {"other", {{}, {"x/y=other"}}}}};
  core::Container container;
  container.resources.claims = {{"claim", "gpu"}};
  runtime::ContainerSpec spec;
  ASSERT_TRUE(add_devices(prepared, container, spec).ok());
  EXPECT_EQ(spec.cdi_devices, (std::vector<std::string>{"x/y=gpu", "x/y=common"}));
}

}  // namespace
}  // namespace shoal::plugins
