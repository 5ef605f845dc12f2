#include <gtest/gtest.h>

#include "schema/base/json/parse.hpp"
#include "schema/cel/evaluate.hpp"
#include "schema/model/walk/fuzz.hpp"

namespace shoal::cel {
namespace {

TEST(ExpressionFuzz, any_text_is_evaluated_or_refused) {
  const std::vector<std::string> seeds = {
      "self.l.all(x, x > 0 && x < 10) || !has(self.o.b)",
      "self.a.matches('^[a-z]+$') ? 'a' + string(self.n) : \"%s-%.2f\".format([self.a, 1.5])",
      "self.l.map(x, x > 1, x * 2).filter(y, y % 3 != 0).sum() in [1, 2u, 3.0]",
      "{'a': 1, ?'b': self.?o.?b}.transformMap(k, v, v + 1)",
      "quantity('1.5Gi').isGreaterThan(quantity('1')) && cidr('10.0.0.0/8').containsIP('10.1.2.3')",
      "timestamp('2024-01-01T00:00:00Z') + duration('1h30m') > timestamp(0)",
      "self.a.split('').sortBy(c, c).join('-').replace('-', '').substring(0, 1)",
      "format.dns1123Label().validate(self.a).orValue([]).size() == 0",
      "url('https://u:p@[::1]:80/a%20b?x=1&y=2').getQuery()['x'][0] == '1'"};
  const std::vector<std::string> words = {
      "self",     "?",       ".?",    "[?", "-9223372036854775808", "'''", "&&", "in", "u",
      ".all(x, ", "\\u00e9", "1e999", "%",  "semver('1.2.3-a')"};
  const json::Value self =
      *json::parse(R"({"a":"xyz","n":5,"l":[1,2,3],"o":{"b":"y"},"z":null,"f":1.5})");
  size_t values = 0;
  schema::Fuzz(1, seeds, words).run(20'000, [&](const std::string& text) {
    const auto expression = Expression::parse(text);
    if (!expression) return;
    Evaluation evaluation;
    const Variable variables[] = {{"self", Value::of(self)}};
    const Value value = evaluation.run(*expression, variables, 10'000);
    describe(value);
    values += !value.is_error();
  });
  EXPECT_GT(values, 100u);
}

}  // namespace
}  // namespace shoal::cel
