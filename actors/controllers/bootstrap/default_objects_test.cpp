#include "actors/controllers/bootstrap/default_objects.hpp"

#include <gtest/gtest.h>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/authorization/policy_rules.hpp"
#include "actors/controllers/bootstrap/bootstrap.hpp"
#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::controllers {
namespace {

class DefaultObjectsTest : public ::testing::Test {
 protected:
  DefaultObjectsTest() { commit(plan_bootstrap(model_.view(), {})); }

  // Commits a plan as the API server does. Returns the number of transactions.
  size_t commit(const objects::Plan& plan) {
    auto context = model_.context();
    context.manager.name = api::manager_server;
    const auto admitted = admit(context, model_.view(), plan);
    for (const auto& refused : admitted.settled.reasons)
      ADD_FAILURE() << refused.why << ": " << refused.status.message();
    for (const auto& proposal : admitted.proposals)
      EXPECT_TRUE(model_.commit(proposal.transaction).committed()) << proposal.why;
    return admitted.proposals.size();
  }
  size_t complete() { return commit(defaults_.plan(model_.view(), clock_.wall())); }

  template <class T>
  void put(T object) {
    model_.put(objects::View::kind_of<T>(), schema::Box::of(std::move(object)));
  }
  rbac::ClusterRole role(const std::string& name) {
    return *model_.view().get<rbac::ClusterRole>("", name);
  }

  ManualClock clock_;
  testing::Model model_{clock_};
  DefaultObjects defaults_;
};

TEST_F(DefaultObjectsTest, a_new_cluster_needs_one_transaction_for_each_kind) {
  EXPECT_EQ(complete(), 11u);
  EXPECT_EQ(complete(), 2u);  // status; an APIService gets its own when it is created
  EXPECT_EQ(complete(), 0u);
  const auto view = model_.view();
  EXPECT_EQ(view.list<rbac::ClusterRole>("").size(), 75u);
  EXPECT_EQ(view.get<flowcontrol::FlowSchema>("", "probes")->status.conditions.size(), 1u);
}

// The flow-schema controller writes the same condition, and either of the two can be first.
TEST_F(DefaultObjectsTest, the_condition_of_a_flow_schema_has_the_manager_of_its_controller) {
  while (complete() > 0) continue;
  const auto view = model_.view();
  const auto entries = view.get<flowcontrol::FlowSchema>("", "probes")->metadata.managedFields;
  ASSERT_EQ(entries.size(), 2u);
  EXPECT_EQ(entries[0].manager, "api-priority-and-fairness-config-consumer-v1");
}

TEST(ServiceRange, is_chosen_when_a_cluster_is_created_and_then_stays) {
  ManualClock clock;
  testing::Model model(clock);
  const auto start = [&](const char* cidr) {
    const auto wanted = *parse_ipv4_range(cidr);
    for (int round = 0; round < 2; ++round) {
      const auto view = model.view();
      auto plan = plan_bootstrap(view, {{}, 6443, wanted});
      auto missing =
          DefaultObjects(api::cluster_service_range(view, wanted)).plan(view, clock.wall());
      for (auto& unit : missing.units) plan.units.push_back(std::move(unit));
      for (const auto& proposal : admit(model.context(), view, plan).proposals)
        EXPECT_TRUE(model.commit(proposal.transaction).committed()) << proposal.why;
    }
  };
  const auto addresses = [&] {
    const auto view = model.view();
    std::string all = view.get<core::Service>("default", "kubernetes")->spec.clusterIP;
    for (const auto& cidr : view.list<networking::ServiceCIDR>(""))
      all += " " + cidr->spec.cidrs[0];
    for (const auto& ip : view.list<networking::IPAddress>("")) all += " " + ip->metadata.name;
    return all;
  };
  start("10.0.0.0/24");
  EXPECT_EQ(addresses(), "10.0.0.1 10.0.0.0/24 10.0.0.1");
  start("10.1.0.0/24");
  EXPECT_EQ(addresses(), "10.0.0.1 10.0.0.0/24 10.0.0.1");
}

TEST_F(DefaultObjectsTest, every_authenticated_user_can_read_discovery) {
  complete();
  const api::Authorizer authorizer(model_.view());
  api::Attributes wanted;
  wanted.verb = "get";
  wanted.path = "/apis/apps/v1";
  EXPECT_EQ(authorizer.decide({"ann", "", {"system:authenticated"}}, wanted).reason,
            "RBAC: allowed by ClusterRoleBinding \"system:discovery\" of ClusterRole "
            "\"system:discovery\" to Group \"system:authenticated\"");
  EXPECT_FALSE(authorizer.allows({"system:anonymous", "", {"system:unauthenticated"}}, wanted));
}

TEST_F(DefaultObjectsTest, missing_rules_are_added_and_others_stay) {
  complete();
  complete();
  auto changed = role("system:basic-user"), kept = role("system:discovery");
  const auto rules = changed.rules;
  changed.rules = {rules[1]};
  changed.rules[0].verbs = {"create", "get"};
  kept.rules.clear();
  kept.metadata.annotations["rbac.authorization.kubernetes.io/autoupdate"] = "false";
  put(changed);
  put(kept);
  EXPECT_EQ(complete(), 1u);
  EXPECT_EQ(complete(), 0u);
  const auto completed = role("system:basic-user").rules;
  EXPECT_EQ(completed[0].verbs, changed.rules[0].verbs);
  EXPECT_TRUE(api::missing_rules(completed, rules).empty());
  EXPECT_TRUE(role("system:discovery").rules.empty());
}

TEST_F(DefaultObjectsTest, a_binding_to_another_role_is_replaced) {
  complete();
  complete();
  auto binding = *model_.view().get<rbac::ClusterRoleBinding>("", "system:discovery");
  binding.roleRef.name = "cluster-admin";
  put(binding);
  EXPECT_EQ(complete(), 1u);  // removes it
  EXPECT_EQ(complete(), 1u);
  EXPECT_EQ(model_.view().get<rbac::ClusterRoleBinding>("", "system:discovery")->roleRef.name,
            "system:discovery");
}

}  // namespace
}  // namespace shoal::controllers
