#include "actors/controllers/decision/scope.hpp"

#include <xxhash.h>

#include <algorithm>
#include <set>

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/authorization/grants.hpp"
#include "actors/controllers/decision/access.hpp"
#include "actors/controllers/decision/permissions.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"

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

// The hashes of the account's rules in a namespace, or outside of namespaces.
std::set<uint64_t> rules_in(const Access& access, const std::string& namespace_) {
  std::set<uint64_t> rules;
  const auto grants = access.view().derived<api::Grants>();
  for (const auto& grant : grants->everywhere(*access.caller())) {
    const auto& binding = grants->binding(grant);
    if (binding.rules && (binding.namespace_.empty() || binding.namespace_ == namespace_))
      for (const rbac::PolicyRule& rule : *binding.rules) rules.insert(hash_of_rule(rule, 0));
  }
  return rules;
}

// The requests that may have been authorized for a write. An operation does not say whether it was
// applied, or whether it changes the owners.
std::vector<api::Attributes> requests_for(const objects::View& view,
                                          const objects::Operation& operation) {
  using Verb = objects::Operation::Verb;
  const RequestTarget target{operation.kind, operation.namespace_, operation.name};
  if (operation.verb == Verb::remove) return {target.request("delete")};
  if (operation.verb == Verb::update_status)
    return {target.request("update", "status"), target.request("patch", "status")};
  std::vector<api::Attributes> all{target.request("patch")};
  const auto& owners = objects::metadata_of(*target.kind, operation.object).ownerReferences;
  if (operation.verb == Verb::create) {
    all.push_back(target.request("create"));
    all.push_back(RequestTarget{target.kind, target.namespace_, ""}.request("create"));
  } else {
    all.push_back(target.request("update"));
    all.push_back(target.request("delete"));
  }
  for (const auto& owner : owners) {
    if (!owner.blockOwnerDeletion.value_or(false)) continue;
    if (const auto kind = controllers::kind_of_owner(view, owner))
      all.push_back(
          RequestTarget{kind, kind->namespaced ? target.namespace_ : "", owner.name}.request(
              "update", "finalizers"));
  }
  return all;
}

}  // namespace

bool Scope::covers(std::string_view namespace_) const {
  return namespace_.empty() || spec.namespaces.empty() ||
         std::ranges::find(spec.namespaces, namespace_) != spec.namespaces.end();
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

bool is_revoked(const Scope& scope, const objects::View& older, const objects::View& newer,
                const std::string& namespace_, const std::string& name,
                const objects::Plan& writes) {
  if (last_change_of_permissions(newer) <= older.revision() ||
      permissions_of(scope, older) == permissions_of(scope, newer))
    return false;
  const Access before(scope, older, 0), now(scope, newer, 0);
  if (!before.caller().ok() || !now.caller().ok() || before.caller()->uid != now.caller()->uid)
    return true;
  const auto is_lost = [&](const api::Attributes& wanted) {
    return !now.check(wanted).ok() && before.check(wanted).ok();
  };
  if (const auto kind = find_kind(older, scope.spec.primary.apiVersion, scope.spec.primary.kind);
      kind.ok() && is_lost(RequestTarget{*kind, namespace_, name}.request("get")))
    return true;
  std::set<std::string> granting;  // the namespaces in which it writes roles or bindings
  for (const auto& unit : writes.units)
    for (const auto& operation : unit.operations) {
      if (std::ranges::any_of(requests_for(older, operation), is_lost)) return true;
      if (operation.kind->group == "rbac.authorization.k8s.io")
        granting.insert(operation.namespace_);
    }
  // Admission lets the account grant the permissions that it has, so each rule may be needed.
  return std::ranges::any_of(granting, [&](const std::string& each) {
    return !std::ranges::includes(rules_in(now, each), rules_in(before, each));
  });
}

}  // namespace shoal::decision
