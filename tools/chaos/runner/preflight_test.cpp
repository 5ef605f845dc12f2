#include "tools/chaos/runner/preflight.hpp"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(Permissions, the_error_names_exactly_the_missing_rules) {
  EXPECT_TRUE(check_permissions([](const std::string&) { return true; }).ok());
  const Status status = check_permissions([](const std::string& review) {
    return review.find(R"("subresource":"log")") == review.npos &&
           review.find(R"("verb":"patch")") == review.npos;
  });
  EXPECT_EQ(status.code(), Code::forbidden);
  EXPECT_EQ(status.message(), R"(your user lacks permissions for a run. Grant these rules.
In a ClusterRole:
- {apiGroups: [""], resources: [configmaps], verbs: [patch]}
- {apiGroups: [""], resources: [pods/log], verbs: [get]}
- {apiGroups: ["apps"], resources: [deployments], verbs: [patch]}
In a Role in the namespace kube-system:
- {apiGroups: ["coordination.k8s.io"], resources: [leases], verbs: [patch]})");
}

}  // namespace
}  // namespace shoal::chaos
