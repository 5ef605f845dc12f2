#include "node/runtime/cri/messages/pull_records.hpp"

#include <gtest/gtest.h>

#include "node/runtime/logins.hpp"

namespace shoal::runtime::cri {
namespace {

class PullRecordsTest : public ::testing::Test {
 protected:
  // Behaves like a pod that starts.
  bool use(const RegistryLogin& login, const std::string& namespace_uid) {
    const auto proofs = records_.find_access(app_, {.logins = {login}}, namespace_uid);
    if (proofs) records_.grant(app_.image.id, *proofs);
    return proofs || records_.is_public(app_);
  }
  void pull(const RegistryLogin& login, const std::string& namespace_uid) {
    const uint64_t pull = records_.begin_pull("r.test/app:1", {"login"});
    records_.grant(app_.image.id, proofs_of(login, namespace_uid));
    records_.end_pull(pull);
  }
  void restart() { records_ = PullRecords::parse(records_.print(), start_ + 1s); }

  const StoredImage app_{.image = {.id = "sha256:aa"}, .tags = {"r.test/library/app:1"}};
  const StoredImage other_{.image = {.id = "sha256:bb"}, .tags = {"r.test/other:1"}};
  const RegistryLogin ann_{"ann", "s3cret"}, rotated_{"ann2", "new"};
  const MonoTime start_{};
  PullRecords records_;
};

TEST_F(PullRecordsTest, a_private_image_needs_its_login_or_a_login_in_its_namespace) {
  pull(ann_, "a");
  restart();
  EXPECT_EQ(records_.print().find("s3cret"), std::string::npos);
  EXPECT_FALSE(use({}, "a"));
  EXPECT_FALSE(use({"ann", "guess"}, "b"));
  EXPECT_TRUE(use(rotated_, "a"));
  EXPECT_FALSE(use(rotated_, "b")) << "no registry has accepted this login";
  EXPECT_TRUE(use(ann_, "b"));
  EXPECT_TRUE(use(rotated_, "b"));
  EXPECT_TRUE(use(ann_, ""));
  EXPECT_FALSE(use(rotated_, ""));
}

TEST_F(PullRecordsTest, a_short_name_or_an_id_needs_a_login_for_the_registry_of_the_image) {
  pull(ann_, "a");
  ImageRequest request{.image = "sha256:aa"};
  add_login(request.keyring, "elsewhere.test", rotated_);
  EXPECT_FALSE(records_.find_access(app_, request, "a"));
  add_login(request.keyring, "r.test", ann_);
  EXPECT_TRUE(records_.find_access(app_, request, "b"));
}

TEST_F(PullRecordsTest, a_login_cannot_take_away_a_preloaded_or_an_anonymous_image) {
  records_.settle({app_}, start_);
  pull(ann_, "a");
  EXPECT_TRUE(use({}, "b"));
  records_.settle({}, start_);
  EXPECT_EQ(records_.print(), "registry r.test\nend\n") << "the record is removed with the image";
  pull(ann_, "a");
  EXPECT_FALSE(use({}, "b"));
  pull({}, "c");
  pull(ann_, "a");
  EXPECT_TRUE(use({}, "b"));
}

TEST_F(PullRecordsTest, an_image_of_an_interrupted_pull_must_be_pulled_again) {
  for (const char* name : {"r.test/app:1", "app", "index.r.test/library/app:2"}) {
    records_ = {};
    records_.begin_pull(name, {"login"});
    restart();
    records_.settle({}, start_);
    EXPECT_FALSE(records_.is_public({.image = {.id = "sha256:aa"}})) << "it has no name yet";
    records_.settle({app_, other_}, start_ + 1s);
    const std::string text = records_.print();
    EXPECT_EQ(text.substr(text.find("p")), "private sha256:aa\npublic sha256:bb\nend\n") << name;
    EXPECT_FALSE(use(ann_, "a"));
  }
}

TEST_F(PullRecordsTest, damaged_records_make_no_image_public) {
  for (const char* text : {"", "privXte sha256:aa\nend\n", "public sha256:bb\n"}) {
    records_ = PullRecords::parse(text, start_);
    restart();
    EXPECT_FALSE(records_.is_public(app_)) << text;
  }
}

TEST_F(PullRecordsTest, has_a_bounded_size) {
  for (size_t i = 0; i <= PullRecords::proofs_of_image_max; ++i) pull({"u", std::to_string(i)}, "");
  EXPECT_FALSE(use({"u", "0"}, ""));
  EXPECT_TRUE(use({"u", "1"}, ""));
  records_.begin_pull("r.test/other:1", {"login"});
  for (size_t i = 0; i < 2 * PullRecords::unfinished_max; ++i)
    records_.abandon_pull(records_.begin_pull("x", {"login"}), start_ + 1s);
  records_.settle({}, start_);
  EXPECT_EQ(size_t(std::ranges::count(records_.print(), '\n')), PullRecords::unfinished_max + 1)
      << "with the line for the registry";
  EXPECT_FALSE(records_.is_public(other_)) << "its pull is still running";
}

TEST_F(PullRecordsTest, the_image_of_a_failed_anonymous_pull_does_not_count_as_preloaded) {
  records_.abandon_pull(records_.begin_pull("r.test/other:1", {}), start_);
  records_.settle({other_}, start_);
  restart();
  EXPECT_FALSE(records_.is_public(other_));
  EXPECT_FALSE(records_.has_used_logins());
}

TEST_F(PullRecordsTest, remembers_a_registry_unless_the_pull_has_downloaded_nothing) {
  const uint64_t made_up = records_.begin_pull("r.test:1/x:1", {"guess"});
  EXPECT_TRUE(records_.has_used_logins());
  records_.begin_pull("r.test/app:1", {"ann"});
  records_.forget_login(made_up);
  records_.abandon_pull(made_up, start_);
  restart();
  records_.settle({}, start_ + 1s);
  EXPECT_EQ(records_.login_registries(), std::set<std::string>{"r.test"});
}

TEST_F(PullRecordsTest, labels_are_unreliable_beside_a_private_pull_from_the_host_or_after_damage) {
  const auto reliable = [&](const char* name, const Proofs& proofs = {}) {
    return records_.labels_are_reliable(*oci::parse_name(name), proofs);
  };
  const uint64_t pull = records_.begin_pull("r.test/app:1", {"ann"});
  EXPECT_FALSE(reliable("r.test/thief:1"));
  EXPECT_TRUE(reliable("r.test/sidecar:1", {"ann"}) && reliable("far.test/app:1"));
  records_.end_pull(pull);
  EXPECT_TRUE(reliable("r.test/thief:1"));
  records_ = PullRecords::parse("damaged", start_);
  restart();
  EXPECT_FALSE(reliable("far.test/app:1"));
}

}  // namespace
}  // namespace shoal::runtime::cri
