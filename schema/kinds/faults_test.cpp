#include <gtest/gtest.h>

#include <filesystem>

#include "schema/base/golden/golden.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/cause_order.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

// The name is that of a resource, such as "events". Its group can follow: "events.events.k8s.io".
const schema::Kind* kind_named(const std::string& name) {
  for (const schema::Kind& kind : kinds())
    if (kind.plural == name || std::string(kind.plural) + "." + std::string(kind.group) == name)
      return &kind;
  return nullptr;
}

schema::Box value_of(const schema::Kind& kind, const json::Value& tree) {
  schema::Box box(*kind.structure);
  const Status status = schema::decode_json_tree(tree, *kind.structure, box.get());
  EXPECT_TRUE(status.ok()) << status.message();
  schema::apply_defaults(*kind.structure, box.get(), rules());
  return box;
}

// With one document, the object is created. With two, the first is updated to the second.
std::string faults_of(const schema::Kind& kind, const std::string& text) {
  const auto trees = yaml::parse_all(text);
  if (!trees.ok() || trees->empty()) return "no YAML: " + trees.status().message() + "\n";
  const schema::Box first = value_of(kind, trees->front());
  std::vector<Cause> causes;
  if (trees->size() == 1) {
    causes = schema::validate(*kind.structure, first.get(), nullptr, rules());
    order_like_kubernetes(causes);
    const auto validate_create = behaviour_of(kind).validate_create;
    if (validate_create) validate_create(first, causes);
  } else {
    const schema::Box next = value_of(kind, trees->back());
    causes = schema::validate(*kind.structure, next.get(), first.get(), rules());
    order_like_kubernetes(causes);
    const auto validate_update = behaviour_of(kind).validate_update;
    if (validate_update) validate_update(next, first, causes);
  }
  std::string lines;
  for (const Cause& cause : causes)
    lines += cause.reason + " | " + cause.field + " | " + cause.message + "\n";
  return lines.empty() ? "valid\n" : lines;
}

// A block consists of a line "PLURAL: description" and YAML. Its result lists the errors in order.
std::string run(const golden::Block& block) {
  const schema::Kind* kind = kind_named(block.command().substr(0, block.command().find(':')));
  return kind ? faults_of(*kind, block.body()) : "no such kind\n";
}

TEST(FieldErrors, are_those_recorded_of_kubernetes) {
  size_t folders = 0;
  for (const auto& folder : std::filesystem::recursive_directory_iterator(".")) {
    if (folder.path().filename() != "testdata") continue;
    EXPECT_EQ(golden::check_folder(folder.path(), [] { return run; }), "");
    ++folders;
  }
  EXPECT_GT(folders, 0u);
}

}  // namespace
}  // namespace shoal
