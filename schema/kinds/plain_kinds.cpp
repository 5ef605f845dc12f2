#include "schema/kinds/plain_kinds.hpp"

#include <map>

#include "schema/base/text.hpp"
#include "schema/kinds/admission/admission.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_warnings.hpp"
#include "schema/kinds/core/replication.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/kinds/node/runtime_class.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal {
namespace {

// An update can change only the number of volumes of a registered driver.
void keep_drivers(const storage::CSINodeSpec& next, const storage::CSINodeSpec& old,
                  FieldErrors& errors) {
  std::map<std::string_view, const storage::CSINodeDriver*> known;
  for (const auto& driver : old.drivers) known[driver.name] = &driver;
  for (const auto& driver : next.drivers) {
    const auto found = known.find(driver.name);
    if (found == known.end()) continue;
    if (driver.nodeID != found->second->nodeID ||
        driver.topologyKeys != found->second->topologyKeys)
      errors.push_back(schema::invalid("spec.drivers", as_json(driver), "field is immutable"));
  }
}

// A range of the other IP family can be added.
void keep_ranges(const std::vector<std::string>& next, const std::vector<std::string>& old,
                 FieldErrors& errors) {
  const bool extended = old.size() == 1 && next.size() == 2;
  if (!extended)
    std::erase_if(errors, [](const Cause& cause) { return cause.field.starts_with("spec.cidrs"); });
  if (next.size() != old.size() && !extended)
    return errors.push_back(
        schema::invalid("spec.cidrs", next.empty() ? "null" : as_json(next), "field is immutable"));
  for (size_t i = 0; i < old.size(); ++i)
    if (next[i] != old[i])
      add_invalid(errors, item_path("spec", "cidrs", i), next[i], {"field is immutable"});
}

void warn_of_label(std::string_view label, const std::string& start,
                   std::vector<std::string>& warnings) {
  if (const auto advice = node_label_advice(label); !advice.empty())
    warnings.push_back(start + std::string(advice));
}

void warn_of_node_labels(const schema::Box& object, std::vector<std::string>& warnings) {
  if (object.is<runtime_class::RuntimeClass>())
    if (const auto& scheduling = object.as<runtime_class::RuntimeClass>().scheduling)
      for (const auto& [key, value] : scheduling->nodeSelector)
        warn_of_label(key, "scheduling.nodeSelector: ", warnings);
  if (object.is<storage::StorageClass>()) {
    const auto& terms = object.as<storage::StorageClass>().allowedTopologies;
    for (size_t i = 0; i < terms.size(); ++i)
      for (size_t k = 0; k < terms[i].matchLabelExpressions.size(); ++k)
        warn_of_label(
            terms[i].matchLabelExpressions[k].key,
            item_path(item_path("", "allowedTopologies", i), "matchLabelExpressions", k) + ".key: ",
            warnings);
  }
  if (!object.is<storage::CSIStorageCapacity>()) return;
  const auto selector = object.as<storage::CSIStorageCapacity>().nodeTopology.value_or({});
  for (size_t i = 0; i < selector.matchExpressions.size(); ++i) {
    const std::string& key = selector.matchExpressions[i].key;
    warn_of_label(key, item_path("nodeTopology", "matchExpressions", i) + ".key: " + key + " is ",
                  warnings);
  }
  for (const auto& [key, value] : selector.matchLabels)
    warn_of_label(key, "nodeTopology.matchLabels." + key + ": ", warnings);
}

// Warns about rules that name review resources, for which no webhook is called.
template <class Configuration>
void warn_of_excluded(const schema::Box& object, std::vector<std::string>& warnings) {
  constexpr std::pair<std::string_view, std::string_view> excluded[] = {
      {"authentication.k8s.io", "selfsubjectreviews"},
      {"authentication.k8s.io", "tokenreviews"},
      {"authorization.k8s.io", "localsubjectaccessreviews"},
      {"authorization.k8s.io", "selfsubjectaccessreviews"},
      {"authorization.k8s.io", "selfsubjectrulesreviews"},
      {"authorization.k8s.io", "subjectaccessreviews"}};
  if (!object.is<Configuration>()) return;
  const auto& hooks = object.as<Configuration>().webhooks;
  for (size_t i = 0; i < hooks.size(); ++i)
    for (size_t k = 0; k < hooks[i].rules.size(); ++k)
      for (const auto& [group, resource] : excluded)
        if (std::ranges::count(hooks[i].rules[k].apiGroups, group) != 0 &&
            std::ranges::count(hooks[i].rules[k].resources, resource) != 0)
          warnings.push_back(item_path(item_path("", "webhooks", i), "rules", k) + ": " +
                             std::string(resource) + "." + std::string(group) +
                             " is excluded from admission webhooks; this rule will have no effect");
}

}  // namespace

void validate_plain_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  // The spec of a claim cannot change, so its content does not matter.
  if (next.is<resource::ResourceClaim>())
    std::erase_if(errors, [](const Cause& cause) { return cause.field.starts_with("spec."); });
  // Kubernetes has two checks of an attacher. An update reaches only the older one.
  if (next.is<storage::VolumeAttachment>() && std::erase_if(errors, [](const Cause& cause) {
                                                return cause.field == "spec.attacher";
                                              }) > 0) {
    FieldErrors found;
    validate_driver_name(next.as<storage::VolumeAttachment>().spec.attacher, "spec.attacher",
                         found);
    errors.insert(errors.begin(), found.begin(), found.end());
  }
  if (next.is<storage::CSINode>())
    keep_drivers(next.as<storage::CSINode>().spec, old.as<storage::CSINode>().spec, errors);
  if (next.is<networking::ServiceCIDR>())
    keep_ranges(next.as<networking::ServiceCIDR>().spec.cidrs,
                old.as<networking::ServiceCIDR>().spec.cidrs, errors);
}

void warn_of_plain_kind(const schema::Box& object, const schema::Box* old,
                        std::vector<std::string>& warnings) {
  constexpr std::string_view enforce = "kubernetes.io/enforce-mountable-secrets";
  const auto enforces = [&](const schema::Box& account) {
    return account.as<core::ServiceAccount>().metadata.annotations.contains(enforce);
  };
  if (object.is<core::ServiceAccount>() && enforces(object) && !(old && enforces(*old)))
    warnings.push_back(key_path("metadata.annotations", enforce) +
                       ": deprecated in v1.32+; prefer separate namespaces to isolate access to "
                       "mounted secrets");
  warn_of_node_labels(object, warnings);
  warn_of_excluded<admissionregistration::MutatingWebhookConfiguration>(object, warnings);
  warn_of_excluded<admissionregistration::ValidatingWebhookConfiguration>(object, warnings);
  if (object.is<core::PodTemplate>()) {
    const auto& pods = object.as<core::PodTemplate>().template_;
    if (!old || pods != old->as<core::PodTemplate>().template_)
      warn_of_pod(pods.metadata, pods.spec, "template", warnings);
  }
  if (!object.is<resource::ResourceSlice>()) return;
  if (const std::string& driver = object.as<resource::ResourceSlice>().spec.driver;
      driver != to_lower(driver))
    warnings.push_back("spec.driver: driver names should be lowercase; " + schema::quoted(driver) +
                       " contains uppercase characters");
}

}  // namespace shoal
