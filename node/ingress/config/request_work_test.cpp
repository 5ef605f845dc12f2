#include "node/ingress/config/request_work.hpp"

#include <gtest/gtest.h>

#include <list>

namespace shoal::haproxy {
namespace {

class WorkOfASite : public ::testing::Test {
 protected:
  void claim(const std::string& namespace_, int count, const std::string& expression = "") {
    routing::Rule& rule = rules_.emplace_back();
    rule.namespace_ = namespace_;
    rule.matches.resize(count);
    if (!expression.empty()) {
      const auto pattern = routing::PatternCompiler(patterns_, namespace_).compile(expression);
      for (auto& match : rule.matches) match.pattern = *pattern;
    }
    for (const auto& match : rule.matches) claims_.push_back({&rule, &match, work_of(rule, match)});
  }

  routing::Patterns patterns_;
  std::list<routing::Rule> rules_;
  std::vector<SiteWork::Claim> claims_;
};

TEST_F(WorkOfASite, has_a_limit_that_spares_modest_namespaces) {
  for (int i = 0; i < 40; ++i) claim("evil" + std::to_string(i), 200, "/.*/[0-9]+");
  claim("modest", 20, "/v[0-9]+/users/.*");
  SiteWork site(claims_);
  size_t sum = 0;
  for (const auto& [rule, match, work] : claims_)
    if (site.take(*match) == SiteWork::Grant::lines)
      sum += work.tests + work.shares * site.share_of(rule->namespace_);
    else
      EXPECT_NE(rule->namespace_, "modest");
  EXPECT_LE(sum, 500'000'000u);
  EXPECT_GE(sum, 400'000'000u);
}

TEST_F(WorkOfASite, is_hardly_reduced_by_namespaces_without_expressions) {
  claim("busy", 20, "/.*/[0-9]+");
  const size_t alone = SiteWork(claims_).share_of("busy");
  for (int i = 0; i < 1000; ++i) claim("plain" + std::to_string(i), 2);
  EXPECT_EQ(SiteWork(claims_).share_of("busy"), alone);
}

TEST_F(WorkOfASite, counts_a_bounded_repetition_by_its_length) {
  for (const char* text : {"/[0-9]{100}", "/[0-9]{1,100}", "/[0-9]{100,}", "/[0-9]+"})
    claim("a", 1, text);
  for (const int bounded : {0, 1})
    EXPECT_LT(4 * claims_[bounded].work.tests, claims_[3].work.tests);
  EXPECT_GE(claims_[2].work.tests, claims_[3].work.tests);
}

}  // namespace
}  // namespace shoal::haproxy
