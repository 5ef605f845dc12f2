// Cases that containerd does not produce on demand. cluster-tests/process/containers checks the
// others.

#include <gtest/gtest.h>

#include <random>

#include "node/runtime/cri/messages/image_names.hpp"
#include "node/runtime/cri/messages/requests.hpp"
#include "node/runtime/cri/messages/unused_images.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::runtime::cri {
namespace {

v1::ContainerStatusResponse response(State state, const char* reason,
                                     const std::string& message = "") {
  v1::ContainerStatusResponse out{.info = {{"info", R"({"pid": 42})"}}};
  out.status.state = int32_t(state);
  out.status.exitCode = 128;
  out.status.reason = reason;
  out.status.message = message;
  return out;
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
  const v1::StatusResponse status{.info = {{"config", config}}};
  EXPECT_EQ(read_cgroup_driver(status, ""), CgroupDriver::systemd);
  EXPECT_EQ(read_cgroup_driver(status, "b"), CgroupDriver::cgroupfs);
  EXPECT_FALSE(read_cgroup_driver(status, "c"));
  EXPECT_FALSE(read_cgroup_driver(status, "unknown"));
  EXPECT_FALSE(read_cgroup_driver({}, ""));
}

TEST(CriResponses, damaged_bytes_give_bounded_values) {
  std::mt19937 random(1);
  const auto good = protobuf::print(response(State::exited, "Error", std::string(5000, 'x')));
  size_t readable = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string bytes = round % 8 ? good : good.substr(0, 40 + random() % 5000);
    bytes[random() % 24] = char(random());
    bytes[bytes.size() - 1 - random() % 24] = char(random());
    const auto damaged = protobuf::parse<v1::ContainerStatusResponse>(bytes);
    if (!damaged.ok()) continue;
    ++readable;
    EXPECT_LE(read_container(*damaged).status.exit.message.size(), termination_message_bytes_max);
  }
  EXPECT_GT(readable, 100u);
}

TEST(CniConfig, follows_the_mtu_of_the_node) {
  const std::string first = cni_config("10.244.1.0/24", "/addresses", "", 1400);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"("mtu": 1400, "ipam")", first);
  EXPECT_EQ(cni_config("10.244.1.0/24", "/addresses", first, 1400), first);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"("mtu":1350)",
                      cni_config("10.244.1.0/24", "/addresses", first, 1350));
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
  v1::ContainerList list;
  list.containers.emplace_back().imageRef = "own";
  list.containers[0].annotations = create_container_request(spec, {}).config.annotations;
  EXPECT_EQ(read_used_images(list), (std::set<std::string>{"a", "b", "own"}));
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

TEST(UnusedImages, are_removed_from_an_empty_disk_until_their_list_is_short) {
  ImageDisk disk{.in_use = {"a"}, .capacity_bytes = 100};
  std::map<std::string, MonoTime> last_used;
  for (std::string id : {"a", "b", "c", "d", "e"}) {
    disk.images.push_back({{.id = id}, {std::string(image_list_bytes_max / 4, 'x')}});
    last_used[id] = MonoTime(1s * disk.images.size());
  }
  EXPECT_EQ(images_to_remove(disk, {}, MonoTime(1000s), last_used),
            (std::vector<std::string>{"b", "c"}));
}

TEST(UnusedImages, an_image_with_too_many_names_keeps_its_first_ones) {
  std::vector<StoredImage> images{{.image = {.id = "a"}, .tags = {"preloaded"}}};
  KeptNames kept{{"gone", {"name"}}};
  auto& tags = images[0].tags;
  while (tags.size() <= 2 * image_names_max) {
    ASSERT_TRUE(names_to_remove(images, kept).empty());
    tags.insert(tags.begin() + tags.size() % 2, std::to_string(tags.size()));
  }
  const auto surplus = names_to_remove(images, kept);
  EXPECT_EQ(surplus.size(), image_names_max + 1);
  EXPECT_EQ(std::ranges::count(surplus, "preloaded"), 0);
  EXPECT_FALSE(kept.contains("gone"));
  kept.clear();  // a restart
  EXPECT_TRUE(names_to_remove(images, kept).empty());
}

TEST(CriResponses, protections_that_a_runtime_does_not_report_are_missing) {
  using enum Protection;
  const Protections old = read_protections({}, "", {});
  EXPECT_TRUE(old.contains(default_seccomp));
  for (const auto each : {apparmor, recursive_read_only, selinux, strict_groups, user_namespace})
    EXPECT_FALSE(old.contains(each));

  v1::StatusResponse status{.info = {{"config", R"({"enableSelinux": false})"}},
                            .handlers = {{"", {true, true}}, {"other"}},
                            .features = {.groupsPolicy = true}};
  const Protections recent = read_protections(status, "", {.apparmor = true, .selinux = true});
  for (const auto each : {apparmor, recursive_read_only, strict_groups, user_namespace})
    EXPECT_TRUE(recent.contains(each));
  EXPECT_FALSE(recent.contains(selinux));
  EXPECT_FALSE(read_protections(status, "other", {}).contains(user_namespace));
  status.handlers.insert(status.handlers.begin(), v1::RuntimeHandler{"runc"});
  EXPECT_EQ(read_features(status).handlers.back().name, "runc");
}

TEST(CriRequests, a_sandbox_keeps_the_ids_of_its_user_namespace) {
  EXPECT_EQ(first_id_of(sandbox_config({}, "n1", "/logs")), 0u);
  EXPECT_EQ(first_id_of(sandbox_config({}, "n1", "/logs", {}, 1u << 30)), 1u << 30);
}

TEST(CriResponses, tell_a_dead_sandbox_from_a_container_that_cannot_start) {
  EXPECT_TRUE(has_lost_sandbox(
      {Code::not_found, "failed to get sandbox container task: no running task found"}));
  EXPECT_TRUE(has_lost_sandbox({Code::internal, "sandbox container \"7b61\" is not running"}));
  EXPECT_FALSE(has_lost_sandbox({Code::not_found, "failed to resolve image \"a\": not found"}));
}

TEST(CriImages, that_were_pushed_are_hidden_from_names_and_ids) {
  const StoredImage pushed{.image = {.id = "sha256:ab"}, .tags = {pushed_name("uid:12")}};
  const StoredImage pulled{.image = {.id = "sha256:ab"}, .tags = {"r.example/app:1"}};
  const StoredImage unnamed{.image = {.id = "sha256:ab"}};
  EXPECT_TRUE(is_hidden(pushed, "sha256:ab"));
  EXPECT_FALSE(is_hidden(pulled, "a"));
  EXPECT_TRUE(is_hidden(unnamed, "a"));
  EXPECT_FALSE(is_hidden(unnamed, "sha256:ab"));
}

TEST(CriImages, that_were_pushed_keep_their_id_on_the_node) {
  v1::ContainerStatusResponse container;
  container.status.imageRef = "sha256:ab";
  EXPECT_EQ(read_container(container).status.image_digest, "sha256:ab");
  container.status.image.image = pushed_name("uid:12");
  EXPECT_EQ(read_container(container).status.image_digest, "sha256:12");
  v1::ImageStatusResponse found;
  found.image.id = "sha256:ab";
  found.image.tags = {pushed_name("uid:12")};
  EXPECT_EQ(read_image(found)->image.digest, "sha256:12");
}

TEST(CriPulls, tell_their_failures_apart) {
  const auto failure = [](const std::string& text) {
    return Status(Code::internal, R"(failed to pull and unpack image "r.test/a:1": )" + text);
  };
  EXPECT_TRUE(has_not_resolved(failure("failed to resolve reference")));
  EXPECT_FALSE(has_not_resolved(failure(R"(failed to copy: ": failed to resolve reference)")));
}

TEST(CriImages, of_sandboxes_are_replaced_unless_an_administrator_has_chosen_them) {
  EXPECT_TRUE(is_stock_sandbox_image("images.k8s.example/pause:3.6"));
  EXPECT_FALSE(is_stock_sandbox_image("r.example/pause:3.6"));
}

}  // namespace
}  // namespace shoal::runtime::cri
