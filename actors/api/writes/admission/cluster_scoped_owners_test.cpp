#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"

namespace shoal::api {
namespace {

class ClusterScopedOwners : public ::testing::Test {
 protected:
  // Sends the owner references of a ConfigMap as a user without any role.
  int send(const std::string& method, const std::string& name, const std::string& owner) {
    const std::string path = "/api/v1/namespaces/default/configmaps";
    auto call = testing::call(method, method == "POST" ? path : path + "/" + name,
                              R"({"metadata":{"name":")" + name + R"(","ownerReferences":[{)" +
                                  R"("apiVersion":"v1","name":"x","uid":"u",)" + owner + "}]}}");
    call.caller = {"tenant", "", {}};
    return log_.write(std::move(call), true).status;
  }

  void allow(const std::string& verb) {
    const std::string rbac = "/apis/rbac.authorization.k8s.io/v1/";
    const std::string metadata = R"({"metadata":{"name":")" + verb + R"("},)";
    log_.write(testing::call("POST", rbac + "clusterroles",
                             metadata + R"("rules":[{"apiGroups":[""],"resources":["nodes"],)" +
                                 R"("verbs":[")" + verb + R"("]}]})"));
    log_.write(testing::call("POST", rbac + "clusterrolebindings",
                             metadata + R"("subjects":[{"kind":"User","name":"tenant"}],)" +
                                 R"("roleRef":{"kind":"ClusterRole","name":")" + verb + R"("}})"));
  }

  testing::Log log_;
};

TEST_F(ClusterScopedOwners, control_and_blocking_need_the_permission_to_change_the_owner) {
  allow("get");
  EXPECT_EQ(send("POST", "a", R"("kind":"Node","controller":true)"), 403);
  EXPECT_EQ(send("POST", "a", R"("kind":"Namespace","blockOwnerDeletion":true)"), 403);
  EXPECT_EQ(send("POST", "a", R"("kind":"Node")"), 201);
  EXPECT_EQ(send("PATCH", "a", R"("kind":"Node","controller":true)"), 403);
  EXPECT_EQ(send("POST", "b", R"("kind":"Pod","controller":true)"), 201);
  allow("patch");
  EXPECT_EQ(send("PATCH", "a", R"("kind":"Node","controller":true)"), 200);
}

}  // namespace
}  // namespace shoal::api
