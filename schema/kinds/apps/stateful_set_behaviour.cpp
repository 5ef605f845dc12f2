// Stateful sets and daemon sets.

#include "schema/kinds/apps/stateful_set.hpp"

#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/shoal_annotations.hpp"
#include "schema/kinds/core/pod_warnings.hpp"

namespace shoal {
namespace {

// Unlike for other workloads, an explicit type RollingUpdate gets no settings. A client that has
// never set them can therefore change the type to OnDelete.
void default_stateful_strategy(apps::StatefulSetUpdateStrategy& strategy) {
  if (!strategy.type.empty()) return;
  strategy.type = "RollingUpdate";
  if (!strategy.rollingUpdate) strategy.rollingUpdate.emplace();
}

void default_daemon_strategy(apps::DaemonSetUpdateStrategy& strategy) {
  if (strategy.type == "RollingUpdate" && !strategy.rollingUpdate) strategy.rollingUpdate.emplace();
  if (strategy.type == "RollingUpdate" || !strategy.rollingUpdate) return;
  // Settings that are not used get no defaults, but they are always shown.
  if (!strategy.rollingUpdate->maxUnavailable) strategy.rollingUpdate->maxUnavailable = 0;
}

// Old clients use this annotation to tell which template a pod was created from.
constexpr std::string_view template_generation = "deprecated.daemonset.template.generation";

// Every DaemonSet has the annotation, so it also counts as a field that clients set.
void default_generation(apps::DaemonSet& set) {
  auto& number = set.metadata.annotations[template_generation];
  if (number.empty()) number = "0";
}

void prepare_daemon_set(schema::Box& object, const Author& author) {
  auto& number = object.as<apps::DaemonSet>().metadata.annotations[template_generation];
  number = std::to_string(std::clamp<int64_t>(std::atoll(number.c_str()), 1, INT32_MAX));
}

void prepare_daemon_set_update(schema::Box& next, const schema::Box& old) {
  auto& set = next.as<apps::DaemonSet>();
  const auto& before = old.as<apps::DaemonSet>();
  const std::string* last = before.metadata.annotations.get(template_generation);
  const int64_t generation = last ? std::atoll(last->c_str()) : 1;
  const bool changed = set.spec.template_ != before.spec.template_;
  set.metadata.annotations[template_generation] = std::to_string(generation + (changed ? 1 : 0));
}

// The selector of a StatefulSet is immutable by its schema.
void validate_daemon_set_update(const schema::Box& next, const schema::Box& old,
                                FieldErrors& errors) {
  const auto& selector = next.as<apps::DaemonSet>().spec.selector;
  if (selector != old.as<apps::DaemonSet>().spec.selector)
    errors.push_back(schema::invalid("spec.selector", selector ? as_json(*selector) : "null",
                                     "field is immutable"));
}

// The controller replaces the host name and the subdomain of each pod, and the status of each
// claim, so any value is accepted. An update cannot change the claims and the name of the Service,
// so their content does not matter then.
void accept_unused_fields(const schema::Kind&, const schema::Box&, const schema::Box* old,
                          FieldErrors& errors) {
  std::erase_if(errors, [old](const Cause& cause) {
    if (cause.field.starts_with("spec.volumeClaimTemplates["))
      return old || cause.field.find("].status") != std::string::npos;
    if (cause.field == "spec.serviceName")
      return old && !cause.message.ends_with("field is immutable");
    return cause.field == "spec.template.spec.hostname" ||
           cause.field == "spec.template.spec.subdomain";
  });
}

void validate_stateful_status(const apps::StatefulSetStatus& status, const std::string& path,
                              FieldErrors& errors) {
  validate_counts(
      {status.replicas,
       status.readyReplicas,
       status.availableReplicas,
       {{"currentReplicas", status.currentReplicas}, {"updatedReplicas", status.updatedReplicas}}},
      path, errors);
  if (status.availableReplicas > status.readyReplicas)
    errors.back() =
        schema::invalid(path + ".availableReplicas", std::to_string(status.availableReplicas),
                        "cannot be greater than status.readyReplicas");
}

// The annotation stands for a field of the spec.
void keep_template_generation(schema::Box& next, const schema::Box& old, WallTime) {
  if (const auto* last = old.as<apps::DaemonSet>().metadata.annotations.get(template_generation))
    next.as<apps::DaemonSet>().metadata.annotations[template_generation] = *last;
}

constexpr ObjectPart daemon_set_parts[] = {{"status", keep_template_generation, nullptr}};

// `of_claim` follows the path of a claim.
void warn_of_settings(const schema::Box& object, const char* of_claim,
                      std::vector<std::string>& warnings) {
  const auto& claims = object.as<apps::StatefulSet>().spec.volumeClaimTemplates;
  for (size_t i = 0; i < claims.size(); ++i)
    warn_of_claim_spec(claims[i].spec, item_path("spec", "volumeClaimTemplates", i) + of_claim,
                       warnings);
  if (object.as<apps::StatefulSet>().spec.revisionHistoryLimit.value_or(0) < 0)
    warnings.emplace_back(
        "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= "
        "0 is recommended");
  const auto& metadata = object.as<apps::StatefulSet>().metadata;
  const auto* replace = metadata.annotations.get(replace_unready_annotation);
  if (replace && *replace != "true" && *replace != "false")
    warnings.push_back("metadata.annotations[" + std::string(replace_unready_annotation) +
                       "]: only the values \"true\" and \"false\" have an effect");
}

void warn_of_stateful_set(const schema::Box& object, std::vector<std::string>& warnings) {
  warn_of_template<apps::StatefulSet>(object, warnings);
  warn_of_settings(object, "", warnings);
}

void warn_of_changed_stateful_set(const schema::Box& next, const schema::Box& old,
                                  std::vector<std::string>& warnings) {
  if (next.as<apps::StatefulSet>().spec != old.as<apps::StatefulSet>().spec)
    warn_of_template<apps::StatefulSet>(next, warnings);
  warn_of_settings(next, ".Spec", warnings);
}

void warn_of_changed_daemon_set(const schema::Box& next, const schema::Box& old,
                                std::vector<std::string>& warnings) {
  if (next.as<apps::DaemonSet>().spec.template_ != old.as<apps::DaemonSet>().spec.template_)
    warn_of_template<apps::DaemonSet>(next, warnings);
}

const schema::Rules stateful_set_rules[] = {
    rules_of<apps::StatefulSetStatus, nullptr, validate_stateful_status>(),
    rules_of<apps::StatefulSetUpdateStrategy, default_stateful_strategy, nullptr>(),
    rules_of<apps::StatefulSetSpec, nullptr, validate_stateful_set_spec>()};
const schema::Rules daemon_set_rules[] = {
    rules_of<apps::DaemonSet, default_generation, nullptr>(),
    rules_of<apps::DaemonSetUpdateStrategy, default_daemon_strategy, nullptr>(),
    rules_of<apps::DaemonSetSpec, nullptr, validate_daemon_set_spec>()};

}  // namespace

const Behaviour apps::StatefulSet::behaviour{
    .rules = stateful_set_rules,
    .validate_status = validate_collisions<apps::StatefulSet>,
    .warn = warn_of_stateful_set,
    .warn_of_update = warn_of_changed_stateful_set,
    .validate = accept_unused_fields};
const Behaviour apps::DaemonSet::behaviour{.rules = daemon_set_rules,
                                           .prepare_create = prepare_daemon_set,
                                           .prepare_update = prepare_daemon_set_update,
                                           .validate_update = validate_daemon_set_update,
                                           .validate_status = validate_collisions<apps::DaemonSet>,
                                           .parts = daemon_set_parts,
                                           .spec_annotation = template_generation,
                                           .warn = warn_of_template<apps::DaemonSet>,
                                           .warn_of_update = warn_of_changed_daemon_set};

}  // namespace shoal
