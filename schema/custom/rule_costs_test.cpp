#include <gtest/gtest.h>

#include <fstream>

#include "schema/base/json/parse.hpp"
#include "schema/cel/check.hpp"
#include "schema/custom/definition.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::custom {
namespace {

uint64_t cost_of(const std::string& rule, const std::string& schema) {
  const auto compiled = Schema::compile(*json::parse(schema));
  const cel::Declaration variables[] = {{"self", &compiled->root()},
                                        {"oldSelf", &compiled->root()}};
  const auto expression = cel::Expression::parse(rule);
  EXPECT_EQ(cel::check(*expression, variables, cel::ExpectedType::boolean), "") << rule;
  return cel::estimated_cost(*expression, variables);
}

// Each line is a cost that Kubernetes estimates, a rule and the schema it belongs to.
TEST(RuleCosts, are_those_of_kubernetes) {
  std::ifstream file("testdata/costs.txt");
  size_t lines = 0;
  for (std::string cost, rule, schema; std::getline(file, cost, '\t') &&
                                       std::getline(file, rule, '\t') && std::getline(file, schema);
       ++lines)
    EXPECT_EQ(std::to_string(cost_of(rule, schema)), cost) << rule << " " << schema;
  EXPECT_GT(lines, 100u);
}

TEST(RuleCosts, a_rule_about_texts_in_lists_without_limits_is_refused) {
  const auto causes = validate_schema(
      *json::parse(R"json({"type":"object","properties":{"x":{"type":"array","items":{
          "type":"array","items":{"type":"string"},
          "x-kubernetes-validations":[{"rule":"self.all(s, s == 'string constant')"}]}}}})json"),
      "s", false);
  ASSERT_FALSE(causes.empty());
  EXPECT_NE(causes[0].message.find("estimated rule cost exceeds budget by factor of"),
            std::string::npos)
      << causes[0].message;
}

TEST(RuleCosts, a_rule_may_match_the_name_if_the_metadata_is_declared_without_fields) {
  const auto causes = validate_schema(
      *json::parse(R"json({"type":"object","properties":{"metadata":{"type":"object"}},
          "x-kubernetes-validations":[{"rule":"self.metadata.name.matches('^[a-z]+$')"}]})json"),
      "s", false);
  EXPECT_TRUE(causes.empty()) << causes[0].message;
}

}  // namespace
}  // namespace shoal::custom
