#include "actors/controllers/endpoint_slice/slice_groups.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/endpoint_slice/endpoint_slice.hpp"
#include "actors/controllers/endpoint_slice/slice_mirror.hpp"

namespace shoal::controllers {
namespace {

using discovery::EndpointSlice;

SliceContent content(size_t first, size_t count) {
  SliceContent made;
  made.ports.emplace_back().port = 80;
  for (size_t i = first; i < first + count; ++i)
    made.endpoints.emplace_back().addresses = {"10.1.0." + std::to_string(i)};
  return made;
}

std::vector<SliceContent> one_group(SliceContent group) {
  std::vector<SliceContent> groups;
  groups.push_back(std::move(group));
  return groups;
}

EndpointSlice slice(size_t first, size_t count) {
  auto made = content(first, count);
  EndpointSlice out;
  out.endpoints = made.endpoints;
  out.ports = made.ports;
  return out;
}

size_t count_of(const std::optional<SliceContent>& content) {
  return content ? content->endpoints.size() : 0;
}

TEST(Slices, hold_at_most_a_hundred_endpoints) {
  auto exact = arrange(one_group(content(0, slice_endpoints_max)), {});
  EXPECT_EQ(exact.created.size(), 1u);
  auto one_more = arrange(one_group(content(0, slice_endpoints_max + 1)), {});
  ASSERT_EQ(one_more.created.size(), 2u);
  EXPECT_EQ(one_more.created[0].endpoints.size(), slice_endpoints_max);
  EXPECT_EQ(one_more.created[1].endpoints.size(), 1u);
}

TEST(Slices, a_new_endpoint_prefers_a_slice_that_is_written_anyway) {
  auto loses = slice(0, 50), unchanged = slice(100, 60);
  auto wanted = content(1, 49);  // the first endpoint is gone
  auto rest = content(100, 61);  // and one is new
  wanted.endpoints.insert(wanted.endpoints.end(), rest.endpoints.begin(), rest.endpoints.end());
  auto arranged = arrange(one_group(std::move(wanted)), {&loses, &unchanged});
  EXPECT_TRUE(arranged.created.empty());
  EXPECT_EQ(count_of(arranged.kept[0]), 50u);
  EXPECT_TRUE(arranged.kept[1]->endpoints == unchanged.endpoints);
}

TEST(Slices, new_endpoints_go_into_the_fullest_slice_with_room_for_all) {
  auto full = slice(0, slice_endpoints_max), half = slice(200, 50), few = slice(300, 3);
  SliceContent wanted = content(0, slice_endpoints_max);
  for (auto more : {content(200, 52), content(300, 3)})
    wanted.endpoints.insert(wanted.endpoints.end(), more.endpoints.begin(), more.endpoints.end());
  auto arranged = arrange(one_group(std::move(wanted)), {&full, &few, &half});
  EXPECT_TRUE(arranged.created.empty());
  EXPECT_EQ(count_of(arranged.kept[1]), 3u);
  EXPECT_EQ(count_of(arranged.kept[2]), 52u);
}

TEST(Slices, an_endpoint_of_two_slices_stays_in_one) {
  auto a = slice(0, 2), b = slice(1, 2);
  auto arranged = arrange(one_group(content(0, 3)), {&a, &b});
  EXPECT_EQ(count_of(arranged.kept[0]) + count_of(arranged.kept[1]), 3u);
}

TEST(Slices, pods_with_thousands_of_named_ports_form_a_limited_number_of_groups) {
  core::Service service;
  service.spec.selector["app"] = "a";
  core::Pod pod;
  auto& offered = pod.spec.containers.emplace_back().ports;
  for (int i = 0; i < 4000; ++i) {
    auto& port = service.spec.ports.emplace_back();
    port.protocol = "TCP";
    port.targetPort = api::IntOrString(offered.emplace_back().name = "p" + std::to_string(i));
  }
  ServicePods backends;
  backends.service.value = std::make_shared<const core::Service>(service);
  for (int i = 0; i < 60; ++i) {
    offered.back().containerPort = i % 30;
    backends.pods.emplace_back().pod.value = std::make_shared<const core::Pod>(pod);
  }
  const auto groups = wanted_groups(backends);
  ASSERT_EQ(groups.size(), 25u);
  EXPECT_EQ(groups[7].ports.back().port, 7);
  EXPECT_EQ(groups[7].endpoints.size(), 2u);
  const auto plan = EndpointSliceController::reconcile({backends, {}}, {});
  ASSERT_EQ(plan.reports.size(), 1u);
  EXPECT_TRUE(plan.reports[0].message.starts_with("10 pods get no endpoints"));
}

TEST(Slices, mirror_all_addresses_of_a_large_subset) {
  core::Endpoints endpoints;
  auto& addresses = endpoints.subsets.emplace_back().addresses;
  for (int i = 0; i < 1001; ++i)
    addresses.emplace_back().ip = "10.1." + std::to_string(i / 250) + "." + std::to_string(i % 250);
  EndpointSliceMirror::Observed observed;
  observed.endpoints.value = std::make_shared<const core::Endpoints>(endpoints);
  observed.is_mirrored = true;
  size_t mirrored = 0;
  for (const auto& unit : EndpointSliceMirror::reconcile(observed, {}).units)
    for (const auto& operation : unit.operations)
      mirrored += operation.object.as<EndpointSlice>().endpoints.size();
  EXPECT_EQ(mirrored, addresses.size());
}

TEST(Slices, an_empty_slice_is_deleted) {
  auto a = slice(0, 2), b = slice(5, 2);
  auto arranged = arrange(one_group(content(0, 2)), {&a, &b});
  EXPECT_TRUE(arranged.kept[0].has_value());
  EXPECT_FALSE(arranged.kept[1].has_value());
}

}  // namespace
}  // namespace shoal::controllers
