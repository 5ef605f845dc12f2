#pragma once
// Decides which requests an admission policy applies to, and finds its parameters. Pure. Policies
// and their parsed expressions are kept until a policy or binding changes.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "actors/api/writes/webhook/admission_attributes.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"
#include "schema/cel/expression.hpp"
#include "schema/kinds/admission/admission.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::api {

// Returns the version of the kind in which the policy expects the objects, or null if it does not
// apply to the request. Without `resources`, it applies to all requests.
Result<schema::KindPtr> matching_version(
    const webhook::AdmissionAttributes& attributes,
    const schema::Boxed<admissionregistration::MatchResources>& resources);

// An object with parameters. Null: the policy is evaluated without parameters.
struct PolicyParameter {
  schema::KindPtr kind;
  objects::BoxPtr object;
};

// Returns the kind of the parameters. If the policy has none, the result is null.
Result<schema::KindPtr> parameter_kind(
    const objects::View& view, const schema::Boxed<admissionregistration::ParamKind>& wanted);

// The policy is evaluated once for each result. `namespace_` is that of the request.
Result<std::vector<PolicyParameter>> parameters_of(
    const objects::View& view, const schema::KindPtr& kind,
    const schema::Boxed<admissionregistration::ParamRef>& reference, std::string_view namespace_);

// The quarantine component of policies. Only a crash while parsing an expression is a strike
// against its policy. Evaluation also depends on the request, so a tenant could otherwise get the
// policy quarantined.
inline constexpr const char* policies_component = "admission";

// Parses the expressions of a policy when they are needed, and keeps them. Thread safe.
class Expressions {
 public:
  explicit Expressions(std::string key) : policy_key(std::move(key)) {}
  const std::string policy_key;  // in the store

  // Call this only with texts from the policy that this object belongs to. The result stays valid
  // as long as this object.
  const Result<cel::Expression>& parsed(const std::string& text) const;

 private:
  mutable Mutex mutex_;
  mutable std::map<std::string, Result<cel::Expression>> parsed_ GUARDED_BY(mutex_);
};

// All policies of a kind that have bindings. Used with View::derived().
template <class Policy, class Binding>
struct BoundPolicies {
  struct Bound {
    objects::Typed<Policy> policy;
    std::vector<objects::Typed<Binding>> bindings;
    std::unique_ptr<const Expressions> expressions;
  };
  std::vector<Bound> bound;

  static constexpr bool validates =
      std::is_same_v<Policy, admissionregistration::ValidatingAdmissionPolicy>;
  static constexpr std::string_view sources[] = {
      validates ? "admissionregistration.k8s.io/validatingadmissionpolicies/"
                : "admissionregistration.k8s.io/mutatingadmissionpolicies/",
      validates ? "admissionregistration.k8s.io/validatingadmissionpolicybindings/"
                : "admissionregistration.k8s.io/mutatingadmissionpolicybindings/"};
  static BoundPolicies derive(const objects::View& view) {
    BoundPolicies all;
    const auto bindings = view.list<Binding>("");
    if (bindings.empty()) return all;
    for (auto& policy : view.list<Policy>("")) {
      const std::string key = std::string(sources[0]) + policy->metadata.name;
      Bound found{policy, {}, std::make_unique<Expressions>(key)};
      for (const auto& binding : bindings)
        if (binding->spec.policyName == policy->metadata.name) found.bindings.push_back(binding);
      if (!found.bindings.empty()) all.bound.push_back(std::move(found));
    }
    return all;
  }
};

// Does the work of each_policy() for the bindings of one policy that matches the request. `version`
// and `kind` are the results of matching_version() and parameter_kind() for that policy.
template <class Bound, class Apply, class Fail>
Status each_binding(const webhook::AdmissionAttributes& attributes, const Bound& bound,
                    const schema::KindPtr& version, const schema::KindPtr& kind, Apply& apply,
                    Fail& fail) {
  const auto& view = attributes.view;
  const auto& [policy, bindings, expressions] = bound;
  for (const auto& binding : bindings) {
    const auto matching = matching_version(attributes, binding->spec.matchResources);
    if (matching.ok() && !*matching) continue;
    if (objects::Quarantine(view, policies_component).skips(expressions->policy_key))
      return {Code::forbidden, "the admission policy '" + policy->metadata.name +
                                   "' is quarantined, so it refuses all requests that it applies "
                                   "to. An administrator must change, delete or release it"};

    const auto found = parameters_of(view, kind, binding->spec.paramRef, attributes.namespace_);
    if (!matching.ok() || !found.ok()) {
      const Status why = matching.ok() ? found.status() : matching.status();
      fail(*policy, &*binding, "failed to configure binding: " + why.message());
      continue;
    }
    for (const auto& parameter : *found)
      apply(*policy, *binding, *expressions, *version, parameter);
  }
  return {};
}

// Calls `apply(policy, binding, expressions, version, parameter)` for each evaluation of a policy
// that the request needs. Calls `fail(policy, binding or null, why)` for each wrong configuration.
// Refuses a request that a quarantined policy applies to, whatever its failurePolicy.
template <class Policy, class Binding, class Apply, class Fail>
Status each_policy(const webhook::AdmissionAttributes& attributes, Apply apply, Fail fail) {
  const auto& view = attributes.view;
  const auto policies = view.derived<BoundPolicies<Policy, Binding>>();
  for (const auto& bound : policies->bound) {
    const auto& policy = bound.policy;
    const auto version = matching_version(attributes, policy->spec.matchConstraints);
    if (version.ok() && !*version) continue;
    const auto kind = parameter_kind(view, policy->spec.paramKind);
    if (!version.ok() || !kind.ok()) {
      const Status why = version.ok() ? kind.status() : version.status();
      fail(*policy, static_cast<const Binding*>(nullptr),
           "failed to configure policy: " + why.message());
      continue;
    }
    SHOAL_TRY(each_binding(attributes, bound, *version, *kind, apply, fail));
  }
  return {};
}

}  // namespace shoal::api
