#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "node/runtime/images/rules/copies.hpp"
#include "node/runtime/images/rules/registries.hpp"
#include "node/runtime/images/rules/versions.hpp"
#include "node/runtime/logins.hpp"

namespace shoal::images {
namespace {

using Words = std::vector<std::string>;

std::string name_line(const Version& version) {
  return version->metadata.namespace_ + "/" + version->metadata.name + "\n";
}

// find NAMESPACE IMAGE
std::string ask_find(const objects::View& view, const Words& words) {
  const Version found = find_pushed(view, words.at(0), *oci::parse_name(words.at(1)));
  return found ? name_line(found) : "from a registry\n";
}

std::string ask_unused(const objects::View& view, const Words&) {
  std::string text;
  for (const Version& each : unused_versions(view, view.list<PushedImage>("")))
    text += name_line(each);
  return text.empty() ? "none\n" : text;
}

// uses NODE NAMESPACE DIGEST SIZE
std::string ask_uses(const objects::View& view, const Words& words) {
  const oci::Blob blob{words.at(2), std::stoull(words.at(3))};
  return uses_blob(view, {words.at(0)}, words.at(1), blob) ? "yes\n" : "no\n";
}

runtime::PullPlan plan_of(const objects::View& view, const Words& words) {
  runtime::ImageRequest request;
  request.pod_namespace = words.at(0);
  for (size_t i = 2; i < words.size(); ++i) add_login(request.keyring, words[i], {"pod", "x"});
  return plan_pull(view, request, *oci::parse_name(words.at(1)));
}

// hosts REGISTRY
std::string ask_hosts(const objects::View& view, const Words& words) {
  std::string text;
  for (const auto& host : plan_of(view, {"a", words.at(0) + "/app"}).hosts)
    text += host.name + ":\n" + host.files.hosts;
  return text.empty() ? "no settings\n" : text;
}

// logins NAMESPACE IMAGE [HOST FOR WHICH THE POD HAS A LOGIN ...]
std::string ask_logins(const objects::View& view, const Words& words) {
  const runtime::PullPlan plan = plan_of(view, words);
  std::string text;
  for (const auto& host : plan.hosts) {
    text += host.name + ":";
    for (const auto& login : host.logins) text += " " + login.username;
    text += "\n";
  }
  for (const std::string& name : plan.unusable) text += "unusable: " + name + "\n";
  return text;
}

TEST(ImageRules, stories) {
  const controllers::testing::Questions questions = {{"find", ask_find},
                                                     {"unused", ask_unused},
                                                     {"hosts", ask_hosts},
                                                     {"uses", ask_uses},
                                                     {"logins", ask_logins}};
  EXPECT_EQ(controllers::testing::failed_stories("testdata", {}, questions), "");
}

class Copies : public testing::Test {
 protected:
  Copies() {
    image_.spec.image = "app:1";
    holders_ = holders_of(image_, nodes_);
    for (const NodeName& node : nodes_.replicas)
      if (!std::ranges::count(holders_, node)) other_ = node;
  }
  void report(const NodeName& node, bool has_copy, const std::string& problem = "") {
    image_.status = with_report(image_.status, node, has_copy, problem, nodes_);
  }

  ImageNodes nodes_{{"a", "b", "c", "d"}, {"a", "b", "c", "d"}};
  PushedImage image_;
  std::vector<NodeName> holders_;
  NodeName other_;
};

TEST_F(Copies, are_on_the_same_three_nodes_for_all_tags) {
  EXPECT_EQ(holders_.size(), 3u);
  for (const char* name : {"app:2", "app:3", "app:latest"}) {
    image_.spec.image = name;
    EXPECT_EQ(holders_of(image_, nodes_), holders_);
  }
}

TEST_F(Copies, stay_on_another_node_until_all_holders_have_one) {
  for (const NodeName& holder : holders_) {
    EXPECT_EQ(copy_action_of(other_, image_, nodes_), CopyAction::keep);
    report(holder, true);
  }
  EXPECT_EQ(copy_action_of(other_, image_, nodes_), CopyAction::drop);
  EXPECT_EQ(copy_action_of(holders_[0], image_, nodes_), CopyAction::hold);
}

TEST_F(Copies, replace_that_of_a_dead_node) {
  std::erase(nodes_.replicas, holders_[0]);
  EXPECT_EQ(copy_action_of(other_, image_, nodes_), CopyAction::hold);
}

TEST_F(Copies, go_to_a_further_node_while_a_holder_has_a_problem) {
  report(holders_[0], false, "the disk is full");
  EXPECT_EQ(copy_action_of(holders_[0], image_, nodes_), CopyAction::hold);
  EXPECT_EQ(copy_action_of(other_, image_, nodes_), CopyAction::hold);
}

TEST_F(Copies, of_a_removed_node_are_forgotten) {
  report("b", true);
  report("a", true);
  EXPECT_EQ(image_.status.nodes, (Words{"a", "b"}));
  nodes_ = {{"a", "c"}, {"a", "c"}};
  report("c", true);
  EXPECT_EQ(image_.status.nodes, (Words{"a", "c"}));
  EXPECT_EQ(image_.status.wantedCopies, 2);
}

TEST_F(Copies, are_fetched_first_from_nodes_that_have_one) {
  report("d", true);
  report("a", true);
  const auto sources = sources_of(image_, "a", nodes_);
  EXPECT_EQ(sources.size(), 3u);
  EXPECT_EQ(sources.front(), "d");
}

}  // namespace
}  // namespace shoal::images
