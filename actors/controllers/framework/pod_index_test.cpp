#include "actors/controllers/framework/pod_index.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/world.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::controllers {
namespace {

class IndexedPods : public ::testing::Test {
 protected:
  IndexedPods() {
    index_pods(model_.cache(),
               [this](auto wanted, Revision after, size_t) -> Result<store::Changes> {
                 if (expired_) return Status(Code::expired, "too old");
                 if (behind_) return store::Changes{{}, after};
                 return model_.store().window().changes_of(wanted, after, 3);
               });
  }

  void put(const std::string& namespace_, const std::string& name, uint64_t app, uint64_t tier) {
    core::Pod pod;
    pod.metadata.namespace_ = namespace_;
    pod.metadata.name = name;
    pod.metadata.labels["app"] = std::to_string(app);
    if (tier != 0) pod.metadata.labels["tier"] = std::to_string(tier);
    model_.put(pods_, schema::Box::of(std::move(pod)));
  }

  const schema::Kind& pods_ = objects::View::kind_of<core::Pod>();
  ManualClock clock_;
  testing::Model model_{clock_};
  bool expired_ = false, behind_ = false;
};

TEST_F(IndexedPods, match_a_scan_in_new_and_old_views) {
  const char* selectors[] = {"app=0", "app in (1,2),tier=1", "app=1,!tier", "tier", "app=9", ""};
  const char* namespaces[] = {"default", "kube-system"};
  Random random(1);
  std::vector<objects::View> views;
  for (int i = 0; i < 3000; ++i) {
    const std::string changed = namespaces[random.below(2)],
                      name = std::to_string(random.below(15));
    if (random.below(3) == 0 && model_.view().get(pods_, changed, name))
      model_.drop(pods_, changed, name);
    else
      put(changed, name, random.below(3), random.below(3));
    views.push_back(model_.view());
    expired_ = random.below(30) == 0;
    behind_ = random.below(10) == 0;
    const auto& view = views[views.size() - 1 - random.below(std::min<size_t>(views.size(), 5))];
    const std::string namespace_ = namespaces[random.below(2)];
    const auto selector = *schema::LabelSelector::parse(selectors[random.below(6)]);
    std::vector<uint64_t> expected, found;
    for (const auto& pod : view.list<core::Pod>(namespace_))
      if (selector.matches(pod->metadata.labels)) expected.push_back(pod.revision.value);
    for (const auto& pod : select_pods(view, namespace_, selector))
      found.push_back(pod.revision.value);
    ASSERT_EQ(found, expected) << "step " << i;
  }
}

TEST_F(IndexedPods, are_found_without_reading_other_pods_again) {
  put("default", "a", 1, 1);
  put("default", "other", 2, 1);
  const auto selector = *schema::LabelSelector::parse("tier=1,app=1");
  EXPECT_EQ(select_pods(model_.view(), "default", selector).size(), 1u);
  const std::weak_ptr other = model_.view().get(pods_, "default", "other");
  const std::weak_ptr outline = objects::get_pod_outline(model_.view(), "default", "other").value;
  model_.cache()->drop_unused();
  put("default", "b", 1, 1);
  EXPECT_EQ(select_pods(model_.view(), "default", selector).size(), 2u);
  model_.cache()->drop_unused();
  EXPECT_TRUE(other.expired() && outline.expired());
}

TEST_F(IndexedPods, are_found_without_decoding_whole_pods) {
  put("default", "other", 2, 1);
  const std::weak_ptr other = model_.view().get(pods_, "default", "other");
  model_.cache()->drop_unused();
  EXPECT_TRUE(
      select_pods(model_.view(), "default", *schema::LabelSelector::parse("app=1")).empty());
  model_.cache()->drop_unused();
  EXPECT_TRUE(other.expired());
}

TEST_F(IndexedPods, report_an_unreadable_pod_in_every_search) {
  for (const char* name : {"a", "b", "c"}) put("default", name, 1, 1);
  const auto search = [&] {
    const objects::ReadCheck reads;
    select_pods(model_.view(), "default", *schema::LabelSelector::parse("app=1"));
    return reads.status();
  };
  ASSERT_TRUE(search().ok());
  log::Transaction damage;
  damage.writes.push_back({.key = "/pods/default/b", .uid = "b", .body = Bytes::copy("damaged")});
  ASSERT_TRUE(model_.commit(std::move(damage)).committed());
  // The first search updates the index, and the second one builds it again.
  for (int i = 0; i < 3; ++i) EXPECT_EQ(search().code(), Code::internal) << i;
  put("default", "b", 1, 1);
  EXPECT_TRUE(search().ok());
}

TEST_F(IndexedPods, are_found_by_each_kind_of_claim) {
  core::Pod pod;
  pod.metadata.namespace_ = "default";
  pod.metadata.name = "user";
  pod.spec.volumes.resize(3);
  pod.spec.volumes[0].persistentVolumeClaim.emplace().claimName = "data";
  pod.spec.volumes[1] = pod.spec.volumes[0];  // a pod may use a claim twice
  pod.spec.volumes[2].name = "scratch";
  pod.spec.volumes[2].ephemeral.emplace();
  pod.spec.resourceClaims.emplace_back().resourceClaimName = "gpu";
  pod.spec.resourceClaims.emplace_back().resourceClaimTemplateName = "nic";
  model_.put(pods_, schema::Box::of(std::move(pod)));
  put("default", "other", 1, 1);
  const std::weak_ptr other = model_.view().get(pods_, "default", "other");
  const auto users = [&](ClaimKind kind, const char* name) {
    return pods_with_claim(model_.view(), "default", kind, name).size();
  };
  model_.cache()->drop_unused();
  EXPECT_EQ(users(ClaimKind::volume, "data"), 1u);
  EXPECT_EQ(users(ClaimKind::volume, "user-scratch"), 1u);
  EXPECT_EQ(users(ClaimKind::resource, "gpu"), 1u);
  EXPECT_EQ(users(ClaimKind::resource_template, "nic"), 1u);
  EXPECT_EQ(users(ClaimKind::resource, "data"), 0u);
  model_.cache()->drop_unused();
  EXPECT_TRUE(other.expired());

  model_.drop(pods_, "default", "user");
  EXPECT_EQ(users(ClaimKind::volume, "data"), 0u);
}

}  // namespace
}  // namespace shoal::controllers
