#include "actors/controllers/framework/kept_outlines.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::controllers {
namespace {

class KeptPods : public ::testing::Test {
 protected:
  static inline size_t examined = 0;
  static bool is_bound(const core::Pod& pod) {
    ++examined;
    return !pod.spec.nodeName.empty();
  }
  static bool always(const core::Pod&) { return true; }

  template <class T>
  void put(T object, const std::string& name, const std::string& owner, bool controls = true) {
    object.metadata.namespace_ = "default";
    object.metadata.name = name;
    auto& reference = object.metadata.ownerReferences.emplace_back();
    reference.uid = owner;
    reference.controller = controls;
    model_.put(objects::View::kind_of<T>(), schema::Box::of(std::move(object)));
  }

  void change_something() {
    const std::string name = std::to_string(random_.below(12)),
                      owner = random_.below(4) ? "a" : "b";
    core::Pod pod;
    pod.metadata.labels["app"] = std::to_string(random_.below(2));
    pod.spec.nodeName = random_.below(2) ? "n" : "";
    pod.spec.containers.emplace_back().name = "main";  // an outline lacks it
    core::Node node;
    node.metadata.name = name;
    const auto& kind = random_.below(2) ? pods_ : nodes_;
    const std::string namespace_ = kind.namespaced ? "default" : "";
    if (random_.below(8) == 0)
      put(core::ConfigMap(), name, owner);
    else if (random_.below(3) == 0 && model_.view().get(kind, namespace_, name))
      model_.drop(kind, namespace_, name);
    else if (kind.namespaced)
      put(std::move(pod), name, owner, random_.below(6) != 0);
    else
      model_.put(kind, schema::Box::of(std::move(node)));
  }

  template <class T>
  static std::vector<T> values(const std::vector<objects::Typed<T>>& all) {
    std::vector<T> out;
    for (const auto& each : all) out.push_back(*each);
    return out;
  }

  const schema::Kind& pods_ = objects::View::kind_of<core::Pod>();
  const schema::Kind& nodes_ = objects::View::kind_of<core::Node>();
  ManualClock clock_;
  testing::Model model_{clock_};
  Random random_{1};
  KeptOutlines kept_;
};

TEST_F(KeptPods, match_a_fresh_read_for_any_view_and_any_arguments) {
  using schema::LabelSelector;
  const LabelSelector selectors[] = {*LabelSelector::parse("app=0"), *LabelSelector::parse("app=1"),
                                     LabelSelector(), LabelSelector::nothing()};
  const LabelSelector* selector = selectors;
  Uid owner = "a";
  KeptOutlines::Suffices suffices = is_bound;
  std::vector<objects::View> views;
  for (int i = 0; i < 2000; ++i) {
    for (uint64_t changes = random_.below(4); changes > 0; --changes) change_something();
    views.push_back(model_.view());
    const auto& view = views[views.size() - 1 - random_.below(std::min<size_t>(views.size(), 3))];
    if (random_.below(10) == 0) selector = &selectors[random_.below(4)];
    if (random_.below(20) == 0) owner = random_.below(2) ? "a" : "b";
    if (random_.below(20) == 0) suffices = random_.below(2) ? is_bound : always;
    auto fresh = objects::owned_pod_outlines(view, {"default", owner}, [&](const core::Pod& pod) {
      return selector->matches(pod.metadata.labels) && suffices(pod);
    });
    std::erase_if(fresh, [&](const auto& pod) { return !controlled_by(pod->metadata, owner); });
    ASSERT_TRUE(values(KeptOutlines::pods_of(view, &kept_, {"default", owner}, *selector,
                                             suffices)) == values(fresh))
        << i;
    ASSERT_TRUE(values(KeptOutlines::nodes(view, &kept_)) == values(objects::node_outlines(view)))
        << i;
  }
}

TEST_F(KeptPods, are_examined_again_only_after_a_change) {
  const auto examined_by_read = [&] {
    examined = 0;
    (void)KeptOutlines::pods_of(model_.view(), &kept_, {"default", "a"}, {}, is_bound);
    return examined;
  };
  for (int i = 0; i < 20; ++i) put(core::Pod(), std::to_string(i), "a");
  EXPECT_EQ(examined_by_read(), 20u);
  const size_t bytes = kept_.bytes();
  put(core::Pod(), "7", "a");
  model_.drop(pods_, "default", "12");
  EXPECT_EQ(examined_by_read(), 1u);
  EXPECT_EQ(examined_by_read(), 0u);
  EXPECT_LT(kept_.bytes(), bytes);
}

TEST_F(KeptPods, belong_to_an_owner_in_their_namespace_or_to_a_cluster_scoped_one) {
  put(core::Pod(), "p", "a");
  put(core::Pod(), "longer-uid", "a/other");
  const auto view = model_.view();
  EXPECT_EQ(KeptOutlines::pods_of(view, nullptr, {"default", "a"}, {}, always).size(), 1u);
  EXPECT_EQ(KeptOutlines::pods_of(view, nullptr, {"other", "a"}, {}, always).size(), 0u);
  EXPECT_EQ(view.owned_by<core::Pod>({"other", "a"}).size(), 0u);
  EXPECT_EQ(view.owned_by<core::Pod>({"", "a"}).size(), 1u);
}

TEST_F(KeptPods, that_cannot_be_decoded_fail_each_read) {
  log::Transaction transaction;
  transaction.writes.push_back(
      {.key = "/pods/default/p", .uid = "u", .body = Bytes::copy("damaged")});
  transaction.writes[0].indexes = {{"owned-by", "a/default"}};
  ASSERT_TRUE(model_.commit(std::move(transaction)).committed());
  for (int i = 0; i < 2; ++i) {
    const objects::ReadCheck reads;
    EXPECT_TRUE(KeptOutlines::pods_of(model_.view(), &kept_, {"default", "a"}, {}, always).empty());
    EXPECT_FALSE(reads.ok());
  }
}

}  // namespace
}  // namespace shoal::controllers
