#include "actors/api/access/authorization/impersonation.hpp"

#include "actors/api/access/auth/token_claims.hpp"
#include "schema/base/escaping.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view header_prefix = "impersonate-", extra_prefix = "impersonate-extra-";
constexpr std::string_view anonymous = "system:anonymous";

Attributes to_impersonate(std::string resource, std::string name) {
  Attributes wanted;
  wanted.verb = "impersonate";
  wanted.resource = std::move(resource);
  wanted.name = std::move(name);
  return wanted;
}

// Everything that the user needs a permission for.
std::vector<Attributes> wanted_by(const Impersonation& other) {
  std::vector<Attributes> all;
  if (const auto account = account_of(other.user)) {
    all.push_back(to_impersonate("serviceaccounts", account->name));
    all.back().namespace_ = account->namespace_;
  } else {
    all.push_back(to_impersonate("users", other.user));
  }
  for (const auto& group : other.groups) all.push_back(to_impersonate("groups", group));
  for (const auto& [key, values] : other.extra)
    for (const auto& value : values) {
      all.push_back(to_impersonate("userextras", value));
      all.back().group = "authentication.k8s.io";
      all.back().subresource = key;
    }
  if (!other.uid.empty()) {
    all.push_back(to_impersonate("uids", other.uid));
    all.back().group = "authentication.k8s.io";
  }
  return all;
}

// Adds the group that every user belongs to, unless the request names one of these groups.
void add_common_group(Caller& caller) {
  const auto added = caller.user == anonymous ? group_unauthenticated : group_authenticated;
  const bool named = caller.in_group(added) ||
                     (caller.user != anonymous && caller.in_group(group_unauthenticated));
  if (!named) caller.groups.emplace_back(added);
}

}  // namespace

Result<std::shared_ptr<const Impersonation>> impersonation_of(
    std::span<const std::pair<std::string, std::string>> headers) {
  std::shared_ptr<Impersonation> other;
  for (const auto& [name, value] : headers) {
    if (!name.starts_with(header_prefix)) continue;
    if (!other) other = std::make_shared<Impersonation>();
    if (name == "impersonate-user") other->user = value;
    if (name == "impersonate-uid") other->uid = value;
    if (name == "impersonate-group") other->groups.push_back(value);
    if (name.starts_with(extra_prefix))
      other->extra[percent_decode_leniently(std::string_view(name).substr(extra_prefix.size()))]
          .push_back(value);
  }
  if (!other || !other->user.empty()) return std::shared_ptr<const Impersonation>(std::move(other));
  if (other->groups.empty() && other->extra.empty() && other->uid.empty())
    return std::shared_ptr<const Impersonation>();
  return Status(Code::bad_request,
                "requested groups, extra attributes or a UID without impersonating a user");
}

Result<Caller> impersonate(const Authorizer& authorizer, const Caller& caller,
                           const Impersonation& other) {
  for (const auto& wanted : wanted_by(other)) SHOAL_TRY(authorizer.check(caller, wanted));
  Caller acting{other.user, other.uid, other.groups, other.extra};
  if (const auto account = account_of(other.user); account && other.groups.empty())
    acting.groups = {std::string(group_service_accounts),
                     std::string(group_service_accounts) + ":" + account->namespace_};
  add_common_group(acting);
  return acting;
}

Status check_acts_as(const Authorizer& authorizer, const Caller& caller, const Account& account) {
  if (caller.user == account_user(account.namespace_, account.name)) return {};
  Attributes wanted;
  wanted.resource = "serviceaccounts";
  wanted.namespace_ = account.namespace_;
  wanted.name = account.name;
  Attributes token = wanted;
  token.verb = "create";
  token.subresource = "token";
  wanted.verb = "impersonate";
  if (authorizer.allows(caller, wanted) || authorizer.allows(caller, token)) return {};
  return refusal(caller, wanted,
                 "acting as a service account needs the verb impersonate on it, or the verb "
                 "create on serviceaccounts/token");
}

}  // namespace shoal::api
