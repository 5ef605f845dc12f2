// The stories in testdata/ have the commands of controller stories, and three more:
//   why KIND NAME [json]
//   primary KIND NAME [blind]    blind: the user may not list Controllers
//   rebalance MOVES

#include <gtest/gtest.h>

#include "actors/controllers/testing/notation.hpp"
#include "actors/controllers/testing/story.hpp"
#include "schema/kinds/core/pod.hpp"
#include "tools/operations/advice/object_copies.hpp"
#include "tools/operations/advice/rebalance.hpp"
#include "tools/operations/advice/why.hpp"

namespace shoal::advice {
namespace {

std::string ask_why(const objects::View& view, const std::vector<std::string>& words) {
  const auto kind = diagnosed_kind(words.at(0));
  if (!kind.ok()) return kind.status().message() + "\n";
  auto diagnosis = diagnose(view, **kind, "default", words.at(1));
  if (!diagnosis.ok()) return diagnosis.status().message() + "\n";
  diagnosis = with_pool(view, "default", *diagnosis, 1000);
  return words.size() > 2 ? to_json(*diagnosis) : to_text(*diagnosis);
}

std::string ask_primary(const objects::View& view, const std::vector<std::string>& words) {
  const auto kind = controllers::testing::kind_named(words.at(0));
  auto object = controllers::testing::tree_of(*kind, *view.get(*kind, "default", words.at(1)));
  object.set("apiVersion", kind->api_version);
  object.set("kind", kind->kind);
  return to_text(diagnose_primary(view, object, words.size() == 2));
}

std::string ask_rebalance(const objects::View& view, const std::vector<std::string>& words) {
  return to_text(plan_rebalance(view, "", std::stoul(words.at(0))));
}

TEST(Advice, matches_the_stories) {
  EXPECT_EQ(controllers::testing::failed_stories(
                "testdata", {},
                {{"why", ask_why}, {"primary", ask_primary}, {"rebalance", ask_rebalance}}),
            "");
}

TEST(Advice, counts_the_nodes_that_it_does_not_list) {
  Diagnosis diagnosis{.path = {"pod/a"}};
  diagnosis.nodes.assign(5000, {"n", {"Too many pods"}, ""});
  EXPECT_TRUE(to_text(diagnosis).ends_with("  n: Too many pods\n  4980 more: Too many pods\n"));
}

TEST(ObjectCopies, reads_pages_and_refuses_anything_else) {
  ObjectCopies copies;
  const auto& pods = objects::View::kind_of<core::Pod>();
  EXPECT_EQ(*copies.add_page(pods, R"({"metadata": {"continue": "next"}, "items": [
      {"metadata": {"namespace": "a", "name": "b"}, "spec": {"nodeName": "n1"}}]})"),
            "next");
  EXPECT_EQ(copies.view().by_index<core::Pod>("node", "n1").size(), 1u);
  for (const char* text : {"", "[]", R"({"items": 1})", R"({"items": [{"spec": 1}]})"})
    EXPECT_FALSE(copies.add_page(pods, text).ok()) << text;
}

}  // namespace
}  // namespace shoal::advice
