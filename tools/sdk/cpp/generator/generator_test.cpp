#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>

#include "schema/base/files.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/sdk/cpp/generator/schema.hpp"

namespace shoal::sdk::generator {
namespace {

Result<Schema> compile_schema(const std::string& path) {
  FILE* capnp = popen(("capnp compile -I../.. -o- " + path).c_str(), "r");
  std::string request;
  for (int byte; (byte = std::fgetc(capnp)) != EOF;) request += static_cast<char>(byte);
  if (pclose(capnp) != 0) return Status(Code::invalid, "capnp refuses it");
  return read_schema(request);
}

// The test of the Python SDK compares with the same file.
TEST(Generator, makes_the_definition_of_every_type_and_annotation) {
  const auto schema = compile_schema("../../testdata/everything.capnp");
  ASSERT_TRUE(schema.ok()) << schema.status().message();
  const auto library = std::ranges::find(schema->structs, "Library", &Struct::name);
  const json::Value made = definition_of(*library, *schema);
  EXPECT_TRUE(made == *json::parse(read_file("../../testdata/everything.crd.json")))
      << json::print(made);
}

TEST(Generator, refuses_what_a_definition_cannot_express) {
  const std::string path = testing::TempDir() + "refused" + std::to_string(getpid()) + ".capnp";
  const auto run = [&](const golden::Block& block) {
    std::ofstream(path) << "@0xe41a7c93b85d20f7;\nusing Shoal = import \"/shoal.capnp\";\n"
                        << block.text;
    const auto schema = compile_schema(path);
    return (schema.ok() ? "accepted" : schema.status().message()) + "\n";
  };
  EXPECT_EQ(golden::check_file("../../testdata/refused.txt", run), "");
  std::remove(path.c_str());
}

}  // namespace
}  // namespace shoal::sdk::generator
