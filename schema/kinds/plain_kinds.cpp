#include "schema/kinds/plain_kinds.hpp"

#include <map>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_warnings.hpp"
#include "schema/kinds/core/replication.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal {
namespace {

// Of a registered driver, only the number of volumes can change.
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

}  // namespace

void validate_plain_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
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
  if (object.is<core::PodTemplate>()) {
    const auto& pods = object.as<core::PodTemplate>().template_;
    if (!old || pods != old->as<core::PodTemplate>().template_)
      warn_of_pod(pods.metadata, pods.spec, "template", warnings);
  }
  if (!object.is<resource::ResourceSlice>()) return;
  if (const std::string& driver = object.as<resource::ResourceSlice>().spec.driver;
      driver != lowered(driver))
    warnings.push_back("spec.driver: driver names should be lowercase; " + schema::quoted(driver) +
                       " contains uppercase characters");
}

}  // namespace shoal
