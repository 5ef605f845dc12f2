// The sources of volumes that pods and PersistentVolumes have in common. Most of them have two
// types with the same fields, which differ only in how they name a Secret.

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr int32_t unit_max = 255;  // of partitions and logical units

template <class Source>
void validate_host_folder(const Source& source, const std::string& path, FieldErrors& errors) {
  validate_no_backsteps(source.path, path + ".path", errors);
}

void validate_git(const core::GitRepoVolumeSource& source, const std::string& path,
                  FieldErrors& errors) {
  validate_relative_path(source.directory, path + ".directory", errors);
}

void validate_nfs(const core::NFSVolumeSource& source, const std::string& path,
                  FieldErrors& errors) {
  add_if_empty(errors, path + ".server", source.server);
  add_if_empty(errors, path + ".path", source.path);
  if (!source.path.starts_with('/'))
    add_invalid(errors, path + ".path", source.path, {"must be an absolute path"});
}

void validate_partition(int32_t partition, const std::string& path, FieldErrors& errors) {
  if (partition != 0) add_unless_between(errors, path + ".partition", partition, 1, unit_max);
}

// Kubernetes reports this source with an older name.
void validate_gce(const core::GCEPersistentDiskVolumeSource& source, const std::string& path,
                  FieldErrors& errors) {
  const std::string place = path.substr(0, path.rfind('.')) + ".persistentDisk";
  add_if_empty(errors, place + ".pdName", source.pdName);
  validate_partition(source.partition, place, errors);
}

void validate_aws(const core::AWSElasticBlockStoreVolumeSource& source, const std::string& path,
                  FieldErrors& errors) {
  validate_partition(source.partition, path, errors);
}

// Accepts iqn.YYYY-MM.DOMAIN:NAME, and eui. and naa. with 16 and 32 characters.
bool is_iscsi_name(std::string_view name) {
  if (name.starts_with("eui.")) return name.size() == 4 + 16 && is_alphanumeric(name.substr(4));
  if (name.starts_with("naa.")) return name.size() == 4 + 32 && is_alphanumeric(name.substr(4));
  constexpr std::string_view dated = "iqn.0000-00.";
  const size_t colon = name.find(':');
  if (colon == name.npos || colon <= dated.size() || colon + 1 == name.size()) return false;
  for (size_t i = 0; i < dated.size(); ++i)
    if (dated[i] == '0' ? name[i] < '0' || name[i] > '9' : name[i] != dated[i]) return false;
  return is_alphanumeric(name.substr(0, colon), "-.") &&
         name.find_first_of(",;*&$| \t\n") == name.npos;
}

template <class Source>
void require_secret_name(const Source& source, const std::string& path, FieldErrors& errors) {
  if (source.secretRef) add_if_empty(errors, path + ".secretRef.name", source.secretRef->name);
}

template <class Source>
void require_secret(const Source& source, const std::string& path, FieldErrors& errors) {
  require_secret_name(source, path, errors);
  if constexpr (requires { source.secretRef->namespace_; })
    if (source.secretRef)
      add_if_empty(errors, path + ".secretRef.namespace", source.secretRef->namespace_);
}

template <class Source>
void validate_iscsi(const Source& source, const std::string& path, FieldErrors& errors) {
  const auto check_name = [&](const std::string& name, const char* field) {
    if (is_iscsi_name(name)) return;
    const bool typed =
        name.starts_with("iqn") || name.starts_with("eui") || name.starts_with("naa");
    const bool explained = !typed && std::is_same_v<Source, core::ISCSIVolumeSource>;
    add_invalid(errors, path + field, name,
                {explained ? "must be valid format starting with iqn, eui, or naa"
                           : "must be valid format"});
  };
  if (!source.iqn.empty()) check_name(source.iqn, ".iqn");
  add_unless_between(errors, path + ".lun", source.lun, 0, unit_max);
  if ((source.chapAuthDiscovery || source.chapAuthSession) && !source.secretRef)
    errors.push_back(schema::required(path + ".secretRef"));
  if constexpr (std::is_same_v<Source, core::ISCSIPersistentVolumeSource>)
    require_secret_name(source, path, errors);
  if (source.initiatorName) check_name(*source.initiatorName, ".initiatorname");
}

void validate_fibre_channel(const core::FCVolumeSource& source, const std::string& path,
                            FieldErrors& errors) {
  if (source.targetWWNs.empty()) {
    if (source.wwids.empty())
      errors.push_back(schema::required(path + ".targetWWNs",
                                        "must specify either targetWWNs or wwids, but not both"));
    return;
  }
  if (!source.wwids.empty())
    errors.push_back(schema::invalid(path + ".targetWWNs", as_json(source.targetWWNs),
                                     "targetWWNs and wwids can not be specified simultaneously"));
  if (source.lun)
    add_unless_between(errors, path + ".lun", *source.lun, 0, unit_max);
  else
    errors.push_back(schema::required(path + ".lun", "lun is required if targetWWNs is specified"));
}

void validate_quobyte(const core::QuobyteVolumeSource& source, const std::string& path,
                      FieldErrors& errors) {
  constexpr size_t tenant_max_bytes = 64;
  const auto has_port = [](std::string_view server) {
    return server.starts_with('[') ? server.find("]:") != server.npos
                                   : std::ranges::count(server, ':') == 1;
  };
  const char* form = "must be a host:port pair or multiple pairs separated by commas";
  if (source.registry.empty()) return errors.push_back(schema::required(path + ".registry", form));
  if (source.tenant.size() > tenant_max_bytes)
    errors.push_back(schema::required(
        path + ".tenant", "must be a UUID and may not exceed a length of 64 characters"));
  else if (!std::ranges::all_of(split_at(source.registry, ','), has_port))
    add_invalid(errors, path + ".registry", source.registry, {form});
}

void validate_gluster(const core::GlusterfsPersistentVolumeSource& source, const std::string& path,
                      FieldErrors& errors) {
  if (source.endpointsNamespace == "")
    add_invalid(errors, path + ".endpointsNamespace", "",
                {"if the endpointnamespace is set, it must be a valid namespace name"});
  else if (const auto& name = source.endpointsNamespace)
    add_invalid(errors, path + ".endpointsNamespace", *name, schema::check_dns1123_label(*name));
}

void validate_flocker(const core::FlockerVolumeSource& source, const std::string& path,
                      FieldErrors& errors) {
  if (source.datasetName.empty() && source.datasetUUID.empty())
    errors.push_back(schema::required(path, "one of datasetName and datasetUUID is required"));
  if (!source.datasetName.empty() && !source.datasetUUID.empty())
    add_invalid(errors, path, "resource",
                {"datasetName and datasetUUID can not be specified simultaneously"});
  if (source.datasetName.find('/') != std::string::npos)
    add_invalid(errors, path + ".datasetName", source.datasetName, {"must not contain '/'"});
}

template <class Source>
void require_monitors(const Source& source, const std::string& path, FieldErrors& errors) {
  if (source.monitors.empty()) errors.push_back(schema::required(path + ".monitors"));
}

template <class Source>
void validate_flex(const Source& source, const std::string& path, FieldErrors& errors) {
  for (const auto& [key, value] : source.options) {
    const std::string domain = "." + to_lower(key.substr(0, key.find('/')));
    if (domain.ends_with(".kubernetes.io") || domain.ends_with(".k8s.io"))
      add_invalid(errors, key_path(path + ".options", key), key,
                  {"kubernetes.io and k8s.io namespaces are reserved"});
  }
}

void validate_azure_file(const core::AzureFilePersistentVolumeSource& source,
                         const std::string& path, FieldErrors& errors) {
  if (source.secretNamespace)
    add_if_empty(errors, path + ".secretNamespace", *source.secretNamespace);
}

void validate_azure_disk(const core::AzureDiskVolumeSource& source, const std::string& path,
                         FieldErrors& errors) {
  const bool managed = source.kind == "Managed";
  add_if_empty(errors, path + ".diskURI", source.diskURI);
  if (source.diskURI.starts_with(managed ? "/subscriptions/" : "https://")) return;
  errors.push_back(schema::not_supported(
      path + ".diskURI", schema::quoted(source.diskURI),
      {managed ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/"
                 "disks/{disk-id}"
               : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"}));
}

template <class Source>
void validate_scale_io(const Source& source, const std::string& path, FieldErrors& errors) {
  add_if_empty(errors, path + ".volumeName", source.volumeName);
}

template <class Source>
void validate_storage_os(const Source& source, const std::string& path, FieldErrors& errors) {
  add_unless_valid(errors, path + ".volumeName", source.volumeName, schema::check_dns1123_label);
  if (!source.volumeNamespace.empty())
    add_unless_valid(errors, path + ".volumeNamespace", source.volumeNamespace,
                     schema::check_dns1123_label);
  require_secret(source, path, errors);
}

void validate_csi(const core::CSIPersistentVolumeSource& source, const std::string& path,
                  FieldErrors& errors) {
  validate_driver_name(source.driver, path + ".driver", errors);
  for (const auto& [secret, field] :
       {std::pair(&source.controllerPublishSecretRef, ".controllerPublishSecretRef"),
        {&source.controllerExpandSecretRef, ".controllerExpandSecretRef"},
        {&source.nodePublishSecretRef, ".nodePublishSecretRef"},
        {&source.nodeExpandSecretRef, ".nodeExpandSecretRef"}}) {
    if (!*secret) continue;
    add_unless_name(errors, path + field + ".name", (*secret)->name);
    add_unless_valid(errors, path + field + ".namespace", (*secret)->namespace_,
                     schema::check_dns1123_label);
  }
}

}  // namespace

std::span<const schema::Rules> volume_driver_rules() {
  static const schema::Rules list[] = {
      rules_of<core::HostPathVolumeSource, nullptr, validate_host_folder>(),
      rules_of<core::LocalVolumeSource, nullptr, validate_host_folder>(),
      rules_of<core::GitRepoVolumeSource, nullptr, validate_git>(),
      rules_of<core::NFSVolumeSource, nullptr, validate_nfs>(),
      rules_of<core::GCEPersistentDiskVolumeSource, nullptr, validate_gce>(),
      rules_of<core::AWSElasticBlockStoreVolumeSource, nullptr, validate_aws>(),
      rules_of<core::ISCSIVolumeSource, nullptr, validate_iscsi>(),
      rules_of<core::ISCSIPersistentVolumeSource, nullptr, validate_iscsi>(),
      rules_of<core::FCVolumeSource, nullptr, validate_fibre_channel>(),
      rules_of<core::QuobyteVolumeSource, nullptr, validate_quobyte>(),
      rules_of<core::GlusterfsPersistentVolumeSource, nullptr, validate_gluster>(),
      rules_of<core::FlockerVolumeSource, nullptr, validate_flocker>(),
      rules_of<core::RBDPersistentVolumeSource, nullptr, require_monitors>(),
      rules_of<core::CephFSPersistentVolumeSource, nullptr, require_monitors>(),
      rules_of<core::CinderVolumeSource, nullptr, require_secret>(),
      rules_of<core::CinderPersistentVolumeSource, nullptr, require_secret>(),
      rules_of<core::FlexVolumeSource, nullptr, validate_flex>(),
      rules_of<core::FlexPersistentVolumeSource, nullptr, validate_flex>(),
      rules_of<core::AzureFilePersistentVolumeSource, nullptr, validate_azure_file>(),
      rules_of<core::AzureDiskVolumeSource, nullptr, validate_azure_disk>(),
      rules_of<core::ScaleIOVolumeSource, nullptr, validate_scale_io>(),
      rules_of<core::ScaleIOPersistentVolumeSource, nullptr, validate_scale_io>(),
      rules_of<core::StorageOSVolumeSource, nullptr, validate_storage_os>(),
      rules_of<core::StorageOSPersistentVolumeSource, nullptr, validate_storage_os>(),
      rules_of<core::CSIPersistentVolumeSource, nullptr, validate_csi>()};
  return list;
}

}  // namespace shoal
