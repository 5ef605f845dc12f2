#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/pod_warnings.hpp"

namespace shoal {
namespace {

// The controller writes the revision, so it is not part of the desired state.
bool annotations_change(const meta::ObjectMeta& next, const meta::ObjectMeta& old) {
  constexpr std::string_view revision = "deployment.kubernetes.io/revision";
  auto a = next.annotations, b = old.annotations;
  a.erase(revision);
  b.erase(revision);
  return !(a == b);
}

void validate_status(const apps::DeploymentStatus& status, const std::string& path,
                     FieldErrors& errors) {
  validate_counts({status.replicas,
                   status.readyReplicas,
                   status.availableReplicas,
                   {{"updatedReplicas", status.updatedReplicas}}},
                  path, errors);
}

void validate_set_status(const apps::ReplicaSetStatus& status, const std::string& path,
                         FieldErrors& errors) {
  validate_counts({status.replicas,
                   status.readyReplicas,
                   status.availableReplicas,
                   {{"fullyLabeledReplicas", status.fullyLabeledReplicas}}},
                  path, errors);
}

void warn_of_deployment(const schema::Box& object, std::vector<std::string>& warnings) {
  warn_of_template<apps::Deployment>(object, warnings);
  for (const std::string key : {"shoal.dev/auto-rollback", "shoal.dev/follow-config",
                                "shoal.dev/replace-before-eviction"}) {
    const auto& deployment = object.as<apps::Deployment>();
    const auto* value = deployment.metadata.annotations.get(key);
    if (value && *value != "true" && *value != "false")
      warnings.push_back("metadata.annotations[" + key + "]: has no effect unless it is \"true\"");
    if (deployment.spec.template_.metadata.annotations.get(key))
      warnings.push_back("spec.template.metadata.annotations[" + key +
                         "]: has no effect here; annotate the Deployment itself");
  }
}

const schema::Rules deployment_rules[] = {
    rules_of<apps::DeploymentStatus, nullptr, validate_status>()};
const schema::Rules replica_set_rules[] = {
    rules_of<apps::ReplicaSetStatus, nullptr, validate_set_status>()};

}  // namespace

const Behaviour apps::Deployment::behaviour{
    .rules = deployment_rules,
    .validate_status = validate_collisions<apps::Deployment>,
    .counts_change = annotations_change,
    .warn = warn_of_deployment,
    .warned_updates = Behaviour::WarnedUpdates::new_generation};
const Behaviour apps::ReplicaSet::behaviour{
    .rules = replica_set_rules,
    .warn = warn_of_template<apps::ReplicaSet>,
    .warned_updates = Behaviour::WarnedUpdates::new_generation};

}  // namespace shoal
