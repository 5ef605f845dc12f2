#include "actors/api/access/auth/tokens.hpp"

#include <algorithm>
#include <set>

#include "schema/base/characters.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::api {
namespace {

constexpr size_t id_length = 6, secret_length = 16;
constexpr std::string_view bootstrap_group = "system:bootstrappers";
constexpr size_t group_suffix_max = 256;

// Takes the same time regardless of where two texts of equal length differ.
bool same_secret(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  volatile unsigned char difference = 0;
  for (size_t i = 0; i < a.size(); ++i)
    difference = static_cast<unsigned char>(difference | (a[i] ^ b[i]));
  return difference == 0;
}

std::string_view value(const core::Secret& secret, std::string_view key) {
  const auto* found = secret.data.get(key);
  return found ? std::string_view(*found) : std::string_view();
}

// A time that cannot be read counts as expired.
bool is_expired(const core::Secret& secret, WallTime now) {
  const auto text = value(secret, "expiration");
  if (text.empty()) return false;
  const auto expires = Time::parse(text);
  return !expires.ok() || *expires < Time::from_unix_ns(to_unix_ns(now));
}

// Further groups must be below system:bootstrappers.
bool is_bootstrap_group(std::string_view group) {
  if (!group.starts_with(bootstrap_group)) return false;
  group.remove_prefix(bootstrap_group.size());
  return group.size() > 1 && group.size() <= group_suffix_max + 1 && group.front() == ':' &&
         is_lower_or_digit(group.back()) && std::ranges::all_of(group, [](char c) {
           return is_lower_or_digit(c) || c == ':' || c == '-';
         });
}

std::optional<std::vector<std::string>> groups_of(const core::Secret& secret) {
  std::set<std::string> groups{std::string(bootstrap_group)};
  std::string_view more = value(secret, "auth-extra-groups");
  while (!more.empty()) {
    const size_t comma = more.find(',');
    const auto group = more.substr(0, comma);
    if (!is_bootstrap_group(group)) return std::nullopt;
    groups.emplace(group);
    more = comma == more.npos ? std::string_view() : more.substr(comma + 1);
  }
  return std::vector<std::string>(groups.begin(), groups.end());
}

}  // namespace

bool is_bootstrap_token(std::string_view token) {
  if (token.size() != id_length + 1 + secret_length || token[id_length] != '.') return false;
  return std::ranges::all_of(token.substr(0, id_length), is_lower_or_digit) &&
         std::ranges::all_of(token.substr(id_length + 1), is_lower_or_digit);
}

std::optional<Caller> find_bootstrap_user(const objects::View& view, WallTime now,
                                          std::string_view token) {
  if (!is_bootstrap_token(token)) return std::nullopt;
  const std::string id(token.substr(0, id_length));
  const auto secret = view.get<core::Secret>("kube-system", "bootstrap-token-" + id);
  if (!secret || !secret->metadata.deletionTimestamp.is_zero() ||
      secret->type != "bootstrap.kubernetes.io/token")
    return std::nullopt;
  const bool matches = same_secret(value(*secret, "token-secret"), token.substr(id_length + 1)) &&
                       value(*secret, "token-id") == id;
  if (!matches || is_expired(*secret, now) ||
      value(*secret, "usage-bootstrap-authentication") != "true")
    return std::nullopt;
  auto groups = groups_of(*secret);
  if (!groups) return std::nullopt;
  return Caller{"system:bootstrap:" + id, "", std::move(*groups)};
}

}  // namespace shoal::api
