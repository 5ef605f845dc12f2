#include "node/runtime/cri/messages/provenance.hpp"

#include <gtest/gtest.h>

namespace shoal::runtime::cri {
namespace {

class ProvenanceTest : public ::testing::Test {
 protected:
  // The image has one layer, whose blob has these labels.
  bool needs_proof(const std::string& labels, const std::string& name = "r.test/app:1") {
    const std::string content = "DIGEST\t\tSIZE\tAGE\tLABELS\nid\t1 B\t2 days\t\t" + own_ +
                                "\nblob\t1 kB\tAbout an hour\t" + labels + "\n";
    return known_.needs_proof({"id", {"layer"}}, *oci::parse_name(name), content);
  }

  const std::string source_ = "containerd.io/distribution.source.", own_ = source_ + "r.test=app";
  const std::string unpacked_ = "containerd.io/uncompressed=layer,";
  Provenance known_{.login_registries = {"r.test", "private.test:5000"}};
};

TEST_F(ProvenanceTest, trusts_a_layer_that_no_other_private_repository_has_named) {
  EXPECT_FALSE(needs_proof(unpacked_ + own_));
  EXPECT_FALSE(needs_proof(unpacked_ + source_ + "public.test=a,b," + own_));
  EXPECT_TRUE(needs_proof(unpacked_ + own_ + "," + source_ + "private.test=app"));
  EXPECT_TRUE(needs_proof(own_ + ",other," + unpacked_));
  EXPECT_TRUE(needs_proof(own_)) << "containerd has reused a snapshot";
  EXPECT_TRUE(needs_proof(unpacked_)) << "this repository has not named the blob";
}

TEST_F(ProvenanceTest, does_not_trust_a_label_that_another_port_or_a_race_may_have_written) {
  EXPECT_TRUE(needs_proof(unpacked_ + own_, "r.test:30000/app:1"));
  known_.labels_are_reliable = false;
  EXPECT_TRUE(needs_proof(unpacked_ + own_));
}

TEST_F(ProvenanceTest, lets_the_images_on_the_node_overrule_the_labels) {
  known_.add({"private", {"layer"}}, false);
  EXPECT_TRUE(needs_proof(unpacked_ + own_));
  known_.add({"public", {"layer"}}, true);
  EXPECT_FALSE(needs_proof("-"));
  known_.add({"id", {}}, false);
  EXPECT_TRUE(needs_proof("-")) << "a configuration can contain secrets, too";
}

}  // namespace
}  // namespace shoal::runtime::cri
