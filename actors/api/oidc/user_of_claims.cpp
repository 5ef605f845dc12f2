#include <algorithm>

#include "actors/api/oidc/jwt_authenticator.hpp"
#include "schema/base/contains.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/time.hpp"
#include "schema/cel/evaluate.hpp"

namespace shoal::api {
namespace {

using Texts = std::vector<std::string>;

// Clocks of providers may be ahead by this much.
constexpr shoal::Duration not_before_leeway = std::chrono::minutes(5);

Status refused(std::string why) {
  return {Code::unauthorized, "oidc: " + std::move(why)};
}

// The value of a JSON string, or of each string in a list. Nothing: it is something else.
std::optional<Texts> texts_of(const json::Value& value) {
  if (value.is_text()) return Texts{value.text()};
  if (!value.is_array()) return std::nullopt;
  Texts texts;
  for (const json::Value& element : value.elements()) {
    if (!element.is_text()) return std::nullopt;
    texts.push_back(element.text());
  }
  return texts;
}

// The same for the result of an expression. Empty texts do not count.
Result<Texts> texts_of(const cel::Value& value) {
  Texts texts;
  const Status wrong = refused("the expression must return a string or a list of strings");
  const auto add = [&](const cel::Value& text) {
    if (!text.is(cel::Value::Kind::text)) return false;
    if (!text.text().empty()) texts.emplace_back(text.text());
    return true;
  };
  if (value.is(cel::Value::Kind::null) || add(value)) return texts;
  if (!value.is(cel::Value::Kind::list)) return wrong;
  for (size_t i = 0; i < value.list().size(); ++i)
    if (!add(value.list().at(i))) return wrong;
  return texts;
}

int64_t seconds_of(const json::Value* value) {
  constexpr double latest = 1e15;  // larger numbers may not fit into an integer
  if (!value) return 0;
  if (value->is_integer()) return value->integer();
  if (value->kind() != json::Kind::number) return 0;
  return static_cast<int64_t>(std::clamp(value->number(), -latest, latest));
}

// Evaluates the expressions about one token.
class Claims {
 public:
  explicit Claims(const json::Value& claims) : claims_(claims) {}

  const json::Value* find(std::string_view name) const { return claims_.find(name); }

  Result<cel::Value> run(const cel::Expression& expression) {
    const cel::Variable variables[] = {{"claims", cel::Value::of(claims_)}};
    cel::Value value = evaluation_.run(expression, variables);
    if (value.is_error())
      return refused("evaluating \"" + expression.text() + "\": " + value.message());
    return value;
  }

  // Returns the text of the claim or of the expression.
  Result<std::string> text(const ClaimSource& source) {
    if (source.expression) {
      SHOAL_ASSIGN(const cel::Value value, run(*source.expression));
      if (!value.is(cel::Value::Kind::text)) return refused("the expression must return a string");
      return std::string(value.text());
    }
    const json::Value* value = find(source.claim);
    if (!value) return refused("claim not present: " + source.claim);
    if (!value->is_text()) return refused("the claim " + source.claim + " is not a string");
    return source.prefix + value->text();
  }

  Result<Texts> texts(const ClaimSource& source) {
    if (source.expression) {
      SHOAL_ASSIGN(const cel::Value value, run(*source.expression));
      return texts_of(value);
    }
    const json::Value* value = source.claim.empty() ? nullptr : find(source.claim);
    if (!value || value->is_null()) return Texts();
    auto texts = texts_of(*value);
    if (!texts) return refused("the claim " + source.claim + " is not a string or a list");
    for (std::string& text : *texts) text.insert(0, source.prefix);
    return std::move(*texts);
  }

 private:
  const json::Value& claims_;
  cel::Evaluation evaluation_;
};

Status check_issued_token(const JwtAuthenticator& from, const Claims& claims, WallTime now) {
  const json::Value* issuer = claims.find("iss");
  if (!issuer || issuer->text_or_empty() != from.issuer)
    return refused("the token has another issuer");
  const json::Value* audience = claims.find("aud");
  const Texts audiences = audience ? texts_of(*audience).value_or(Texts()) : Texts();
  const bool for_us = std::ranges::any_of(
      audiences, [&](const std::string& one) { return contains(from.audiences, one); });
  if (!for_us) return refused("the token is not meant for this cluster");
  const int64_t now_s = unix_seconds(now);
  if (seconds_of(claims.find("exp")) <= now_s) return refused("token is expired");
  const int64_t leeway_s =
      std::chrono::duration_cast<std::chrono::seconds>(not_before_leeway).count();
  if (seconds_of(claims.find("nbf")) > now_s + leeway_s) return refused("token is not valid yet");
  return {};
}

// Providers that verify email addresses report the result in a claim.
Status check_verified(const Claims& claims) {
  const json::Value* verified = claims.find("email_verified");
  if (!verified || *verified == json::Value(true)) return {};
  return refused("email not verified");
}

std::string error_of(const TokenRule& rule) {
  return rule.message.empty() ? "validation expression '" + rule.expression->text() + "' failed"
                              : rule.message;
}

Status check_rules(const JwtAuthenticator& from, Claims& claims) {
  for (const TokenRule& rule : from.claim_rules) {
    if (rule.expression) {
      SHOAL_ASSIGN(const cel::Value value, claims.run(*rule.expression));
      if (!value.is_true()) return refused(error_of(rule));
      continue;
    }
    const json::Value* value = claims.find(rule.claim);
    if (!value || !value->is_text() || value->text() != rule.value)
      return refused("required claim " + rule.claim + " is missing or has another value");
  }
  return {};
}

json::Value list_of(const Texts& texts) {
  return json::Array(texts.begin(), texts.end());
}

Status check_user(const JwtAuthenticator& from, const Caller& user) {
  if (from.user_rules.empty()) return {};
  json::Value info = json::Value::object();
  info.set("username", user.user);
  info.set("uid", user.uid);
  info.set("groups", list_of(user.groups));
  json::Value extra = json::Value::object();
  for (const auto& [key, values] : user.extra) extra.set(key, list_of(values));
  info.set("extra", std::move(extra));
  cel::Evaluation evaluation;
  const cel::Variable variables[] = {{"user", cel::Value::of(info)}};
  for (const TokenRule& rule : from.user_rules)
    if (!evaluation.run(*rule.expression, variables).is_true()) return refused(error_of(rule));
  return {};
}

}  // namespace

Result<Caller> user_of_claims(const JwtAuthenticator& from, std::string_view claims_json,
                              WallTime now) {
  SHOAL_ASSIGN(const json::Value tree, json::parse(claims_json));
  Claims claims(tree);
  SHOAL_TRY(check_issued_token(from, claims, now));
  Caller user;
  SHOAL_ASSIGN(user.user, claims.text(from.username));
  if (user.user.empty()) return refused("the username is empty");
  if (from.username.claim == "email") SHOAL_TRY(check_verified(claims));
  SHOAL_ASSIGN(user.groups, claims.texts(from.groups));
  if (from.uid.is_set()) {
    SHOAL_ASSIGN(user.uid, claims.text(from.uid));
  }
  if (const json::Value* id = claims.find("jti"); id && id->is_text() && !id->text().empty())
    user.extra["authentication.kubernetes.io/credential-id"] = {"JTI=" + id->text()};
  for (const auto& [key, expression] : from.extra) {
    SHOAL_ASSIGN(const cel::Value value, claims.run(expression));
    SHOAL_ASSIGN(Texts texts, texts_of(value));
    if (!texts.empty()) user.extra[key] = std::move(texts);
  }
  SHOAL_TRY(check_rules(from, claims));
  SHOAL_TRY(check_user(from, user));
  return user;
}

}  // namespace shoal::api
