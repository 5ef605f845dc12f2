#include "schema/codec/yaml/yaml.hpp"

#include <gtest/gtest.h>

#include "schema/base/json/parse.hpp"

namespace shoal::yaml {
namespace {

TEST(YamlPrint, uses_blocks_and_sorts_keys) {
  const auto tree = json::parse(R"({"b":[{"y":1,"x":[]},"true"],"a":{"text":"one\ntwo\n"}})");
  EXPECT_EQ(yaml::print(*tree),
            "a:\n  text: |\n    one\n    two\nb:\n- x: []\n  \"y\": 1\n- \"true\"\n");
}

TEST(YamlPrint, any_text_is_read_back_as_it_was) {
  std::string words;
  for (int i = 0; i < 40; ++i) words += "it's - ";
  for (const std::string& text :
       std::vector<std::string>{"",      " ",  "~",   "1e3",      "no",    "- a",      "a: b",
                                "a #b",  "'",  "\n",  "a\n\n",    "a\n b", " a\nb",    "\t",
                                "12:30", "{}", "---", "\xc3\xa4", words,   words + "x"}) {
    json::Value tree = json::Value::object();
    tree.set(text.substr(0, 20), json::Array{text});
    const auto read = parse(yaml::print(tree));
    EXPECT_TRUE(read.ok() && *read == tree) << yaml::print(tree);
  }
}

TEST(YamlPrint, escapes_control_characters_and_marks_long_keys) {
  for (const std::string& text :
       std::vector<std::string>{"\x7f", "a\u0080", "a \u0085 b", "\u009f\u00a0", "\xef\xbf\xbe",
                                "\xef\xbf\xbf", std::string(1023, 'k'), std::string(1100, 'k')}) {
    json::Value inner = json::Value::object(), tree = json::Value::object();
    inner.set(text, json::Array{text});
    tree.set(text, json::Array{inner});
    const auto read = parse(yaml::print(tree));
    EXPECT_TRUE(read.ok() && *read == tree) << yaml::print(tree);
  }
}

}  // namespace
}  // namespace shoal::yaml
