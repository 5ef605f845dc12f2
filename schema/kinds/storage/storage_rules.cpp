// Storage classes, CSI drivers, volume attachments, persistent volumes and claims.

#include <algorithm>
#include <map>
#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/declared_formats.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal {
namespace {

constexpr size_t parameters_max = 512;
constexpr size_t parameters_max_bytes = 256 * 1024;

constexpr size_t node_id_max = 256;
constexpr int64_t update_period_min_s = 10;
constexpr int64_t requested_life_min_s = 600;
constexpr int64_t requested_life_max_s = 4'294'967'296;

void validate_topology(const core::TopologySelectorLabelRequirement& wanted,
                       const std::string& path, FieldErrors& errors) {
  add_invalid(errors, path + ".key", wanted.key, schema::check_label_key(wanted.key));
  std::set<std::string_view> seen;
  for (size_t i = 0; i < wanted.values.size(); ++i)
    if (!seen.insert(wanted.values[i]).second)
      errors.push_back(
          schema::duplicate(item_path(path, "values", i), schema::quoted(wanted.values[i])));
}

// Two terms with the same keys and values describe the same topology.
void validate_topologies(const std::vector<core::TopologySelectorTerm>& terms,
                         FieldErrors& errors) {
  std::set<std::map<std::string, std::set<std::string>>> seen;
  for (size_t i = 0; i < terms.size(); ++i) {
    const std::string place = item_path("", "allowedTopologies", i) + ".matchLabelExpressions";
    std::map<std::string, std::set<std::string>> term;
    for (size_t k = 0; k < terms[i].matchLabelExpressions.size(); ++k) {
      const auto& [key, values] = terms[i].matchLabelExpressions[k];
      if (!term.emplace(key, std::set<std::string>(values.begin(), values.end())).second)
        errors.push_back(
            schema::duplicate(place + "[" + std::to_string(k) + "].key", schema::quoted(key)));
    }
    if (term.empty() || !seen.insert(std::move(term)).second)
      errors.push_back(schema::duplicate(place, "\"\""));
  }
}

void validate_parameters(const api::StringMap<std::string>& parameters, FieldErrors& errors) {
  if (parameters.size() > parameters_max)
    return errors.push_back(schema::too_long("parameters", parameters_max));
  size_t bytes = 0;
  for (const auto& [key, value] : parameters) {
    if (key.empty())
      errors.push_back(schema::invalid("parameters", "\"\"", "field can not be empty."));
    bytes += key.size() + value.size();
  }
  if (bytes > parameters_max_bytes)
    errors.push_back(schema::too_long("parameters", parameters_max_bytes));
}

void validate_attributes_class(const storage::VolumeAttributesClass& kind, const std::string&,
                               FieldErrors& errors) {
  if (!kind.driverName.empty())
    add_invalid(errors, "driverName", to_lower(kind.driverName),
                schema::check_qualified_name(to_lower(kind.driverName)));
  validate_parameters(kind.parameters, errors);
  if (kind.parameters.empty())
    errors.push_back(schema::required("parameters", "must contain at least one key/value pair"));
}

void validate_storage_class(const storage::StorageClass& kind, const std::string&,
                            FieldErrors& errors) {
  if (!kind.provisioner.empty())
    add_invalid(errors, "provisioner", to_lower(kind.provisioner),
                schema::check_qualified_name(to_lower(kind.provisioner)));
  validate_parameters(kind.parameters, errors);
  validate_topologies(kind.allowedTopologies, errors);
  if (kind.reclaimPolicy && *kind.reclaimPolicy != "Delete" && *kind.reclaimPolicy != "Retain")
    errors.push_back(schema::not_supported("reclaimPolicy", schema::quoted(*kind.reclaimPolicy),
                                           {"Delete", "Retain"}));
}

void validate_csi_driver(const storage::CSIDriverSpec& spec, const std::string& path,
                         FieldErrors& errors) {
  for (const std::string& mode : spec.volumeLifecycleModes)
    if (mode != "Persistent" && mode != "Ephemeral")
      errors.push_back(schema::not_supported(path + ".volumeLifecycleModes", schema::quoted(mode),
                                             {"Persistent", "Ephemeral"}));
  constexpr std::string_view policies[] = {"File", "None", "ReadWriteOnceWithFSType"};
  if (spec.fsGroupPolicy && std::ranges::find(policies, *spec.fsGroupPolicy) == std::end(policies))
    errors.push_back(schema::not_supported(path + ".fsGroupPolicy",
                                           schema::quoted(*spec.fsGroupPolicy),
                                           {std::begin(policies), std::end(policies)}));
  const auto& period = spec.nodeAllocatableUpdatePeriodSeconds;
  if (period && *period < update_period_min_s)
    errors.push_back(schema::invalid(path + ".nodeAllocatableUpdatePeriodSeconds",
                                     std::to_string(*period),
                                     "must be greater than or equal to 10 seconds"));
  if (spec.serviceAccountTokenInSecrets && spec.tokenRequests.empty())
    errors.push_back(
        schema::invalid(path + ".serviceAccountTokenInSecrets",
                        *spec.serviceAccountTokenInSecrets ? "true" : "false",
                        "serviceAccountTokenInSecrets is set but no tokenRequests are specified"));
  std::set<std::string_view> audiences;
  for (size_t i = 0; i < spec.tokenRequests.size(); ++i) {
    const auto& [audience, life_s] = spec.tokenRequests[i];
    const std::string place = item_path(path, "tokenRequests", i);
    if (!audiences.insert(audience).second)
      errors.push_back(schema::duplicate(place + ".audience", schema::quoted(audience)));
    if (life_s && (*life_s < requested_life_min_s || *life_s > requested_life_max_s))
      errors.push_back(schema::invalid(
          place + ".expirationSeconds", std::to_string(*life_s),
          *life_s < requested_life_min_s ? "may not specify a duration less than 10 minutes"
                                         : "may not specify a duration larger than 2^32 seconds"));
  }
}

// A node has each driver once.
void validate_csi_node(const storage::CSINodeSpec& spec, const std::string& path,
                       FieldErrors& errors) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < spec.drivers.size(); ++i) {
    const auto& driver = spec.drivers[i];
    const std::string place = item_path(path, "drivers", i);
    validate_driver_name(driver.name, place + ".name", errors);
    if (driver.nodeID.size() > node_id_max)
      errors.push_back(schema::invalid(place + ".nodeID", schema::quoted(driver.nodeID),
                                       "must be 256 characters or less"));
    if (!driver.name.empty() && !names.insert(driver.name).second)
      errors.push_back(schema::duplicate(place + ".name", schema::quoted(driver.name)));
    std::set<std::string_view> keys;
    for (const std::string& key : driver.topologyKeys) {
      if (key.empty()) errors.push_back(schema::required(place));
      if (!keys.insert(key).second) errors.push_back(schema::duplicate(place, schema::quoted(key)));
      add_invalid(errors, place, key, schema::check_qualified_name(key));
    }
    if (driver.allocatable && driver.allocatable->count.value_or(0) < 0)
      errors.push_back(schema::invalid(place + ".allocatable.count",
                                       std::to_string(*driver.allocatable->count),
                                       "must be greater than or equal to 0"));
  }
}

void validate_attachment(const storage::VolumeAttachmentSpec& spec, const std::string& path,
                         FieldErrors& errors) {
  constexpr const char* one =
      "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
  validate_caseless_name(spec.attacher, path + ".attacher", errors);
  const auto& name = spec.source.persistentVolumeName;
  if (!name && !spec.source.inlineVolumeSpec)
    errors.push_back(schema::required(path + ".source", one));
  else if (name && spec.source.inlineVolumeSpec)
    errors.push_back(schema::forbidden(path + ".source", one));
  else if (name && name->empty())
    errors.push_back(schema::required(path + ".source.persistentVolumeName",
                                      "must specify non empty persistentVolumeName"));
  if (name)
    add_invalid(errors, path + ".source.persistentVolumeName", *name,
                schema::check_dns1123_subdomain(*name));

  add_invalid(errors, path + ".nodeName", spec.nodeName,
              schema::check_dns1123_subdomain(spec.nodeName));
}

void validate_access_modes(const std::vector<std::string>& modes, const std::string& path,
                           FieldErrors& errors) {
  const std::vector<std::string> known = {"ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce",
                                          "ReadWriteOncePod"};
  for (const std::string& mode : modes)
    if (std::ranges::find(known, mode) == known.end())
      errors.push_back(schema::not_supported(path, schema::quoted(mode), known));

  const auto is_shared = [&](const std::string& mode) {
    return mode != known.back() && std::ranges::count(known, mode) != 0;
  };
  if (std::ranges::count(modes, known.back()) != 0 && std::ranges::any_of(modes, is_shared))
    errors.push_back(
        schema::forbidden(path, "may not use ReadWriteOncePod with other access modes"));
}

void validate_class_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  if (!name.empty()) add_invalid(errors, path, name, schema::check_dns1123_subdomain(name));
}

void validate_data_source(const core::PersistentVolumeClaimSpec& spec, const std::string& path,
                          FieldErrors& errors) {
  const auto& source = spec.dataSource;
  const auto& reference = spec.dataSourceRef;
  const auto core_kind = [&](const auto& one, const char* field) {
    if (one && !one->apiGroup.value_or("").empty())
      add_invalid(errors, path + field + ".apiGroup", *one->apiGroup,
                  schema::check_dns1123_subdomain(*one->apiGroup));
    if (one && one->apiGroup.value_or("").empty() && one->kind != "PersistentVolumeClaim")
      add_invalid(errors, path + field, one->kind,
                  {"must be 'PersistentVolumeClaim' when referencing the default apiGroup"});
  };
  core_kind(source, ".dataSource");
  core_kind(reference, ".dataSourceRef");
  // A claim loses a reference to another namespace before it is validated; a template keeps it.
  const std::string other_namespace = reference ? reference->namespace_.value_or("") : "";
  if (!other_namespace.empty())
    add_invalid(errors, path + ".dataSourceRef.namespace", other_namespace,
                schema::check_dns1123_label(other_namespace));
  if (!source || !reference) return;
  if (!other_namespace.empty())
    errors.push_back(schema::invalid(
        path, "{}", "may not be specified when dataSourceRef.namespace is specified"));
  else if (source->apiGroup != reference->apiGroup || source->kind != reference->kind ||
           source->name != reference->name)
    errors.push_back(schema::invalid(path, "{}", "must match dataSourceRef"));
}

void validate_claim_spec(const core::PersistentVolumeClaimSpec& spec, const std::string& path,
                         FieldErrors& errors) {
  if (spec.accessModes.empty())
    errors.push_back(schema::required(path + ".accessModes", "at least 1 access mode is required"));
  validate_access_modes(spec.accessModes, path + ".accessModes", errors);
  const auto* size = spec.resources.requests.get("storage");
  if (!size)
    errors.push_back(schema::required(path + ".resources[storage]"));
  else if (size->sign() <= 0)
    errors.push_back(schema::invalid(path + ".resources[storage]",
                                     schema::quoted(size->to_string()),
                                     "must be greater than zero"));
  validate_class_name(spec.storageClassName.value_or(""), path + ".storageClassName", errors);
  validate_class_name(spec.volumeAttributesClassName.value_or(""),
                      path + ".volumeAttributesClassName", errors);
  validate_data_source(spec, path, errors);
}

// StatefulSets contain claims, too.
void validate_claim(const core::PersistentVolumeClaim& claim, const std::string& path,
                    FieldErrors& errors) {
  validate_claim_spec(claim.spec, join_path(path, "spec"), errors);
}

void validate_claim_template(const core::PersistentVolumeClaimTemplate& claim,
                             const std::string& path, FieldErrors& errors) {
  validate_claim_spec(claim.spec, path + ".spec", errors);
}

std::string shown_amounts(const Amounts& amounts) {
  std::string text;
  for (const auto& [name, amount] : amounts) {
    text += text.empty() ? "{" : ",";
    text += schema::quoted(name) + ":" + schema::quoted(amount.to_string());
  }
  return text.empty() ? "null" : text + "}";
}

void validate_capacity(const storage::CSIStorageCapacity& space, const std::string&,
                       FieldErrors& errors) {
  add_invalid(errors, "storageClassName", space.storageClassName,
              schema::check_dns1123_subdomain(space.storageClassName));
  if (space.capacity && space.capacity->sign() < 0)
    errors.push_back(schema::invalid("capacity", schema::quoted(space.capacity->to_string()),
                                     "must be greater than or equal to 0"));
}

// In the order in which Kubernetes looks for the source of a volume.
constexpr std::string_view persistent_sources[] = {"hostPath",
                                                   "gcePersistentDisk",
                                                   "awsElasticBlockStore",
                                                   "glusterfs",
                                                   "flocker",
                                                   "nfs",
                                                   "rbd",
                                                   "quobyte",
                                                   "cephfs",
                                                   "iscsi",
                                                   "cinder",
                                                   "fc",
                                                   "flexVolume",
                                                   "azureFile",
                                                   "vsphereVolume",
                                                   "photonPersistentDisk",
                                                   "portworxVolume",
                                                   "azureDisk",
                                                   "scaleIO",
                                                   "local",
                                                   "storageos",
                                                   "csi"};

// A volume in a VolumeAttachment is never bound to a claim.
void validate_inline_volume(const core::PersistentVolumeSpec& spec, const std::string& path,
                            FieldErrors& errors) {
  const auto refuse = [&](bool given, const char* field, std::string why = "may not be specified") {
    if (given)
      errors.push_back(schema::forbidden(path + field, why + " in the context of inline volumes"));
  };
  refuse(spec.claimRef.has_value(), ".claimRef");
  refuse(!spec.capacity.empty(), ".capacity");
  if (!spec.csi)
    errors.push_back(
        schema::required(path + ".csi", "has to be specified in the context of inline volumes"));
  const std::string& policy = spec.persistentVolumeReclaimPolicy;
  refuse(!policy.empty() && policy != "Retain", ".persistentVolumeReclaimPolicy",
         "may only be Retain");
  refuse(spec.nodeAffinity.has_value(), ".nodeAffinity");
  refuse(!spec.storageClassName.empty(), ".storageClassName");
  refuse(spec.volumeMode && spec.volumeMode != "Filesystem", ".volumeMode",
         "may not specify volumeMode other than Filesystem");
}

// Inline volumes do not get these defaults.
void default_stored_volume(core::PersistentVolume& volume) {
  auto& spec = volume.spec;
  if (spec.persistentVolumeReclaimPolicy.empty()) spec.persistentVolumeReclaimPolicy = "Retain";
  if (!spec.volumeMode) spec.volumeMode = "Filesystem";
}

void validate_stored_volume(const core::PersistentVolumeSpec& spec, FieldErrors& errors) {
  if (spec.capacity.empty()) errors.push_back(schema::required("spec.capacity"));
  if (!spec.capacity.contains("storage") || spec.capacity.size() > 1)
    errors.push_back(
        schema::not_supported("spec.capacity", shown_amounts(spec.capacity), {"storage"}));
  for (const auto& [name, amount] : spec.capacity) {
    const std::string place = key_path("spec.capacity", name);
    if (amount.sign() < 0)
      errors.push_back(schema::invalid(place, std::to_string(amount.value()),
                                       "must be a valid resource quantity"));
    if (amount.sign() <= 0)
      add_invalid(errors, place, amount.to_string(), {"must be greater than zero"});
  }
  validate_class_name(spec.storageClassName, "spec.storageClassName", errors);
  const std::string of_class = "spec.volumeAttributesClassName";
  if (spec.volumeAttributesClassName == "")
    errors.push_back(schema::required(of_class, "an empty string is disallowed"));
  if (spec.volumeAttributesClassName && !spec.csi)
    errors.push_back(
        schema::required("spec.csi", "has to be specified when using volumeAttributesClassName"));
  validate_class_name(spec.volumeAttributesClassName.value_or(""), of_class, errors);
  if (spec.nodeAffinity && !spec.nodeAffinity->required)
    errors.push_back(
        schema::required("spec.nodeAffinity.required", "must specify required node constraints"));
}

void validate_volume_spec(const core::PersistentVolumeSpec& spec, const std::string& path,
                          FieldErrors& errors) {
  const bool is_inline = path != "spec";
  if (spec.accessModes.empty()) errors.push_back(schema::required(path + ".accessModes"));
  validate_access_modes(spec.accessModes, path + ".accessModes", errors);
  is_inline ? validate_inline_volume(spec, path, errors) : validate_stored_volume(spec, errors);
  if (!validate_one_source(core::PersistentVolumeSpec::descriptor(), &spec, persistent_sources,
                           path, errors))
    errors.push_back(schema::required(path, "must specify a volume type"));
  if (spec.local && (!spec.nodeAffinity || is_inline))
    errors.push_back(
        schema::required(path + ".nodeAffinity", "Local volume requires node affinity"));
  if (spec.hostPath && spec.hostPath->path == "/" &&
      spec.persistentVolumeReclaimPolicy == "Recycle")
    errors.push_back(schema::forbidden(path + ".persistentVolumeReclaimPolicy",
                                       "may not be 'recycle' for a hostPath mount of '/'"));
}

}  // namespace

std::span<const schema::Rules> storage_rules() {
  static const schema::Rules list[] = {
      rules_of<core::TopologySelectorLabelRequirement, nullptr, validate_topology>(),
      rules_of<storage::StorageClass, nullptr, validate_storage_class>(),

      rules_of<storage::CSIStorageCapacity, nullptr, validate_capacity>(),
      rules_of<storage::CSIDriverSpec, nullptr, validate_csi_driver>(),
      rules_of<storage::CSINodeSpec, nullptr, validate_csi_node>(),
      rules_of<storage::VolumeAttributesClass, nullptr, validate_attributes_class>(),
      rules_of<storage::VolumeAttachmentSpec, nullptr, validate_attachment>(),
      rules_of<core::PersistentVolumeClaim, nullptr, validate_claim>(),
      rules_of<core::PersistentVolumeClaimTemplate, nullptr, validate_claim_template>(),
      rules_of<core::PersistentVolume, default_stored_volume, nullptr>(),
      rules_of<core::PersistentVolumeSpec, nullptr, validate_volume_spec>()};
  return list;
}

}  // namespace shoal
