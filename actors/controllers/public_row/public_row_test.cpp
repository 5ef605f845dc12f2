#include "actors/controllers/public_row/public_row.hpp"

#include <gtest/gtest.h>

#include <stdexcept>

#include "actors/controllers/testing/story.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

// Gives a service account a ConfigMap for each of its labels, with the data of the ConfigMap
// "source".
struct CopyController {
  static constexpr std::string_view name = "copy";
  static void reconcile(const core::ServiceAccount& account,
                        sdk::Context<core::ServiceAccount, sdk::Owns<core::ConfigMap>>& context) {
    const auto* source = context.get<core::ConfigMap>("source");
    if (!source) throw std::runtime_error("the source is missing");
    for (const auto& [key, value] : account.metadata.labels)
      context.child<core::ConfigMap>(key).data = source->data;
  }
};

TEST(PublicRow, stories) {
  std::vector<ControllerRow> rows{public_row<CopyController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
