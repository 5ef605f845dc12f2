#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/replication.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal {
namespace {

// The rules for the pods of a workload that keeps them running.
void validate_kept_pods(const core::PodTemplateSpec& pods, const char* kind,
                        const std::string& path, FieldErrors& errors,
                        const std::vector<std::string>& claims = {}) {
  const std::string place = path + ".spec";
  validate_used_volumes(pods.spec, claims, place, errors);
  add_unless_one_of(errors, place + ".restartPolicy", pods.spec.restartPolicy,
                    {"Always", "OnFailure", "Never"});
  add_unless_one_of(errors, place + ".restartPolicy", pods.spec.restartPolicy, {"Always"});
  if (pods.spec.activeDeadlineSeconds)
    errors.push_back(
        schema::forbidden(place + ".activeDeadlineSeconds",
                          std::string("activeDeadlineSeconds in ") + kind + " is not Supported"));
}

void validate_selector(const schema::Boxed<meta::LabelSelector>& selector,
                       const core::PodTemplateSpec& pods, const char* name, const std::string& path,
                       FieldErrors& errors) {
  if (selector && selector->matchLabels.empty() && selector->matchExpressions.empty())
    errors.push_back(schema::invalid(path + ".selector", "{}",
                                     std::string("empty selector is invalid for ") + name));
  else if (!is_malformed(selector))
    validate_selected(selector, pods.metadata.labels, path + ".template", errors);
  else if (name != std::string_view("daemonset")) {
    validate_label_selector(*selector, path + ".selector", errors);
    errors.push_back(
        schema::invalid(path + ".selector", as_json(*selector),
                        name == std::string_view("deployment") ? "invalid label selector" : ""));
  }
}

// Kubernetes shows the whole strategy, in the notation of its own types.
std::string shown_strategy(const std::string& type) {
  return "{\"Type\":" + schema::quoted(type) + ",\"RollingUpdate\":null}";
}

bool is_none(const api::IntOrString& step) {
  return step.is_text() ? step.percent().value_or(0) == 0 : step.number() == 0;
}

std::string shown_step(const api::IntOrString& step) {
  return step.is_text() ? schema::quoted(step.text()) : step.to_string();
}

void validate_strategy(const apps::DeploymentStrategy& strategy, const std::string& path,
                       FieldErrors& errors) {
  const std::string steps = path + ".rollingUpdate";
  if (strategy.type == "Recreate") {
    if (strategy.rollingUpdate)
      errors.push_back(
          schema::forbidden(steps, "may not be specified when strategy `type` is 'Recreate'"));
    return;
  }
  if (strategy.type != "RollingUpdate") {
    errors.push_back(
        schema::not_supported(path, shown_strategy(strategy.type), {"Recreate", "RollingUpdate"}));
    return;
  }
  if (!strategy.rollingUpdate) return;
  const api::IntOrString missing = strategy.rollingUpdate->maxUnavailable.value_or(0);
  const api::IntOrString besides = strategy.rollingUpdate->maxSurge.value_or(0);
  validate_amount_or_percent(missing, true, steps + ".maxUnavailable", errors);
  validate_amount_or_percent(besides, false, steps + ".maxSurge", errors);
  if (is_none(missing) && is_none(besides))
    errors.push_back(schema::invalid(steps + ".maxUnavailable", shown_step(missing),
                                     "may not be 0 when `maxSurge` is 0"));
}

void validate_set_strategy(const apps::StatefulSetUpdateStrategy& strategy, const std::string& path,
                           FieldErrors& errors) {
  const std::string steps = path + ".rollingUpdate";
  const auto& rolling = strategy.rollingUpdate;
  if (strategy.type == "OnDelete") {
    if (rolling)
      errors.push_back(schema::invalid(steps, as_json(*rolling),
                                       "only allowed for updateStrategy 'RollingUpdate'"));
    return;
  }
  if (strategy.type != "RollingUpdate")
    return errors.push_back(schema::invalid(path, shown_strategy(strategy.type),
                                            "must be 'RollingUpdate' or 'OnDelete'"));
  if (!rolling) return;
  if (rolling->partition.value_or(0) < 0)
    errors.push_back(schema::invalid(steps + ".partition", std::to_string(*rolling->partition),
                                     "must be greater than or equal to 0"));
  if (!rolling->maxUnavailable) return;
  const api::IntOrString& missing = *rolling->maxUnavailable;
  validate_amount_or_percent(missing, true, steps + ".maxUnavailable", errors);
  if (is_none(missing))
    errors.push_back(
        schema::invalid(steps + ".maxUnavailable", shown_step(missing), "cannot be 0"));
}

}  // namespace

bool is_malformed(const schema::Boxed<meta::LabelSelector>& selector) {
  FieldErrors errors;
  if (selector) validate_label_selector(*selector, "", errors);
  return !errors.empty();
}

void validate_selected(const schema::Boxed<meta::LabelSelector>& selector, const Labels& labels,
                       const std::string& path, FieldErrors& errors) {
  if (selector) {
    // The errors of an invalid selector are reported with its own path.
    const auto parsed = schema::label_selector_of(*selector);
    if (!parsed.ok() || parsed->matches(labels)) return;
  }
  errors.push_back(schema::invalid(path + ".metadata.labels", as_json(labels),
                                   "`selector` does not match template `labels`"));
}

void validate_amount_or_percent(const api::IntOrString& step, bool bounded, const std::string& path,
                                FieldErrors& errors) {
  const auto refuse = [&](const std::string& shown, const char* why) {
    errors.push_back(schema::invalid(path, shown, why));
  };
  if (!step.is_text()) {
    if (step.number() < 0)
      refuse(std::to_string(step.number()), "must be greater than or equal to 0");
    return;
  }
  const std::string shown = schema::quoted(step.text());
  const auto percent = step.percent();
  if (!percent || *percent < 0)
    refuse(shown,
           "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%', "
           " or '93%', regex used for validation is '[0-9]+%')");
  else if (bounded && *percent > 100)
    refuse(shown, "must not be greater than 100%");
}

void default_deployment_strategy(apps::DeploymentStrategy& strategy) {
  if (strategy.type == "RollingUpdate" && !strategy.rollingUpdate) strategy.rollingUpdate.emplace();
}

void validate_deployment_spec(const apps::DeploymentSpec& spec, const std::string& path,
                              FieldErrors& errors) {
  validate_selector(spec.selector, spec.template_, "deployment", path, errors);
  validate_kept_pods(spec.template_, "ReplicaSet", path + ".template", errors);
  validate_strategy(spec.strategy, path + ".strategy", errors);
  if (spec.progressDeadlineSeconds && *spec.progressDeadlineSeconds <= spec.minReadySeconds)
    errors.push_back(schema::invalid(join_path(path, "progressDeadlineSeconds"),
                                     std::to_string(*spec.progressDeadlineSeconds),
                                     "must be greater than minReadySeconds"));
}

// Kubernetes checks ReplicaSets like Deployments, with the same words.
void validate_replica_set_spec(const apps::ReplicaSetSpec& spec, const std::string& path,
                               FieldErrors& errors) {
  validate_selector(spec.selector, spec.template_, "deployment", path, errors);
  validate_kept_pods(spec.template_, "ReplicaSet", path + ".template", errors);
}

void validate_daemon_set_spec(const apps::DaemonSetSpec& spec, const std::string& path,
                              FieldErrors& errors) {
  validate_selector(spec.selector, spec.template_, "daemonset", path, errors);
  validate_kept_pods(spec.template_, "DaemonSet", path + ".template", errors);
  add_if_negative(errors, path + ".minReadySeconds", spec.minReadySeconds);
  add_if_negative(errors, path + ".revisionHistoryLimit", spec.revisionHistoryLimit.value_or(0));
  const std::string place = path + ".updateStrategy";
  const std::string& type = spec.updateStrategy.type;
  if (type == "OnDelete") return;
  if (type != "RollingUpdate")
    return errors.push_back(
        schema::not_supported(place, shown_strategy(type), {"RollingUpdate", "OnDelete"}));
  if (!spec.updateStrategy.rollingUpdate) return;
  const auto& [missing, besides] = *spec.updateStrategy.rollingUpdate;
  const api::IntOrString fewer = missing.value_or(0), more = besides.value_or(0);
  validate_amount_or_percent(fewer, true, place + ".rollingUpdate.maxUnavailable", errors);
  validate_amount_or_percent(more, true, place + ".rollingUpdate.maxSurge", errors);
  if (!is_none(fewer) && !is_none(more))
    errors.push_back(schema::invalid(place + ".rollingUpdate.maxSurge", shown_step(more),
                                     "may not be set when maxUnavailable is non-zero"));
  else if (is_none(fewer) && is_none(more))
    errors.push_back(schema::required(place + ".rollingUpdate.maxUnavailable",
                                      "cannot be 0 when maxSurge is 0"));
}

void validate_stateful_set_spec(const apps::StatefulSetSpec& spec, const std::string& path,
                                FieldErrors& errors) {
  std::vector<std::string> claims;
  for (const auto& claim : spec.volumeClaimTemplates) claims.push_back(claim.metadata.name);
  validate_selector(spec.selector, spec.template_, "statefulset", path, errors);
  validate_kept_pods(spec.template_, "StatefulSet", path + ".template", errors, claims);
  const std::string& policy = spec.podManagementPolicy;
  if (policy != "OrderedReady" && policy != "Parallel")
    errors.push_back(schema::invalid(path + ".podManagementPolicy", schema::quoted(policy),
                                     "must be 'OrderedReady' or 'Parallel'"));
  validate_set_strategy(spec.updateStrategy, path + ".updateStrategy", errors);
  if (const auto& kept = spec.persistentVolumeClaimRetentionPolicy) {
    const std::string place = path + ".persistentVolumeClaimRetentionPolicy";
    add_unless_one_of(errors, place + ".whenDeleted", kept->whenDeleted, {"Retain", "Delete"});
    add_unless_one_of(errors, place + ".whenScaled", kept->whenScaled, {"Retain", "Delete"});
  }
  add_if_negative(errors, path + ".replicas", spec.replicas.value_or(0));
  add_if_negative(errors, path + ".minReadySeconds", spec.minReadySeconds);
  if (spec.ordinals) add_if_negative(errors, path + ".ordinals.start", spec.ordinals->start);
  for (size_t i = 0; i < claims.size(); ++i) {
    // Each claim becomes a volume of the pods.
    const std::string volume = item_path(path + ".template.spec", "volumes", i);
    if (claims[i].empty())
      errors.push_back(schema::required(volume + ".persistentVolumeClaim.claimName"));
    add_unless_valid(errors, volume + ".name", claims[i], schema::check_dns1123_label);
  }
  if (!spec.serviceName.empty())
    add_invalid(errors, path + ".serviceName", spec.serviceName,
                schema::check_dns1123_label(spec.serviceName));
}

void validate_replication_controller(const core::ReplicationController& controller,
                                     const std::string&, FieldErrors& errors) {
  const auto& spec = controller.spec;
  if (spec.selector.empty()) errors.push_back(schema::required("spec.selector"));
  if (!spec.template_) return errors.push_back(schema::required("spec.template"));
  if (!spec.selector.empty()) {
    meta::LabelSelector selector;
    selector.matchLabels = spec.selector;
    validate_selected(selector, spec.template_->metadata.labels, "spec.template", errors);
  }
  validate_kept_pods(*spec.template_, "ReplicationController", "spec.template", errors);
}

void validate_counts(const PodCounts& counts, const std::string& path, FieldErrors& errors) {
  const auto compare = [&](const char* field, int32_t count) {
    if (count > counts.all)
      errors.push_back(schema::invalid(join_path(path, field), std::to_string(count),
                                       "cannot be greater than status.replicas"));
  };
  for (const auto& [field, count] : counts.others) compare(field, count);
  compare("readyReplicas", counts.ready);
  compare("availableReplicas", counts.available);
  if (counts.available > counts.ready)
    errors.push_back(schema::invalid(path + ".availableReplicas", std::to_string(counts.available),
                                     "cannot be greater than readyReplicas"));
}

}  // namespace shoal
