#include "actors/api/writes/webhook/select.hpp"

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/authorization/authorizer.hpp"
#include "schema/cel/authorizer.hpp"

namespace shoal::webhook {
namespace {

api::Caller account_of(const cel::AccessQuestion& asked) {
  const std::string all(api::group_service_accounts);
  return {api::account_user(asked.account_namespace, asked.account),
          "",
          {all, all + ":" + asked.account_namespace}};
}

}  // namespace

cel::Value authorizer_variable(const AdmissionAttributes& attributes) {
  cel::AccessSource source;
  source.decide = [&view = attributes.view, &caller = attributes.caller](const auto& asked) {
    const api::Attributes wanted{.verb = asked.verb,
                                 .group = asked.group,
                                 .resource = asked.resource,
                                 .subresource = asked.subresource,
                                 .namespace_ = asked.namespace_,
                                 .name = asked.name,
                                 .path = asked.path,
                                 .field_selector = asked.field_selector,
                                 .label_selector = asked.label_selector};
    const auto decision =
        api::Authorizer(view).decide(asked.account.empty() ? caller : account_of(asked), wanted);
    return cel::AccessAnswer{decision.allowed, decision.reason};
  };
  auto& own = source.request_resource;
  own.group = attributes.kind.group;
  own.resource = attributes.kind.plural;
  own.subresource = attributes.subresource;
  own.namespace_ = attributes.target(attributes.kind).namespace_;
  own.name = attributes.name;
  return cel::authorizer_of(std::move(source));
}

}  // namespace shoal::webhook
