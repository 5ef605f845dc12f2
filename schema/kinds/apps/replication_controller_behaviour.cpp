#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_warnings.hpp"
#include "schema/kinds/core/replication.hpp"

namespace shoal {
namespace {

void default_replication_controller(core::ReplicationController& controller) {
  const auto& template_ = controller.spec.template_;
  if (!template_) return;
  const auto& labels = template_->metadata.labels;
  if (controller.spec.selector.empty()) controller.spec.selector = labels;
  if (controller.metadata.labels.empty()) controller.metadata.labels = labels;
}

void validate_status(const core::ReplicationControllerStatus& status, const std::string& path,
                     FieldErrors& errors) {
  validate_counts({status.replicas,
                   status.readyReplicas,
                   status.availableReplicas,
                   {{"fullyLabeledReplicas", status.fullyLabeledReplicas}}},
                  path, errors);
}

void warn_of_controller(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& pods = object.as<core::ReplicationController>().spec.template_;
  if (pods) warn_of_pod(pods->metadata, pods->spec, "spec.template", warnings);
}

// Like Kubernetes, this warns about the template that the update replaces.
void warn_of_changed_controller(const schema::Box& next, const schema::Box& old,
                                std::vector<std::string>& warnings) {
  if (next.as<core::ReplicationController>().spec != old.as<core::ReplicationController>().spec)
    warn_of_controller(old, warnings);
}

const schema::Rules replication_controller_rules[] = {
    rules_of<core::ReplicationController, default_replication_controller,
             validate_replication_controller>(),
    rules_of<core::ReplicationControllerStatus, nullptr, validate_status>()};

}  // namespace

const Behaviour core::ReplicationController::behaviour{
    .rules = replication_controller_rules,
    .warn = warn_of_controller,
    .warn_of_update = warn_of_changed_controller};

}  // namespace shoal
