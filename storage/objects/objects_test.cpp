#include <gtest/gtest.h>

#include "schema/base/random.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/decoded_table.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/view.hpp"

namespace shoal::objects {
namespace {

const schema::Kind& pods() {
  return *find_kind("", "v1", "pods");
}

core::Pod a_pod() {
  core::Pod pod;
  pod.metadata.name = "web-1";
  pod.metadata.namespace_ = "default";
  pod.metadata.resourceVersion = "41";
  auto& owner = pod.metadata.ownerReferences.emplace_back();
  owner.apiVersion = "apps/v1";
  owner.kind = "ReplicaSet";
  owner.name = "web";
  owner.uid = "uid-of-web";
  pod.spec.nodeName = "n2";
  return pod;
}

TEST(Key, contains_group_resource_namespace_and_name) {
  EXPECT_EQ(key_of(pods(), "default", "web-1"), "/pods/default/web-1");
  EXPECT_EQ(key_of(*find_kind("", "v1", "nodes"), "ignored", "n1"), "/nodes/n1");
  auto parts = split_key("/pods/default/web-1");
  EXPECT_EQ(parts.group, "");
  EXPECT_EQ(parts.plural, "pods");
  EXPECT_EQ(parts.namespace_, "default");
  EXPECT_EQ(parts.name, "web-1");
  EXPECT_EQ(split_key("/nodes/n1").namespace_, "");
}

TEST(Codec, the_resource_version_comes_from_the_store_and_not_from_the_body) {
  auto encoded = encode(pods(), schema::Box::of(a_pod()));
  store::Object object;
  object.revision = {77};
  object.raw_encoding = encoded.encoding;
  object.raw_body = encoded.body;
  auto decoded = decode(pods(), object);
  ASSERT_TRUE(decoded.ok()) << decoded.status().message();
  const auto& pod = decoded->as<core::Pod>();
  EXPECT_EQ(pod.metadata.resourceVersion, "77");
  EXPECT_EQ(pod.spec.nodeName, "n2");
  // Defaults are set for an object that an older version wrote.
  EXPECT_EQ(pod.spec.restartPolicy, "Always");
  auto again = encode(pods(), *decoded);
  EXPECT_EQ(encode(pods(), *decoded).body, again.body);
}

TEST(Codec, a_pod_is_found_by_its_owner_and_its_node) {
  auto keys = encode(pods(), schema::Box::of(a_pod())).indexes;
  EXPECT_EQ(keys, (std::vector<log::IndexKey>{
                      {"owned-by", "uid-of-web/default"}, {"unowned", "default"}, {"node", "n2"}}));
}

TEST(Codec, an_object_that_follows_its_configuration_is_found_by_its_namespace) {
  auto pod = a_pod();
  pod.metadata.annotations["shoal.dev/follow-config"] = "true";
  const auto keys = encode(pods(), schema::Box::of(pod)).indexes;
  EXPECT_EQ(keys.at(2), (log::IndexKey{"follows-config", "default"}));
}

TEST(Codec, a_namespace_being_deleted_carries_its_flag) {
  core::Namespace namespace_;
  const auto& kind = *find_kind("", "v1", "namespaces");
  EXPECT_EQ(encode(kind, schema::Box::of(namespace_)).flags, 0u);
  namespace_.metadata.deletionTimestamp = api::Time::from_unix_s(1);
  EXPECT_EQ(encode(kind, schema::Box::of(namespace_)).flags, log::flag_namespace_terminating);
}

TEST(Cache, the_same_version_is_decoded_once) {
  auto encoded = encode(pods(), schema::Box::of(a_pod()));
  auto object = std::make_shared<store::Object>();
  object->raw_encoding = encoded.encoding;
  object->raw_body = encoded.body;
  Cache cache;
  auto first = cache.get(pods(), object);
  ASSERT_TRUE(first);
  EXPECT_EQ(cache.get(pods(), object), first);
  EXPECT_FALSE(cache.get(pods(), nullptr));
}

TEST(Cache, an_outline_is_a_pod_with_fewer_fields) {
  auto pod = a_pod();
  pod.spec.nodeName = "n1";
  pod.spec.serviceAccountName = "robot";
  auto encoded = encode(pods(), schema::Box::of(pod));
  auto object = std::make_shared<store::Object>();
  object->raw_encoding = encoded.encoding;
  object->raw_body = encoded.body;
  Cache cache;
  const auto& outline = cache.get(pod_outline_kind(), object)->as<core::Pod>();
  EXPECT_EQ(outline.spec.nodeName, "n1");
  EXPECT_EQ(outline.spec.serviceAccountName, "");
  EXPECT_EQ(cache.get(pods(), object)->as<core::Pod>().spec.serviceAccountName, "robot");
}

TEST(Cache, objects_that_are_not_used_are_removed) {
  auto encoded = encode(pods(), schema::Box::of(a_pod()));
  auto object = std::make_shared<store::Object>();
  object->raw_encoding = encoded.encoding;
  object->raw_body = encoded.body;
  Cache cache;
  std::weak_ptr<const schema::Box> decoded = cache.get(pods(), object);
  cache.drop_unused();
  EXPECT_FALSE(decoded.expired());
  EXPECT_EQ(cache.get(pods(), object), decoded.lock());
  cache.drop_unused();
  EXPECT_FALSE(decoded.expired());
  cache.drop_unused();
  EXPECT_TRUE(decoded.expired());
  EXPECT_EQ(object.use_count(), 1);
}

TEST(Cache, a_damaged_body_returns_an_error) {
  auto object = std::make_shared<store::Object>();
  object->raw_encoding = log::Encoding::packed;
  object->raw_body = Bytes::copy("garbage");
  Cache cache;
  EXPECT_FALSE(cache.get(pods(), object));
}

TEST(DecodedTable, stays_within_its_limit_and_finds_all_that_it_keeps) {
  std::vector<std::pair<store::ObjectPtr, std::weak_ptr<const schema::Box>>> all(300);
  for (auto& each : all) each.first = std::make_shared<store::Object>();
  DecodedTable table;
  Random random(1);
  for (int i = 1; i <= 20'000; ++i) {
    auto& [object, known] = all[random.below(all.size())];
    ASSERT_EQ(table.find(object.get(), pods()), known.lock());
    const auto box = std::make_shared<const schema::Box>();
    known = box;
    table.put({object, &pods(), box, 10}, 640);
    if (i % 1000 == 1 || i % 1000 == 9) table.drop_unused();
  }
  EXPECT_EQ(std::ranges::count_if(all, [](auto& each) { return !each.second.expired(); }), 64);
}

}  // namespace
}  // namespace shoal::objects
