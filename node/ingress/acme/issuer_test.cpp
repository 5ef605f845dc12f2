#include "node/ingress/acme/issuer.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "node/ingress/acme/pauses.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::acme {
namespace {

// The first run of an issuer begins orders and stores their times, but sends no request yet.
class OrderSlots : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(stage_.run("given\nkind: ConfigMap\n"
                         "metadata: {name: shoal-acme, namespace: kube-system}\n"
                         "data: {directory: 'https://127.0.0.1:1/', agree-to-terms: 'true'}"),
              "");
    store(plan_account(*tls::PrivateKey::generate()));
    log::Transaction hosting;
    hosting.records.push_back(log::record::ShardEpochRaise{"ingress-0", ShardEpoch{1}, "n1"});
    ASSERT_TRUE(model_.commit(std::move(hosting)).committed());
    stage_.run("advance 10s");
  }
  void store(objects::Plan plan) {
    auto& write = plan.units.at(0).operations.at(0);
    model_.put(*write.kind, std::move(write.object));
  }
  void want(const std::string& namespace_, int count) {
    std::string tls;
    for (int i = 0; i < count; ++i)
      tls += fmt::format("  - {{hosts: [h{0}.{1}.test], secretName: s{0}}}\n", i, namespace_);
    ASSERT_EQ(stage_.run("given\nkind: Ingress\nmetadata: {name: a, namespace: " + namespace_ +
                         ", annotations: {kubernetes.io/tls-acme: 'true'}}\nspec:\n  tls:\n" + tls),
              "");
  }
  // Returns the namespace of each order that begins.
  std::string begun() {
    const replica::Proposer propose({}, [this](const log::Transaction& transaction) {
      EXPECT_TRUE(model_.commit(transaction).committed());
      return Status(Code::unavailable, "the test has committed it");
    });
    const auto issuer = issuer_sync({"n1", propose, &stage_.world().clock()}).make();
    EXPECT_TRUE(issuer->run(model_.view(), false).ok());
    std::string namespaces;
    for (const auto& [namespace_, time] : read_order_times(model_.view()))
      if (time > now() - 2s) namespaces += namespace_;
    return namespaces;
  }
  WallTime now() { return stage_.world().clock().wall(); }

  controllers::testing::Stage stage_{std::span<const controllers::ControllerRow>()};
  controllers::testing::Model& model_ = stage_.world().model();
};

TEST_F(OrderSlots, are_at_most_two_for_a_namespace) {
  want("e", 20);
  want("v", 1);
  EXPECT_EQ(begun(), "eev");
}

TEST_F(OrderSlots, go_to_the_namespace_with_the_fewest_orders) {
  for (const char* name : {"a", "b", "c", "d", "e", "f", "v"}) want(name, 3);
  EXPECT_EQ(begun(), "aabcdefv");
}

TEST_F(OrderSlots, go_to_the_namespace_whose_last_order_is_the_oldest) {
  OrderTimes times{{"a", now() - 50min}, {"u", now() - 20min}};
  for (const char* name : {"a", "b", "c", "d", "e", "f", "g", "h"}) {
    want(name, 3);
    times.emplace(name, now() - 10min);
  }
  store(plan_order_times(model_.view(), times));
  want("u", 1);
  want("v", 1);
  EXPECT_EQ(begun(), "abcdefuv");
}

TEST_F(OrderSlots, are_not_delayed_by_the_checks_of_many_secrets) {
  want("e", 30);
  want("v", 1);
  OrderTimes times;
  for (int i = 0; i < 50; ++i) times.emplace("e", now() - 10min);
  store(plan_order_times(model_.view(), times));
  size_t refused = 0;
  const LogListener listener(
      [&](std::string_view line) { refused += line.find("too many orders") != line.npos; });
  EXPECT_EQ(begun(), "v");
  EXPECT_EQ(refused, 20u);
}

}  // namespace
}  // namespace shoal::acme
