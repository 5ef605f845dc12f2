#include "tools/operations/ui/objects.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::ui {
namespace {

class ObjectsTest : public testing::Test {
 protected:
  // Adds a pod whose uid is its name, and whose owners are pods too.
  void add(const std::string& name, const std::vector<std::string>& owners = {}) {
    json::Array references;
    for (const auto& owner : owners)
      references.emplace_back(
          json::Members{{"apiVersion", "v1"}, {"kind", "Pod"}, {"name", owner}, {"uid", owner}});
    rows[name] = fmt::format(
        R"({{"cells":["Running"],"object":{{"metadata":{{"name":"{0}","uid":"{0}",)"
        R"("namespace":"shop","annotations":{{"a":"password"}},"ownerReferences":{1}}}}}}})",
        name, json::print(references));
  }

  Result<std::string> answer(const std::string& target) {
    targets.push_back(target);
    if (target.find("/secrets") != target.npos) return Status(Code::forbidden, "forbidden");
    std::string found;
    for (const auto& [name, row] : rows)
      if (target.find("/pods?") != target.npos || target.find("/" + name + "?") != target.npos)
        found += (found.empty() ? "" : ",") + row;
    return R"({"columnDefinitions":[{"name":"Status"}],"rows":[)" + found + "]}";
  }

  // Returns "NAME@DEPTH ...", with "!" after an owner that cannot be read.
  static std::string outline(const json::Value& relatives, const char* key) {
    std::string text;
    for (const auto& each : json::list_at(relatives, key))
      text += fmt::format("{}@{}{} ", json::text_at(each, "name"), json::integer_at(each, "depth"),
                          each.find("problem") ? "!" : "");
    return text;
  }
  json::Value relatives(const std::string& name) {
    return relatives_of(get, {pods, secrets}, pods, "shop", name).value();
  }

  const Resource pods{"pods", "v1", "Pod", "pods", true};
  const Resource secrets{"secrets", "v1", "Secret", "secrets", true};
  std::map<std::string, std::string> rows;
  std::vector<std::string> targets;
  const Get get = [this](const std::string& target, const std::string&) { return answer(target); };
};

TEST_F(ObjectsTest, FindsOwnersAndDependentsWithoutAQuorum) {
  add("a", {"gone"});
  add("b", {"a"});
  add("c", {"b"});
  add("d", {"c"});
  add("e", {"b"});
  add("stranger");
  const auto found = relatives("b");
  EXPECT_EQ(outline(found, "owners"), "a@1 gone@2! ");
  EXPECT_EQ(outline(found, "dependents"), "c@1 d@2 e@1 ");
  EXPECT_EQ(json::print(json::at(found, "unread")), R"(["secrets"])");
  for (const auto& target : targets) EXPECT_NE(target.find("?resourceVersion=0"), target.npos);
}

TEST_F(ObjectsTest, CyclesOfOwnersEnd) {
  add("a", {"b"});
  add("b", {"a", "b"});
  EXPECT_EQ(outline(relatives("a"), "owners"), "b@1 ");
}

TEST_F(ObjectsTest, DependentsAreBounded) {
  add("a");
  for (size_t i = 0; i < dependents_max; ++i) add("d" + std::to_string(i), {"a"});
  EXPECT_EQ(json::at(relatives("a"), "truncated"), json::Value(false));
  add("extra", {"a"});
  EXPECT_EQ(json::at(relatives("a"), "truncated"), json::Value(true));
  EXPECT_EQ(json::list_at(relatives("a"), "dependents").size(), dependents_max);
}

TEST_F(ObjectsTest, AnnotationsAreLeftOut) {
  add("a");
  const std::string text = json::print(list_objects(get, pods, "").value());
  EXPECT_NE(text.find(R"([["Status","Running"]])"), text.npos);
  EXPECT_EQ(text.find("password"), text.npos);
}

TEST_F(ObjectsTest, NamesCannotLeadToOtherPaths) {
  for (const char* name : {"..", "a/exec", "a%2Flog", ""}) {
    EXPECT_EQ(relatives_of(get, {}, pods, "shop", name).status().code(), Code::bad_request);
    EXPECT_EQ(relatives_of(get, {}, pods, name, "a").status().code(), Code::bad_request);
  }
  EXPECT_TRUE(targets.empty());
  EXPECT_FALSE(relatives_of(get, {}, pods, "shop", "a?watch=1").ok());
  EXPECT_EQ(targets.at(0), "/api/v1/namespaces/shop/pods/a%3Fwatch%3D1?resourceVersion=0");
}

}  // namespace
}  // namespace shoal::ui
