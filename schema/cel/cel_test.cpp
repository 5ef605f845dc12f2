#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>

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

// Runs a file of test data: "self JSON" sets the variable, and each line that begins with "> " is
// an expression. The next line is its value.
std::string run_expressions(std::istream& in) {
  std::ostringstream out;
  json::Value self;
  for (std::string line; std::getline(in, line);) {
    out << line << "\n";
    if (line.starts_with("self ")) self = *json::parse(std::string_view(line).substr(5));
    if (!line.starts_with("> ")) continue;
    out << evaluate_text(line.substr(2), self) << "\n";
    std::getline(in, line);
  }
  return out.str();
}

class Expressions : public testing::TestWithParam<const char*> {};

TEST_P(Expressions, have_the_recorded_values) {
  const std::string path = std::string("testdata/") + GetParam() + ".txt";
  std::ifstream file(path);
  std::stringstream recorded;
  recorded << file.rdbuf();
  ASSERT_FALSE(recorded.str().empty()) << path;
  std::istringstream in(recorded.str());
  const std::string actual = run_expressions(in);
  if (std::getenv("REWRITE"))
    std::ofstream(path) << actual;
  else
    EXPECT_EQ(actual, recorded.str());
}

INSTANTIATE_TEST_SUITE_P(Files, Expressions, testing::Values("language", "functions", "kubernetes"),
                         [](const auto& info) { return std::string(info.param); });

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
