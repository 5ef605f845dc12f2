#include "actors/api/access/authorization/act_as.hpp"

namespace shoal::api {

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
