#include "tools/sdk/cpp/runtime/testing.hpp"

#include <gtest/gtest.h>

#include "schema/kinds/core/core.hpp"

namespace shoal::sdk {
namespace {

void remove_selected(const core::ConfigMap& order,
                     Context<core::ConfigMap, Writes<core::Secret>>& context) {
  for (const auto* secret : context.list<core::Secret>(order.data.begin()->second))
    context.plan().transaction("remove").remove(*secret);
}

TEST(SdkTesting, reads_respect_namespaces_and_selectors) {
  TestInputs inputs;
  for (const char* namespace_ : {"", "default", "other"}) {
    for (const char* tier : {"web", "db"}) {
      core::Secret secret;
      secret.metadata.namespace_ = namespace_;
      secret.metadata.name = secret.metadata.labels["tier"] = tier;
      inputs.object(secret);
    }
  }
  core::ConfigMap order;
  order.data["selector"] = "tier!=web";
  const auto result = call(remove_selected, order, inputs);
  std::string removed;
  for (const auto& secret : result.writes<core::Secret>(external::Verb::delete_))
    removed += " " + secret.metadata.namespace_ + "/" + secret.metadata.name;
  EXPECT_EQ(removed, " /db default/db");
  EXPECT_THROW(result.child<core::Secret>("db"), std::out_of_range);
  order.data["selector"] = "tier in";
  EXPECT_THROW(call(remove_selected, order, inputs), std::runtime_error);
}

}  // namespace
}  // namespace shoal::sdk
