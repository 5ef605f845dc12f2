#include "node/runtime/cri/messages/provenance.hpp"

#include <gtest/gtest.h>

namespace shoal::runtime::cri {
namespace {

class ProvenanceTest : public ::testing::Test {
 protected:
  using Filters = std::set<std::string>;
  std::optional<Filters> required(const char* name = "r.test/app:1", std::string layer = "layer") {
    return known_.required_blobs({"id", {layer}}, *oci::parse_name(name));
  }

  const std::string source_ = R"(,labels."containerd.io/distribution.source.)",
                    layer_ = R"(labels."containerd.io/uncompressed"=="layer")";
  Provenance known_{.login_registries = {"r.test", "private.test:5000"}};
};

TEST_F(ProvenanceTest, requires_blobs_that_no_other_private_repository_has_named) {
  const std::string others = source_ + R"(private.test"~="^$")";
  const std::string own = source_ + R"(r.test"=="app")" + others;
  EXPECT_EQ(required(), (Filters{R"(digest=="id")" + own, layer_ + own}));
  known_.add({"id", {}}, true);
  EXPECT_EQ(required("public.test/app:1"),
            Filters{layer_ + source_ + "public.test\"" + others + source_ + R"(r.test"~="^$")"})
      << "another public repository may just have delivered the layer";
}

TEST_F(ProvenanceTest, does_not_trust_a_label_that_another_port_or_a_race_may_have_written) {
  EXPECT_FALSE(required("r.test:30000/app:1"));
  known_.labels_are_reliable = false;
  EXPECT_FALSE(required());
}

TEST_F(ProvenanceTest, lets_the_images_on_the_node_overrule_the_labels) {
  known_.add({"private", {"layer", "second", "third"}}, false);
  EXPECT_FALSE(required());
  EXPECT_FALSE(required("r.test/app:1", ImageParts{"", {"layer", "second"}}.chain_id()));
  known_.add({"public", {"layer"}}, true);
  EXPECT_EQ(required().value().size(), 1u);
  known_.add({"id", {}}, false);
  EXPECT_FALSE(required()) << "a configuration can contain secrets, too";
}

}  // namespace
}  // namespace shoal::runtime::cri
