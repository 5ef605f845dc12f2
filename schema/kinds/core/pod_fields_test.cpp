#include "schema/kinds/core/pod_fields.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/descriptor/descriptor.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

const std::filesystem::path root = "../..";

std::string read(const std::filesystem::path& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Every TEST of the repository as "Suite.name".
std::set<std::string> all_tests() {
  std::set<std::string> names;
  for (const char* folder : {"actors", "node", "schema", "storage"})
    for (const auto& file : std::filesystem::recursive_directory_iterator(root / folder)) {
      if (!file.path().string().ends_with("_test.cpp")) continue;
      const std::string text = read(file.path());
      for (size_t at = text.find("\nTEST"); at != text.npos; at = text.find("\nTEST", at + 1)) {
        size_t open = text.find('(', at), comma = text.find(',', open), end = text.find(')', open);
        size_t name = text.find_first_not_of(" \n", comma + 1);
        names.insert(text.substr(open + 1, comma - open - 1) + "." + text.substr(name, end - name));
      }
    }
  for (const auto& file : std::filesystem::recursive_directory_iterator(root / "cluster-tests")) {
    if (!file.path().string().ends_with("_test.py")) continue;
    std::ifstream in(file.path());
    for (std::string word, suite; in >> word;) {
      const std::string name = word.substr(0, word.find('('));
      if (word.ends_with("Test):")) suite = name;
      if (word.starts_with("test_")) names.insert(suite + "." + name);
    }
  }
  return names;
}

std::vector<PodField> all_rows() {
  auto rows = pod_fields(PodRuntime::process);
  for (const auto& row : pod_fields(PodRuntime::cri)) rows.push_back(row);
  return rows;
}

// The fields that need a row, and do not have one.
void find_missing(const schema::Struct& type, std::set<std::string>& seen,
                  std::vector<std::string>& missing) {
  for (const auto& field : type.fields) {
    std::string name = std::string(type.name) + "." + std::string(field.name);
    if (!seen.insert(name).second) continue;
    const auto* row = find_pod_field(PodRuntime::process, name);
    if (!row) missing.push_back(name);
    if (row && row->support == Support::parts) find_missing(*field.structure, seen, missing);
  }
}

TEST(PodFields, each_has_a_row_and_each_row_a_field) {
  std::set<std::string> seen;
  std::vector<std::string> missing;
  find_missing(core::PodSpec::descriptor(), seen, missing);
  EXPECT_EQ(missing, std::vector<std::string>());
  for (const auto& row : all_rows()) EXPECT_TRUE(seen.contains(std::string(row.name))) << row.name;
}

TEST(PodFields, what_is_applied_has_a_test_and_what_is_documented_a_place) {
  const auto tests = all_tests();
  const std::string document = read(root / "docs/compatibility.md");
  for (const auto& row : all_rows()) {
    bool applied = row.support == Support::applied;
    bool documented = row.support == Support::documented;
    EXPECT_TRUE(!applied || tests.contains(std::string(row.by))) << row.name << ": " << row.by;
    EXPECT_TRUE(!documented || document.find(row.by) != document.npos) << row.name;
  }
}

std::vector<std::string> warnings(const std::string& yaml,
                                  PodRuntime runtime = PodRuntime::process) {
  core::PodSpec spec;
  auto tree = yaml::parse(yaml);
  EXPECT_TRUE(tree.ok());
  EXPECT_TRUE(schema::decode_json_tree(*tree, core::PodSpec::descriptor(), &spec).ok());
  std::vector<std::string> all;
  warn_of_pod_fields(runtime, spec, "spec", all);
  return all;
}

TEST(PodFields, warnings_depend_on_the_runtime) {
  EXPECT_EQ(warnings("containers: [{tty: true, lifecycle: {stopSignal: SIGINT}}]", PodRuntime::cri),
            std::vector<std::string>{"spec.containers[0].lifecycle.stopSignal: has no effect: the "
                                     "stop signal of the image is used"});
}

TEST(PodFields, a_client_is_told_of_each_without_effect) {
  EXPECT_EQ(warnings(R"(
dnsPolicy: ClusterFirst
volumes: [{name: a, emptyDir: {}}, {name: b, emptyDir: {medium: Memory}}, {name: c, nfs: {path: /}}]
containers:
- {name: app, image: any, securityContext: {privileged: true, seccompProfile: {type: Unconfined}}}
- {name: tty, image: any, tty: true, securityContext: {appArmorProfile: {type: RuntimeDefault}}}
)"),
            (std::vector<std::string>{
                "spec.volumes[1].emptyDir.medium: has no effect: the volume is on the disk",
                "will not work in this cluster: spec.volumes[2].nfs: the pod will not start: NFS "
                "needs --runtime cri. Use nodes with containerd, or remove it.",
                "will not work in this cluster: "
                "spec.containers[1].securityContext.appArmorProfile.type: the pod will not start: "
                "AppArmor needs --runtime cri. Use nodes with containerd, or remove it.",
                "spec.containers[1].tty: has no effect: there is no terminal"}));
}

TEST(PodGrace, has_an_upper_limit) {
  core::Pod pod;
  pod.spec.nodeName = "n1";
  pod.spec.terminationGracePeriodSeconds = INT64_MAX;
  const auto object = schema::Box::of(std::move(pod));
  EXPECT_EQ(core::Pod::behaviour.grace(object, -1), INT32_MAX);
  EXPECT_EQ(core::Pod::behaviour.grace(object, 300'000'000'000), INT32_MAX);
  EXPECT_EQ(core::Pod::behaviour.grace(object, 60), 60);
}

}  // namespace
}  // namespace shoal
