#include "node/agent/plugins/rules/devices.hpp"

#include <gtest/gtest.h>

namespace shoal::plugins {
namespace {

constexpr const char* gpu = "example.com/gpu";

core::Container with_gpus(const std::string& name, int64_t count) {
  core::Container container;
  container.name = name;
  container.resources.limits[gpu] = api::Quantity::of(count);
  container.resources.limits["example.com/without-plugin"] = api::Quantity::of(1);
  return container;
}

device_plugin::Allocation answer() {
  device_plugin::Allocation allocation;
  allocation.env["GPU"] = "0";
  return allocation;
}

DeviceCheckpoint four_gpus() {
  return {{{gpu, {{{"a", true}, {"b", false}, {"c", true}, {"d", true}}, true}}}};
}

// Grants devices as far as possible, and returns "container=ids" for each.
std::string grant_all(DeviceCheckpoint& checkpoint, const core::Pod& pod) {
  std::string granted;
  while (const auto order = checkpoint.next_order(pod)) {
    if (!order->is_possible()) return granted + order->container + " waits";
    checkpoint.grants.push_back(
        {pod.metadata.uid, order->container, gpu, order->choose({}), answer()});
    granted += order->container + "=";
    for (const std::string& id : checkpoint.grants.back().ids) granted += id;
    granted += " ";
  }
  return granted;
}

TEST(DeviceCheckpoints, share_a_device_only_with_init_containers_of_the_same_pod) {
  DeviceCheckpoint checkpoint = four_gpus();
  core::Pod pod, other;
  pod.metadata.uid = "pod";
  other.metadata.uid = "other";
  pod.spec.initContainers = {with_gpus("init", 2), with_gpus("sidecar", 1)};
  pod.spec.initContainers[1].restartPolicy = "Always";
  pod.spec.containers = {with_gpus("app", 2), with_gpus("none", 0)};
  other.spec.containers = {with_gpus("app", 1)};
  EXPECT_EQ(grant_all(checkpoint, pod), "init=ac sidecar=a app=cd ");
  EXPECT_EQ(grant_all(checkpoint, other), "app waits");
  checkpoint.resources[gpu].devices["b"] = true;
  EXPECT_EQ(grant_all(checkpoint, other), "app=b ");
  EXPECT_EQ(*decode_devices(encode_devices(checkpoint)), checkpoint);
}

TEST(DeviceCheckpoints, follow_a_preference_only_for_free_devices) {
  const DeviceOrder order{"app", gpu, 3, {"r"}, {"a", "b", "c"}};
  device_plugin::DeviceChoice preferred;
  preferred.containers.emplace_back().ids = {"taken", "c", "c", "r"};
  EXPECT_EQ(order.choose(preferred), (std::vector<std::string>{"r", "c", "a"}));
}

TEST(DeviceRegistrations, name_an_extended_resource_and_a_socket_in_the_folder) {
  const auto accepted = [](const char* version, const char* endpoint, const char* resource) {
    return read_registration({version, endpoint, resource}).ok();
  };
  EXPECT_TRUE(accepted("v1beta1", "gpu.sock", gpu));
  EXPECT_FALSE(accepted("v1alpha", "gpu.sock", gpu));
  EXPECT_FALSE(accepted("v1beta1", "../gpu.sock", gpu));
  for (const char* name : {"cpu", "kubernetes.io/gpu", "requests.example.com/gpu", "a b/c"})
    EXPECT_FALSE(accepted("v1beta1", "gpu.sock", name)) << name;
}

TEST(DeviceMessages, may_be_damaged_anywhere) {
  DeviceCheckpoint checkpoint = four_gpus();
  checkpoint.grants.push_back({"pod", "app", gpu, {"a"}, answer()});
  const std::string record = encode_devices(checkpoint);
  for (size_t at = 0; at < record.size(); ++at)
    for (const int flipped : {1, 2, 8, 128, 255}) {
      std::string bytes = record;
      bytes[at] = char(bytes[at] ^ flipped);
      const auto decoded = decode_devices(bytes);
      EXPECT_TRUE(!decoded.ok() || *decoded == checkpoint) << at;
    }
}

}  // namespace
}  // namespace shoal::plugins
