#include "tools/sdk/project/templates/templates.hpp"

#include <gtest/gtest.h>

#include <map>

namespace shoal::project {
namespace {

std::map<std::string, std::string> made(const std::string& name, const std::string& language) {
  const auto files = files_of({name, language, "acme.test", 0x2a});
  std::map<std::string, std::string> by_name;
  for (const auto& file : files.value()) by_name[file.name] = file.text;
  return by_name;
}

TEST(Templates, ReplaceEveryName) {
  for (const std::string language : {"cpp", "python"}) {
    const auto files = made("edge-proxy", language);
    for (const char* name : {language == "cpp" ? "edge-proxy.cpp" : "edge-proxy.py",
                             "edge-proxy.capnp", "scenario.yaml", "README.md", "Dockerfile"})
      ASSERT_TRUE(files.contains(name)) << name;
    for (const auto& [name, text] : files)
      for (const char* word : {"ebsite", "example.com"})
        EXPECT_EQ(text.find(word), text.npos) << name << " contains " << word;
    EXPECT_TRUE(files.at("edge-proxy.capnp").starts_with("@0x800000000000002a;"));
    EXPECT_NE(files.at("edge-proxy.capnp").find("struct EdgeProxy "), std::string::npos);
  }
}

TEST(Templates, DoNotReplaceWithinAReplacement) {
  EXPECT_TRUE(made("websites-of-website", "cpp").contains("websites-of-website.cpp"));
}

TEST(Templates, RefuseBadChoices) {
  for (const std::string& name : std::vector<std::string>{
           "", "Site", "a_b", "a/b", "..", "-a", "a-", "9a", "shoal", "text", std::string(53, 'a')})
    EXPECT_EQ(files_of({name, "cpp", "a.b"}).status().code(), Code::bad_request) << name;
  EXPECT_TRUE(files_of({std::string(52, 'a'), "cpp", "a.b"}).ok());
  EXPECT_FALSE(files_of({"site", "go", "a.b"}).ok());
  EXPECT_FALSE(files_of({"site", "cpp", "apps"}).ok());
}

}  // namespace
}  // namespace shoal::project
