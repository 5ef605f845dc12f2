#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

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

// Runs a file of test data. Each test consists of a line "PLURAL: description", YAML, "----", the
// errors in order, and an empty line.
std::string run(std::istream& in) {
  std::ostringstream out;
  std::string line;
  while (std::getline(in, line)) {
    out << line << "\n";
    const schema::Kind* kind = kind_named(line.substr(0, line.find(':')));
    if (line.empty() || line.starts_with('#') || !kind) continue;
    std::string text;
    while (std::getline(in, line) && line != "----") text += line + "\n";
    out << text << "----\n" << faults_of(*kind, text) << "\n";
    while (std::getline(in, line) && !line.empty()) continue;
  }
  return out.str();
}

class KindErrors : public testing::TestWithParam<const char*> {};

TEST_P(KindFaults, are_those_recorded_of_kubernetes) {
  const std::string path = std::string("testdata/") + GetParam() + ".txt";
  std::stringstream recorded;
  recorded << std::ifstream(path).rdbuf();
  ASSERT_FALSE(recorded.str().empty()) << path;
  const std::string now = run(recorded);
  if (std::getenv("REWRITE")) std::ofstream(path) << now;
  EXPECT_EQ(now, recorded.str());
}

INSTANTIATE_TEST_SUITE_P(Of, KindErrors,
                         testing::Values("metadata", "pods", "containers", "volumes", "workloads",
                                         "services", "configuration", "nodes", "updates", "jobs",
                                         "autoscaling", "networking", "access", "storage",
                                         "webhooks", "cluster", "definitions", "events"),
                         [](const auto& info) { return std::string(info.param); });

}  // namespace
}  // namespace shoal
