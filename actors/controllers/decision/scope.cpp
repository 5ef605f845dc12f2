#include "actors/controllers/decision/scope.hpp"

#include <xxhash.h>

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/authorization/grants.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::decision {
namespace {

schema::KindPtr served_kind(const objects::View& view, std::string_view api_version,
                            std::string_view name) {
  const size_t slash = api_version.find('/');
  const std::string_view group = api_version.substr(0, slash == api_version.npos ? 0 : slash);
  const std::string_view version = api_version.substr(slash + 1);
  const schema::Kind* built_in = find_kind_by_name(group, version, name);
  if (built_in && built_in->api_version == api_version) return built_in;
  const auto table = view.kinds();
  for (const schema::Kind& kind : *table)
    if (kind.kind == name && kind.api_version == api_version) return &kind;
  return nullptr;
}

uint64_t hash_of_rule(const rbac::PolicyRule& rule, uint64_t hash) {
  const auto add = [&](std::string_view text) {
    hash = XXH3_64bits_withSeed(text.data(), text.size(), hash);
  };
  for (const auto* list : {&rule.verbs, &rule.apiGroups, &rule.resources, &rule.resourceNames,
                           &rule.nonResourceURLs}) {
    add(std::to_string(list->size()));
    for (const std::string& text : *list) add(text);
  }
  return hash;
}

}  // namespace

bool Scope::covers(std::string_view namespace_) const {
  return namespace_.empty() || spec.namespaces.empty() || contains(spec.namespaces, namespace_);
}

bool Scope::selects(const meta::ObjectMeta& primary) const {
  const auto selector = schema::LabelSelector::parse(spec.labelSelector);
  return selector.ok() && selector->matches(primary.labels);
}

const external::ControllerKind* Scope::child_kind(std::string_view api_version,
                                                  std::string_view kind) const {
  for (const auto& named : spec.children)
    if (named.apiVersion == api_version && named.kind == kind) return &named;
  return nullptr;
}

bool Scope::lacks(const objects::View& view, std::string_view api_version,
                  std::string_view kind) const {
  const auto* named = child_kind(api_version, kind);
  return named && named->optional && !served_kind(view, api_version, kind);
}

Result<schema::KindPtr> find_kind(const objects::View& view, std::string_view api_version,
                                  std::string_view kind) {
  const auto named = [&] {
    return "the kind \"" + std::string(kind.substr(0, 100)) + "\" of \"" +
           std::string(api_version.substr(0, 300)) + "\"";
  };
  schema::KindPtr found = served_kind(view, api_version, kind);
  if (!found)
    return {Code::not_found,
            named() + " is not served; check the name, or install its CustomResourceDefinition"};
  if (custom::is_converted_by_webhook(*found)) {
    const schema::Kind& stored = custom::storage_form(*custom::as_custom(*found));
    if (stored.version != found->version)
      return {Code::forbidden, named() + " needs a conversion webhook; use its storage version " +
                                   std::string(stored.api_version)};
  }
  if (!custom::as_custom(*found) && !is_stored(found->stored ? *found->stored : *found))
    return {Code::forbidden, named() + " has no stored objects, so a controller cannot use it"};
  return found;
}

Result<api::Caller> caller_of(const Scope& scope, const objects::View& view) {
  const auto& named = scope.spec.serviceAccount;
  api::Caller caller;
  caller.user = api::account_user(named.namespace_, named.name);
  caller.groups = {std::string(api::group_service_accounts),
                   std::string(api::group_service_accounts) + ":" + named.namespace_,
                   std::string(api::group_authenticated)};
  if (scope.built_in) return caller;
  const auto refused = [&](std::string_view why) {
    return Status(Code::forbidden,
                  "the service account " + named.namespace_ + "/" + named.name + std::string(why));
  };
  const auto account = view.get<core::ServiceAccount>(named.namespace_, named.name);
  if (!account) return refused(" does not exist; create it");
  if (!account->metadata.deletionTimestamp.is_zero()) return refused(" is being deleted");
  if (!scope.account_uid.empty() && account->metadata.uid != scope.account_uid)
    return refused(" was replaced after the program had connected; restart the program");
  caller.uid = account->metadata.uid;
  return caller;
}

Status check_reach(const Scope& scope, const objects::View& view) {
  SHOAL_ASSIGN(const api::Caller caller, caller_of(scope, view));
  const auto kind = find_kind(view, scope.spec.primary.apiVersion, scope.spec.primary.kind);
  if (!kind.ok()) return {};
  api::Attributes wanted;
  wanted.group = (*kind)->group;
  wanted.resource = (*kind)->plural;
  const api::Authorizer authorizer(view);
  const auto check = [&] {
    for (const char* verb : {"get", "list"}) {
      wanted.verb = verb;
      if (authorizer.allows(caller, wanted)) continue;
      return Status(Code::forbidden, authorizer.check(caller, wanted).message() +
                                         "; the controller ignores the objects that it may not " +
                                         verb +
                                         ". Grant this permission, or change spec.namespaces");
    }
    return Status();
  };
  if (!(*kind)->namespaced || scope.spec.namespaces.empty()) return check();
  for (const std::string& namespace_ : scope.spec.namespaces) {
    wanted.namespace_ = namespace_;
    SHOAL_TRY(check());
  }
  return {};
}

uint64_t permissions_of(const Scope& scope, const objects::View& view) {
  const auto caller = caller_of(scope, view);
  if (!caller.ok()) return 0;
  uint64_t hash = 0;
  const auto add = [&](std::string_view text) {
    hash = XXH3_64bits_withSeed(text.data(), text.size(), hash);
  };
  add(caller->uid);
  const auto grants = view.derived<api::Grants>();
  for (const auto& grant : grants->everywhere(*caller)) {
    const auto& binding = grants->binding(grant);
    if (!binding.rules) continue;
    add(binding.namespace_);
    for (const rbac::PolicyRule& rule : *binding.rules) hash = hash_of_rule(rule, hash);
  }
  return hash;
}

}  // namespace shoal::decision
