#include "tools/sdk/scenario/scenario.hpp"

#include <gtest/gtest.h>

#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::scenario {
namespace {

Result<Scenario> parsed(const std::string& text) {
  return parse(text, [](const std::string& name) -> Result<std::string> {
    if (name != "two.yaml") return Status(Code::not_found, name + " does not exist");
    return std::string(
        "{apiVersion: v1, kind: Secret, metadata: {name: a}}\n---\n"
        "{apiVersion: v1, kind: Secret, metadata: {name: b, namespace: x}}");
  });
}

std::string error_of(const std::string& step) {
  return parsed("steps:\n- wait: 1s\n- " + step).status().message();
}

json::Value tree(const std::string& text) {
  return *yaml::parse(text);
}

TEST(Scenario, describes_each_kind_of_step) {
  const auto scenario = parsed(R"(steps:
- apply: two.yaml
- patch: {kind: Pod, metadata: {name: p}, spec: {a: 1}}
- {delete: {kind: Pod, metadata: {name: p}}, cascade: orphan}
- {expect: {kind: Pod}, count: 2, within: 1m}
- absent: {kind: Pod}
- wait: 90s
- report: {actor: default/a/b, value: 7}
)");
  ASSERT_TRUE(scenario.ok()) << scenario.status().message();
  std::string text;
  for (const auto& step : scenario->steps) text += describe(step) + "\n";
  EXPECT_EQ(text, R"(apply Secret a, Secret x/b
patch Pod p: {"spec":{"a":1}}
delete Pod p (orphan)
expect 2 of Pod
expect no Pod
wait 1m30s
the actor default/a/b reports 7
)");
}

TEST(Scenario, errors_name_their_line) {
  EXPECT_EQ(error_of("apply: other.yaml"), "line 3: other.yaml does not exist");
  EXPECT_EQ(error_of("apply: {kind: Pod, metadata: {name: p}}"),
            "line 3: apply: Pod p needs an apiVersion");
  EXPECT_EQ(error_of("delete: {kind: Pod}"), "line 3: delete: the Pod needs metadata.name");
  for (const char* step :
       {"aply: x", "7", "wait: 5", "expect: []", "expect: 7", "report: {}", "{wait: 1s, count: 1}",
        "{absent: {kind: Pod}, count: 1}", "patch: {kind: Pod, metadata: {name: p}, status: {}}"})
    EXPECT_TRUE(error_of(step).starts_with("line 3: ")) << step << ": " << error_of(step);
  EXPECT_FALSE(parsed("").ok());
  EXPECT_FALSE(parsed("actors: [{type: a}]").ok());
}

TEST(Scenario, a_pattern_names_only_what_matters) {
  const auto value = tree("{a: {b: 1, c: x}, list: [{n: 1, v: 2}, {n: 2}]}");
  for (const char* pattern : {"a: {b: 1}", "list: [{n: 2}, {v: 2}]", "d: null", "d: {e: 0}"})
    EXPECT_EQ(mismatch(tree(pattern), value), "") << pattern;
  EXPECT_EQ(mismatch(tree("a: {b: 2}"), value), "a.b is 1, not 2");
  EXPECT_EQ(mismatch(tree("a: {c: null}"), value), "a.c is \"x\", but should not be set");
  EXPECT_EQ(mismatch(tree("d: {e: 1}"), value), "d.e is not set, but should be 1");
  EXPECT_EQ(mismatch(tree("list: [{v: 3}]"), value), "list has no element with {\"v\":3}");
  EXPECT_NE(mismatch(tree("list: []"), value), "");
}

TEST(Scenario, expectations_count_objects) {
  const std::vector pods{tree("{kind: Pod, metadata: {name: a}, spec: {v: 1}}"),
                         tree("{kind: Pod, metadata: {name: b}, spec: {v: 2}}")};
  const auto why = [&](const std::string& text) {
    const Step step = parsed("steps: [" + text + "]")->steps.front();
    return unmet(step, step.objects.front(), pods);
  };
  EXPECT_EQ(why("{expect: {kind: Pod}, count: 2}"), "");
  EXPECT_EQ(why("{expect: {kind: Pod, spec: {v: 2}}}"), "");
  EXPECT_EQ(why("{expect: {kind: Pod, metadata: {name: a}, spec: {v: 2}}}"),
            "Pod a: spec.v is 1, not 2");
  EXPECT_EQ(why("{expect: {kind: Pod, metadata: {name: c}}}"), "there is no Pod c");
  EXPECT_EQ(why("{absent: {kind: Pod, spec: {v: 2}}}"), "Pod b exists");
  EXPECT_NE(why("{expect: {kind: Pod}, count: 1}"), "");
}

TEST(Scenario, the_first_matching_rule_plays_an_actor) {
  const auto scenario = parsed(R"(steps: [{wait: 1s}]
actors:
- {type: user, config: {gone: true}, outside: removes}
- {type: user, report: {names: [$config.user.name]}}
ignore: [{kind: Secret, field: data}]
)");
  const auto config = tree("{user: {name: ada}}");
  EXPECT_EQ(json::print(report_of(*rule_for(*scenario, "user", config), config)),
            R"({"names":["ada"]})");
  EXPECT_EQ(rule_for(*scenario, "user", tree("gone: true")), &scenario->actors.front());
  EXPECT_EQ(rule_for(*scenario, "other", config), nullptr);
  EXPECT_TRUE(ignores(*scenario, "Secret", "data.password"));
  EXPECT_FALSE(ignores(*scenario, "Secret", "database"));
}

}  // namespace
}  // namespace shoal::scenario
