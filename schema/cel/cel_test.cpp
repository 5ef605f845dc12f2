#include <gtest/gtest.h>

#include <algorithm>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/cel/evaluate.hpp"

namespace shoal::cel {
namespace {

// Evaluates an expression with the variable self. Line breaks in the result become spaces.
std::string evaluate_text(const std::string& text, const json::Value& self) {
  const auto expression = Expression::parse(text);
  std::string result;
  if (expression) {
    Evaluation evaluation;
    const Variable variables[] = {{"self", Value::of(self)}};
    result = describe(evaluation.run(*expression, variables));
  } else {
    result = expression.status().message();
  }
  std::ranges::replace(result, '\n', ' ');
  return result;
}

// "self JSON" sets the variable. A line that begins with "> " is an expression.
struct Story {
  std::string run(const golden::Block& block) {
    for (const std::string& line : block.lines)
      if (line.starts_with("self ")) self = *json::parse(std::string_view(line).substr(5));
    return evaluate_text(block.lines.back().substr(2), self) + "\n";
  }
  json::Value self;
};

TEST(Expressions, have_the_recorded_values) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

TEST(Evaluation, stops_at_its_cost_limit) {
  const auto expression = Expression::parse(
      "[1,2,3,4,5,6,7,8,9].all(a, [1,2,3,4,5,6,7,8,9].all(b, [1,2,3,4,5,6,7,8,9].all(c, "
      "a+b+c>0)))");
  ASSERT_TRUE(expression.ok());
  Evaluation evaluation;
  EXPECT_TRUE(evaluation.run(*expression, {}).is_true());
  const int64_t cost = evaluation.cost();
  EXPECT_TRUE(evaluation.run(*expression, {}, cost).is_true());
  EXPECT_EQ(evaluation.run(*expression, {}, cost - 1).message(),
            "operation cancelled: actual cost limit exceeded");
  EXPECT_TRUE(evaluation.exhausted());
}

TEST(Evaluation, deep_expressions_are_refused) {
  const auto nested = [](int depth) {
    return std::string(static_cast<size_t>(depth), '(') + "1" +
           std::string(static_cast<size_t>(depth), ')');
  };
  EXPECT_TRUE(Expression::parse(nested(50)).ok());
  EXPECT_FALSE(Expression::parse(nested(100'000 / 2 - 1)).ok());
  std::string sum = "1";
  for (int i = 0; i < 40'000; ++i) sum += "+1";
  EXPECT_FALSE(Expression::parse(sum).ok());
  std::string chain = "true";
  for (int i = 0; i < 10'000; ++i) chain += "&&true";
  EXPECT_TRUE(Expression::parse(chain).ok());
}

TEST(Expression, knows_its_variables) {
  const auto expression = Expression::parse("self.a == 1 || self.b.exists(x, x == oldSelf.c)");
  ASSERT_TRUE(expression.ok());
  EXPECT_TRUE(expression->uses("oldSelf"));
  EXPECT_FALSE(expression->uses("object"));
}

}  // namespace
}  // namespace shoal::cel
