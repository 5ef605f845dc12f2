// Cases that containerd does not produce on demand. cluster-tests/containers checks the others.

#include <gtest/gtest.h>

#include <random>

#include "node/runtime/cri/messages/requests.hpp"
#include "node/runtime/cri/messages/unused_images.hpp"

namespace shoal::runtime::cri {
namespace {

std::string response(State state, const char* reason, const std::string& message = "") {
  Message status;
  status.number(3, int(state)).number(7, 128).text(10, reason).text(11, message);
  return Message().message(1, status).map(2, {{"info", R"({"pid": 42})"}}).bytes();
}

TEST(CriResponses, an_interrupted_start_is_not_an_exit) {
  auto state = [](const char* message) {
    return read_container(response(State::exited, "StartError", message)).status.state;
  };
  EXPECT_EQ(state("failed to create containerd task: context canceled"), ContainerState::created);
  EXPECT_EQ(state("exec: \"context canceled\": not found"), ContainerState::exited);
}

TEST(CriResponses, reasons_of_exits) {
  EXPECT_TRUE(read_container(response(State::unknown, "")).status.exit.lost);
  EXPECT_TRUE(read_container(response(State(9), "")).status.exit.lost);
  EXPECT_TRUE(read_container(response(State::exited, "OOMKilled")).status.exit.oom_killed);
}

TEST(CriResponses, each_handler_has_its_own_cgroup_driver) {
  const std::string config = R"({"containerd": {"defaultRuntimeName": "a", "runtimes": {
    "a": {"runtimeType": "io.containerd.runc.v2", "options": {"SystemdCgroup": true}},
    "b": {"runtimeType": "io.containerd.runc.v2", "options": null},
    "c": {"runtimeType": "io.containerd.kata.v2"}}}})";
  const std::string status = Message().map(2, {{"config", config}}).bytes();
  EXPECT_EQ(read_cgroup_driver(status, ""), CgroupDriver::systemd);
  EXPECT_EQ(read_cgroup_driver(status, "b"), CgroupDriver::cgroupfs);
  EXPECT_FALSE(read_cgroup_driver(status, "c"));
  EXPECT_FALSE(read_cgroup_driver(status, "unknown"));
  EXPECT_FALSE(read_cgroup_driver("", ""));
}

TEST(CriResponses, damaged_bytes_give_bounded_values) {
  std::mt19937 random(1);
  const std::string good = response(State::exited, "Error", std::string(5000, 'x'));
  for (int round = 0; round < 5000; ++round) {
    std::string bytes = round % 8 ? good : good.substr(0, 40 + random() % 5000);
    bytes[random() % 24] = char(random());
    bytes[bytes.size() - 1 - random() % 24] = char(random());
    EXPECT_LE(read_container(bytes).status.exit.message.size(), termination_message_bytes_max);
    for (const auto& each : read_containers(bytes)) EXPECT_LE(each.state, State::unknown);
    read_sandboxes(bytes), read_images(bytes), read_stats(bytes), read_problem(bytes);
    read_used_images(bytes), read_cgroup_driver(bytes, "");
  }
}

TEST(CniConfig, keeps_the_plugins_that_others_have_chained) {
  const std::string own = cni_config("10.244.1.0/24", "/addresses", "");
  const std::string mesh = R"(,{"type":"mesh-cni","log_level":"info"}]})";
  const std::string chained = own.substr(0, own.rfind(']')) + mesh;
  EXPECT_EQ(cni_config("10.244.1.0/24", "/addresses", chained), chained);
  const std::string moved = cni_config("10.244.2.0/24", "/addresses", chained);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, mesh, moved);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"("subnet":"10.244.2.0/24")", moved);
  for (const char* damaged :
       {"{", "[]", R"({"plugins": 1})", R"({"plugins": [1, {"type": "ptp"}]})"})
    EXPECT_EQ(cni_config("10.244.1.0/24", "/addresses", damaged), own) << damaged;
}

TEST(UnusedImages, a_container_uses_the_images_of_its_volumes) {
  ContainerSpec spec;
  spec.mounts = {{.image = "a"}, {.host_path = "/host"}, {.image = "b"}};
  const Message request = create_container_request(spec, {});
  Message listed = Message().text(5, "own");
  for (const Fields& annotation : Fields(request.bytes()).message(2).repeated(10))
    listed.text(9, annotation.bytes());
  EXPECT_EQ(read_used_images(Message().message(1, listed).bytes()),
            (std::set<std::string>{"a", "b", "own"}));
}

TEST(UnusedImages, the_least_recently_used_are_removed_until_there_is_room) {
  using Ids = std::vector<std::string>;
  ImageDisk disk{.in_use = {"used", "digest of named"}, .capacity_bytes = 100, .used_bytes = 85};
  std::map<std::string, MonoTime> last_used = {{"gone", MonoTime()}};
  for (std::string id : {"used", "named", "pinned", "c", "b", "a", "new"}) {
    disk.images.push_back({{.id = id, .bytes = 4}, {"digest of " + id}, id == "pinned"});
    if (id != "new") last_used[id] = MonoTime(1s * disk.images.size());
  }
  auto removed = [&] { return images_to_remove(disk, {}, MonoTime(1000s), last_used); };
  EXPECT_EQ(removed(), Ids());
  disk.used_bytes = 86;
  EXPECT_EQ(removed(), (Ids{"c", "b"}));
  disk.used_bytes = 100;
  EXPECT_EQ(removed(), (Ids{"c", "b", "a"}));
  EXPECT_FALSE(last_used.contains("gone"));
}

TEST(CriResponses, protections_that_a_runtime_does_not_report_are_missing) {
  using enum Protection;
  const Protections old = read_protections("", "", {});
  EXPECT_TRUE(old.contains(default_seccomp));
  for (const auto each : {apparmor, recursive_read_only, selinux, strict_groups, user_namespace})
    EXPECT_FALSE(old.contains(each));

  const std::string status =
      Message()
          .map(2, {{"config", R"({"enableSelinux": false})"}})
          .message(3, Message().message(2, Message().number(1, 1).number(2, 1)))
          .message(3, Message().text(1, "other"))
          .message(4, Message().number(1, 1))
          .bytes();
  const Protections recent = read_protections(status, "", {.apparmor = true, .selinux = true});
  for (const auto each : {apparmor, recursive_read_only, strict_groups, user_namespace})
    EXPECT_TRUE(recent.contains(each));
  EXPECT_FALSE(recent.contains(selinux));
  EXPECT_FALSE(read_protections(status, "other", {}).contains(user_namespace));
  const auto unsorted = Message().message(3, Message().text(1, "runc")).bytes() + status;
  EXPECT_EQ(read_features(unsorted).handlers.back().name, "runc");
}

TEST(CriRequests, a_sandbox_keeps_the_ids_of_its_user_namespace) {
  EXPECT_EQ(first_id_of(sandbox_config({}, "n1", "/logs")), 0u);
  EXPECT_EQ(first_id_of(sandbox_config({}, "n1", "/logs", {}, 1u << 30)), 1u << 30);
}

}  // namespace
}  // namespace shoal::runtime::cri
