#include <algorithm>
#include <set>

#include "actors/api/oidc/jwt_authenticator.hpp"
#include "schema/base/contains.hpp"
#include "schema/cel/check.hpp"
#include "schema/codec/settings/settings.hpp"

namespace shoal::api {
namespace {

using Expressions = std::vector<const cel::Expression*>;

std::optional<cel::Expression> read_expression(settings::Settings& from, std::string_view name,
                                               std::string_view variable,
                                               cel::ExpectedType wanted) {
  const std::string text = from.text(name);
  if (text.empty()) return std::nullopt;
  auto parsed = cel::Expression::parse(text);
  const cel::Declaration declared[] = {{.name = variable}};
  const std::string error =
      parsed.ok() ? cel::check(*parsed, declared, wanted) : parsed.status().message();
  if (error.empty()) return std::move(*parsed);
  from.refuse(name, "compilation failed: " + error);
  return std::nullopt;
}

void read_url(settings::Settings& from, std::string_view name, const std::string& url) {
  constexpr std::string_view scheme = "https://";
  if (!url.starts_with(scheme) || url.size() == scheme.size())
    return from.refuse(name, "URL scheme must be https");
  if (url.substr(0, url.find('/', scheme.size())).find('@') != url.npos)
    from.refuse(name, "URL must not contain a username or password");
  if (url.find('?') != url.npos) from.refuse(name, "URL must not contain a query");
  if (url.find('#') != url.npos) from.refuse(name, "URL must not contain a fragment");
}

void read_audiences(settings::Settings& from, JwtAuthenticator& to) {
  to.audiences = from.texts("audiences");
  const std::string policy = from.text("audienceMatchPolicy");
  if (to.audiences.empty()) from.refuse("audiences", "at least one audience is required");
  if (contains(to.audiences, "")) from.refuse("audiences", "an audience must not be empty");
  if (std::set(to.audiences.begin(), to.audiences.end()).size() != to.audiences.size())
    from.refuse("audiences", "an audience occurs twice");
  if (to.audiences.size() > 1 && policy != "MatchAny")
    from.refuse("audienceMatchPolicy", "must be MatchAny for multiple audiences");
  if (!policy.empty() && policy != "MatchAny")
    from.refuse("audienceMatchPolicy", "must be empty or MatchAny for single audience");
}

void read_issuer(settings::Settings& from, JwtAuthenticator& to) {
  to.issuer = from.text("url");
  read_url(from, "url", to.issuer);
  to.discovery_url = from.text("discoveryURL");
  if (!to.discovery_url.empty()) read_url(from, "discoveryURL", to.discovery_url);
  if (!to.discovery_url.empty() && to.discovery_url == to.issuer)
    from.refuse("discoveryURL", "discoveryURL must be different from URL");
  if (to.discovery_url.empty())
    to.discovery_url = to.issuer.substr(0, to.issuer.find_last_not_of('/') + 1) +
                       "/.well-known/openid-configuration";
  to.ca_pem = from.text("certificateAuthority");
  read_audiences(from, to);
}

TokenRule read_claim_rule(settings::Settings& from) {
  TokenRule rule{
      .claim = from.text("claim"),
      .value = from.text("requiredValue"),
      .expression = read_expression(from, "expression", "claims", cel::ExpectedType::boolean),
      .message = from.text("message")};
  if (rule.claim.empty() && !rule.expression)
    from.refuse("claim", "claim or expression is required");
  if (!rule.claim.empty() && rule.expression)
    from.refuse("claim", "claim and expression can't both be set");
  if (!rule.claim.empty() && !rule.message.empty())
    from.refuse("message", "may not be specified when claim is set");
  if (rule.expression && !rule.value.empty())
    from.refuse("requiredValue", "may not be specified when expression is set");
  return rule;
}

TokenRule read_user_rule(settings::Settings& from) {
  TokenRule rule;
  rule.expression = read_expression(from, "expression", "user", cel::ExpectedType::boolean);
  rule.message = from.text("message");
  if (!rule.expression) from.refuse("expression", "Required value");
  return rule;
}

// Only the username and the groups have a prefix.
ClaimSource read_source(settings::Settings& from, bool with_prefix, cel::ExpectedType wanted) {
  ClaimSource source;
  source.claim = from.text("claim");
  source.expression = read_expression(from, "expression", "claims", wanted);
  if (!source.claim.empty() && source.expression)
    from.refuse("claim", "claim and expression can't both be set");
  if (!with_prefix) return source;
  const auto prefix = from.optional_text("prefix");
  if (source.expression && prefix)
    from.refuse("prefix", "may not be specified when expression is set");
  if (!source.claim.empty() && !prefix)
    from.refuse("prefix",
                "prefix is required when claim is set. It can be set to an empty string to disable "
                "prefixing");
  source.prefix = prefix.value_or("");
  return source;
}

void read_extra(settings::Settings& from, JwtAuthenticator& to) {
  const std::string key = from.text("key");
  auto value = read_expression(from, "valueExpression", "claims", cel::ExpectedType::anything);
  const std::string domain = key.substr(0, key.find('/'));
  const auto is_reserved = [&](const std::string& name) {
    return domain == name || domain.ends_with("." + name);
  };
  if (key.find('/') == key.npos || domain.empty() || domain.size() + 1 >= key.size())
    from.refuse("key", "must be a domain-prefixed path (such as \"acme.io/foo\")");
  if (std::ranges::any_of(key, [](char c) { return c >= 'A' && c <= 'Z'; }))
    from.refuse("key", "must be lowercase");
  if (is_reserved("k8s.io") || is_reserved("kubernetes.io"))
    from.refuse("key",
                "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use");
  if (std::ranges::any_of(to.extra, [&](const auto& other) { return other.first == key; }))
    from.refuse("key", "Duplicate value");
  if (!value) return from.refuse("valueExpression", "Required value");
  to.extra.emplace_back(key, std::move(*value));
}

// Whether the expression reads claims.NAME.
bool reads_claim(const cel::Part& part, std::string_view name) {
  const bool selects = part.kind == cel::Part::Kind::field || part.kind == cel::Part::Kind::has;
  if (selects && part.name == name && part.args.front().name == "claims") return true;
  return std::ranges::any_of(part.args,
                             [&](const cel::Part& inner) { return reads_claim(inner, name); });
}

// An address that nobody has verified could be that of another user.
void check_email(settings::Settings& from, const JwtAuthenticator& provider) {
  const auto& username = provider.username.expression;
  if (!username || !reads_claim(username->root(), "email")) return;
  Expressions all{&*username};
  for (const auto& [key, expression] : provider.extra) all.push_back(&expression);
  for (const auto& rule : provider.claim_rules)
    if (rule.expression) all.push_back(&*rule.expression);
  const bool verified = std::ranges::any_of(all, [](const cel::Expression* expression) {
    return reads_claim(expression->root(), "email_verified");
  });
  if (!verified)
    from.refuse("claimMappings.username.expression",
                "claims.email_verified must be used in claimMappings.username.expression or "
                "claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when "
                "claims.email is used in claimMappings.username.expression");
}

void read_mappings(settings::Settings& from, JwtAuthenticator& to) {
  from.object("username", [&](settings::Settings& username) {
    to.username = read_source(username, true, cel::ExpectedType::text);
  });
  from.object("groups", [&](settings::Settings& groups) {
    to.groups = read_source(groups, true, cel::ExpectedType::anything);
  });
  from.object("uid", [&](settings::Settings& uid) {
    to.uid = read_source(uid, false, cel::ExpectedType::text);
  });
  from.each("extra", [&](settings::Settings& extra) { read_extra(extra, to); });
}

JwtAuthenticator read_authenticator(settings::Settings& from) {
  JwtAuthenticator to;
  from.object("issuer", [&](settings::Settings& issuer) { read_issuer(issuer, to); });
  if (to.issuer.empty()) from.refuse("issuer.url", "Required value");
  from.each("claimValidationRules",
            [&](settings::Settings& rule) { to.claim_rules.push_back(read_claim_rule(rule)); });
  from.object("claimMappings", [&](settings::Settings& mappings) { read_mappings(mappings, to); });
  if (!to.username.is_set())
    from.refuse("claimMappings.username", "claim or expression is required");
  from.each("userValidationRules",
            [&](settings::Settings& rule) { to.user_rules.push_back(read_user_rule(rule)); });
  check_email(from, to);
  return to;
}

}  // namespace

Result<std::vector<JwtAuthenticator>> read_authentication_config(std::string_view text) {
  std::vector<JwtAuthenticator> all;
  const auto read = [&](settings::Settings& file) {
    file.each("jwt", [&](settings::Settings& one) {
      all.push_back(read_authenticator(one));
      const auto same = [&](const JwtAuthenticator& other) {
        return other.issuer == all.back().issuer;
      };
      if (std::ranges::count_if(all, same) > 1) one.refuse("issuer.url", "Duplicate value");
    });
    if (all.size() > authenticators_max)
      file.refuse("jwt", "must have at most " + std::to_string(authenticators_max) + " items");
  };
  SHOAL_TRY(settings::Settings::read(text, "AuthenticationConfiguration", "apiserver.config.k8s.io",
                                     {"v1", "v1beta1", "v1alpha1"}, read));
  return all;
}

}  // namespace shoal::api
