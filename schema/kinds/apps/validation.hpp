#pragma once
// The defaults and validation rules of the API group "apps", which rule_table.cpp lists. The
// comments name the files that implement them. Pure.

#include <string>

#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/replication.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {

// workload_rules.cpp
bool is_malformed(const schema::Boxed<meta::LabelSelector>& selector);
// Checks that the selector selects the pods of the template at `path`.
void validate_selected(const schema::Boxed<meta::LabelSelector>& selector, const Labels& labels,
                       const std::string& path, FieldErrors& errors);
// Checks a number of pods, or a share of them such as 25%. If `bounded` is true, the share must not
// be greater than 100%.
void validate_amount_or_percent(const api::IntOrString& step, bool bounded, const std::string& path,
                                FieldErrors& errors);
void default_deployment_strategy(apps::DeploymentStrategy& strategy);
void validate_deployment_spec(const apps::DeploymentSpec& spec, const std::string& path,
                              FieldErrors& errors);
void validate_daemon_set_spec(const apps::DaemonSetSpec& spec, const std::string& path,
                              FieldErrors& errors);
void validate_stateful_set_spec(const apps::StatefulSetSpec& spec, const std::string& path,
                                FieldErrors& errors);
void validate_replica_set_spec(const apps::ReplicaSetSpec& spec, const std::string& path,
                               FieldErrors& errors);
void validate_replication_controller(const core::ReplicationController& controller,
                                     const std::string& path, FieldErrors& errors);
// Checks the numbers of pods in a status: none may be greater than that of all pods.
struct PodCounts {
  int32_t all, ready, available;
  std::vector<std::pair<const char*, int32_t>> others;
};
void validate_counts(const PodCounts& counts, const std::string& path, FieldErrors& errors);

// Checks that status.collisionCount of a workload does not decrease.
template <class Workload>
void validate_collisions(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors) {
  const auto& count = next.as<Workload>().status.collisionCount;
  if (count < old.as<Workload>().status.collisionCount)
    errors.push_back(schema::invalid("status.collisionCount", std::to_string(count.value_or(0)),
                                     "cannot be decremented"));
}

}  // namespace shoal
