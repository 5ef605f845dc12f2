#include <gtest/gtest.h>

#include "actors/routing/annotations.hpp"

namespace shoal::routing {
namespace {

Annotations read(const std::string& name, const std::string& value,
                 const std::string& prefix = "nginx.ingress.kubernetes.io/") {
  meta::ObjectMeta ingress;
  ingress.namespace_ = "team";
  ingress.annotations[prefix + name] = value;
  return read_annotations(ingress);
}

bool is_closed(const Annotations& annotations) {
  const bool closed = annotations.rule.access && annotations.rule.access->closed;
  EXPECT_EQ(closed, !annotations.closed_because.empty());
  return closed;
}

TEST(Annotations, that_may_restrict_access_and_are_not_supported_close_the_routes) {
  for (const auto* name :
       {"auth-url", "auth-signin", "auth-snippet", "auth-tls-secret", "auth-tls-verify-client",
        "auth-tls-match-cn", "configuration-snippet", "server-snippet", "stream-snippet",
        "enable-modsecurity", "modsecurity-snippet", "enable-owasp-core-rules",
        "enable-global-auth", "global-rate-limit", "ssl-passthrough", "proxy-ssl-verify",
        "invented-next-year", "Whitelist-Source-Range"})
    for (const auto* prefix :
         {"nginx.ingress.kubernetes.io/", "ingress.kubernetes.io/", "NGINX.ingress.kubernetes.io/"})
      EXPECT_TRUE(is_closed(read(name, "true", prefix))) << prefix << name;
  EXPECT_TRUE(is_closed(read("basic-auth-secret", "a", "nginx.org/")));
  EXPECT_TRUE(is_closed(read("router.middlewares", "a", "traefik.ingress.kubernetes.io/")));
}

TEST(Annotations, with_a_bad_value_close_the_routes) {
  const std::pair<std::string, std::vector<std::string>> cases[] = {
      {"whitelist-source-range",
       {"", "10.0.0.0/8,", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-0", "10.0.0", "010.0.0.1",
        "::/129", "localhost", "10.0.0.0/8 -f /etc/passwd", std::string("10.0.0.1\0x", 10)}},
      {"denylist-source-range", {"all"}},
      {"auth-type", {"digest", "basic"}},  // the second lacks a Secret
      {"auth-secret", {"other/users", ""}},
      {"limit-rps", {"-1", "1.5", "99999999999999999999"}},
      {"satisfy", {"some"}},
      {"backend-protocol", {"FCGI"}},
      {"rewrite-target", {"/$host", "/a\nb", "/a?b", "/a')", "/$1$1$1$1$1$1$1", "http://a/"}},
      {"permanent-redirect", {"https://a.test$request_uri", "https://a.test/\r\nb: c"}}};
  for (const auto& [name, values] : cases)
    for (const auto& value : values) EXPECT_TRUE(is_closed(read(name, value))) << name << value;
}

TEST(Annotations, that_are_harmless_leave_the_routes_public) {
  EXPECT_FALSE(read("enable-modsecurity", "false").rule.access);
  EXPECT_FALSE(read("cluster-issuer", "a", "cert-manager.io/").rule.access);
  for (const auto* name : {"proxy-body-size", "cors-allow-origin", "proxy-read-timeout"}) {
    EXPECT_FALSE(read(name, "8m").rule.access);
    EXPECT_EQ(read(name, "8m").ignored.size(), 1u);
  }
}

Result<Pattern> compile_pattern_text(const std::string& text, bool allows_any = true) {
  Patterns all;
  return PatternCompiler(all, allows_any).compile(text, text);
}

TEST(Patterns, that_can_backtrack_much_need_a_permission) {
  for (const auto* text : {"/api(/|$)(.*)", "/a(/.*)?", "^/(?:a|b)/[0-9]?$", "/(.+)", ""})
    EXPECT_TRUE(compile_pattern_text(text, false).ok()) << text;
  for (const auto* text : {"/(x+)+", "/.*/a", "/.*.*", "/a{9}", "/[a-z]*", "/\\.*", "(?-s)/.*",
                           "/(.*)*", "/a?a?a?a?a?a?a?"}) {
    EXPECT_FALSE(compile_pattern_text(text, false).ok()) << text;
    EXPECT_TRUE(compile_pattern_text(text).ok()) << text;
  }
}

TEST(Patterns, have_a_form_for_pcre2_without_special_characters) {
  EXPECT_EQ(compile_pattern_text("/a b\\.'#\"\n\\d")->pcre,
            R"(\A(?s:/a\x20b\x2e\x27\x23\x22\x0a\d)\z)");
  EXPECT_EQ(starting_with("/a.b", true).pcre, R"(\A(?i)/a\x2eb)");
  // RE2 accepts the first three, and PCRE2 the others.
  for (const auto* text : {"^*", "[:alpha:]", "\\Qa", "(a)\\1", "(*ACCEPT)", "a)|(b"})
    EXPECT_FALSE(compile_pattern_text(text).ok()) << text;
}

TEST(Patterns, know_the_start_of_all_texts_that_they_match) {
  const std::pair<const char*, const char*> cases[] = {
      {"^/a/(b|c)", "/a/"}, {"/ab?", "/a"},       {"/a|/b", ""},          {"/a[(]|/b", ""},
      {"/a[\\](]|/b", ""},  {"(?i:/a+).*", "/a"}, {"(?i:/a)?(/b).*", ""}, {"(?i:/a|/b).*", ""}};
  for (const auto& [text, start] : cases)
    EXPECT_EQ(compile_pattern_text(text)->start, start) << text;
  EXPECT_TRUE(compile_pattern_text("(?i:/a+).*")->ignores_case);
}

}  // namespace
}  // namespace shoal::routing
