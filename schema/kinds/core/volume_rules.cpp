#include <algorithm>
#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/signer_name.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal {
namespace {

constexpr int64_t token_life_min_s = 600;
constexpr int64_t token_life_max_s = int64_t{1} << 32;
constexpr int32_t mode_max = 0777;

// File names that begin with two dots are reserved for the node's own files.
void validate_written_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  validate_relative_path(text, path, errors);
  if (text.starts_with("..") && !text.starts_with("../"))
    errors.push_back(schema::invalid(path, schema::quoted(text), "must not start with '..'"));
}

// In the order in which Kubernetes looks for the source of a volume.
constexpr std::string_view volume_sources[] = {"emptyDir",
                                               "hostPath",
                                               "gitRepo",
                                               "gcePersistentDisk",
                                               "awsElasticBlockStore",
                                               "secret",
                                               "nfs",
                                               "iscsi",
                                               "glusterfs",
                                               "flocker",
                                               "persistentVolumeClaim",
                                               "rbd",
                                               "cinder",
                                               "cephfs",
                                               "quobyte",
                                               "downwardAPI",
                                               "fc",
                                               "flexVolume",
                                               "configMap",
                                               "azureFile",
                                               "vsphereVolume",
                                               "photonPersistentDisk",
                                               "portworxVolume",
                                               "azureDisk",
                                               "storageos",
                                               "projected",
                                               "scaleIO",
                                               "csi",
                                               "ephemeral",
                                               "image"};

// Like in Kubernetes, the paths of these errors contain no index.
void validate_downward_files(const std::vector<core::DownwardAPIVolumeFile>& items,
                             const std::string& path, FieldErrors& errors) {
  for (const core::DownwardAPIVolumeFile& item : items) {
    if (item.path.empty()) errors.push_back(schema::required(path + ".path"));
    validate_written_path(item.path, path + ".path", errors);
    if (item.fieldRef)
      validate_field_path(*item.fieldRef, FieldsFor::files, path + ".fieldRef", errors);
    else if (item.resourceFieldRef)
      validate_resource_selector(*item.resourceFieldRef, FieldsFor::files,
                                 path + ".resourceFieldRef", errors);
    if (item.fieldRef && item.resourceFieldRef)
      errors.push_back(
          schema::invalid(path, "\"resource\"",
                          "fieldRef and resourceFieldRef can not be specified simultaneously"));
    if (!item.fieldRef && !item.resourceFieldRef)
      errors.push_back(schema::required(path, "one of fieldRef and resourceFieldRef is required"));
    if (item.mode && (*item.mode < 0 || *item.mode > mode_max))
      errors.push_back(
          schema::invalid(path + ".mode", std::to_string(*item.mode),
                          "must be a number between 0 and 0777 (octal), both inclusive"));
  }
}

void validate_token(const core::ServiceAccountTokenProjection& token, const std::string& path,
                    FieldErrors& errors) {
  const int64_t life = token.expirationSeconds.value_or(token_life_min_s);
  const auto refuse = [&](const char* why) {
    errors.push_back(schema::invalid(path + ".expirationSeconds", std::to_string(life), why));
  };
  if (life < token_life_min_s) refuse("may not specify a duration less than 10 minutes");
  if (life > token_life_max_s) refuse("may not specify a duration larger than 2^32 seconds");
}

void validate_trust_bundle_source(const core::ClusterTrustBundleProjection& source,
                                  const std::string& path, FieldErrors& errors) {
  if (source.name && source.signerName) {
    errors.push_back(
        schema::invalid(path, as_json(source), "only one of name and signerName may be used"));
  } else if (source.name) {
    const std::string& name = *source.name;
    if (name.empty())
      errors.push_back(schema::required(path + ".name", "must be a valid object name"));
    // The name of a signer's bundle begins with that of the signer.
    for (const auto& error : schema::check_dns1123_subdomain(name.substr(name.rfind(':') + 1)))
      errors.push_back(schema::invalid(path + ".name", schema::quoted(name),
                                       "not a valid clustertrustbundlename: " + error));
    if (source.labelSelector)
      errors.push_back(schema::invalid(path + ".labelSelector", as_json(*source.labelSelector),
                                       "labelSelector must be unset if name is specified"));
  } else if (source.signerName) {
    add_if_empty(errors, path + ".signerName", *source.signerName);
    validate_signer_name(*source.signerName, path + ".signerName", errors);
  } else {
    errors.push_back(schema::required(path, "either name or signerName must be specified"));
  }
  validate_written_path(source.path, path + ".path", errors);
}

void validate_certificate_source(const core::PodCertificateProjection& source,
                                 const std::string& path, FieldErrors& errors) {
  validate_signer_name(source.signerName, path + ".signerName", errors);
  for (const auto& [key, value] : source.userAnnotations)
    validate_prefixed_key(to_lower(key), path + ".userAnnotations", errors);
  add_unless_one_of(errors, path + ".keyType", source.keyType,
                    {"RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"});
  const int32_t life_s = source.maxExpirationSeconds.value_or(pod_certificate_life_min_s);
  const int32_t allowed_s =
      std::clamp(life_s, pod_certificate_life_min_s, pod_certificate_life_max_s(source.signerName));
  if (life_s != allowed_s)
    errors.push_back(schema::invalid(path + ".maxExpirationSeconds", std::to_string(life_s),
                                     std::string("if provided, maxExpirationSeconds must be ") +
                                         (life_s < allowed_s ? ">= " : "<= ") +
                                         std::to_string(allowed_s)));
  validate_written_path(source.credentialBundlePath, path + ".credentialBundlePath", errors);
  validate_written_path(source.keyPath, path + ".keyPath", errors);
  validate_written_path(source.certificateChainPath, path + ".certificateChainPath", errors);
  if ((source.credentialBundlePath + source.keyPath + source.certificateChainPath).empty())
    errors.push_back(schema::required(
        path, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath"));
}

// The sources of a projected volume share one folder.
void validate_projected_paths(const core::ProjectedVolumeSource& volume, const std::string& path,
                              FieldErrors& errors) {
  std::set<std::string_view> taken;
  const auto take = [&](const std::string& file, const std::string& shown) {
    if (!file.empty() && !taken.insert(file).second)
      errors.push_back(schema::invalid(path, schema::quoted(shown), "conflicting duplicate paths"));
  };
  for (const auto& source : volume.sources) {
    if (source.secret)
      for (const auto& item : source.secret->items) take(item.path, source.secret->name);
    if (source.configMap)
      for (const auto& item : source.configMap->items) take(item.path, source.configMap->name);
    if (source.downwardAPI)
      for (const auto& item : source.downwardAPI->items) take(item.path, item.path);
    if (const auto& bundle = source.clusterTrustBundle) take(bundle->path, bundle->path);
    if (const auto& files = source.podCertificate)
      for (const auto* file :
           {&files->credentialBundlePath, &files->keyPath, &files->certificateChainPath})
        take(*file, *file);
    if (const auto& token = source.serviceAccountToken) {
      add_if_empty(errors, path + ".path", token->path);
      validate_written_path(token->path, path + ".path", errors);
    }
  }
}

}  // namespace

void validate_no_backsteps(const std::string& text, const std::string& path, FieldErrors& errors) {
  if (("/" + text + "/").find("/../") != std::string::npos)
    errors.push_back(schema::invalid(path, schema::quoted(text), "must not contain '..'"));
}

bool validate_one_source(const schema::Struct& type, const void* volume,
                         std::span<const std::string_view> sources, const std::string& path,
                         FieldErrors& errors) {
  bool given = false;
  for (const std::string_view name : sources) {
    if (schema::is_zero_field(*type.find(name), volume)) continue;
    // Kubernetes misspells these two names.
    const auto shown = name == "cephfs" ? "cephFS" : name == "downwardAPI" ? "downwarAPI" : name;
    if (given)
      errors.push_back(
          schema::forbidden(join_path(path, shown), "may not specify more than 1 volume type"));
    given = true;
  }
  return given;
}

void validate_driver_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  constexpr size_t name_max_bytes = 63;
  if (name.empty()) return errors.push_back(schema::required(path));
  if (name.size() > name_max_bytes) errors.push_back(schema::too_long(path, name_max_bytes));
  add_invalid(errors, path, name, schema::check_dns1123_subdomain(to_lower(name)));
}

void validate_relative_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  if (text.starts_with('/'))
    errors.push_back(schema::invalid(path, schema::quoted(text), "must be a relative path"));
  validate_no_backsteps(text, path, errors);
}

void validate_volume(const core::Volume& volume, const std::string& path, FieldErrors& errors) {
  const size_t known = errors.size();
  validate_one_source(core::Volume::descriptor(), &volume, volume_sources, path, errors);
  if (errors.size() > known) return;
  if (volume.emptyDir && volume.emptyDir->sizeLimit && volume.emptyDir->sizeLimit->sign() < 0)
    errors.push_back(schema::forbidden(path + ".emptyDir.sizeLimit",
                                       "SizeLimit field must be a valid resource quantity"));
  if (volume.secret) add_if_empty(errors, path + ".secret.secretName", volume.secret->secretName);
  if (volume.configMap) add_if_empty(errors, path + ".configMap.name", volume.configMap->name);
  if (volume.image) add_if_empty(errors, path + ".image.reference", volume.image->reference);
  if (volume.downwardAPI)
    validate_downward_files(volume.downwardAPI->items, path + ".downwardAPI", errors);
  if (volume.ephemeral && !volume.ephemeral->volumeClaimTemplate)
    errors.push_back(schema::required(path + ".ephemeral.volumeClaimTemplate"));
  if (volume.projected) validate_projected_paths(*volume.projected, path + ".projected", errors);
  if (!volume.csi) return;
  validate_driver_name(volume.csi->driver, path + ".csi.driver", errors);
  if (const auto& secret = volume.csi->nodePublishSecretRef)
    add_unless_name(errors,
                    path + (secret->name.empty() ? ".csi.nodePublishSecretRef.name" : ".csi.name"),
                    secret->name);
}

void validate_volume_projection(const core::VolumeProjection& projection, const std::string& path,
                                FieldErrors& errors) {
  if (projection.secret) add_if_empty(errors, path + ".secret.name", projection.secret->name);
  if (projection.configMap)
    add_if_empty(errors, path + ".configMap.name", projection.configMap->name);
  if (projection.downwardAPI)
    validate_downward_files(projection.downwardAPI->items, path + ".downwardAPI", errors);
  if (projection.serviceAccountToken)
    validate_token(*projection.serviceAccountToken, path + ".serviceAccountToken", errors);
  if (projection.clusterTrustBundle)
    validate_trust_bundle_source(*projection.clusterTrustBundle, path + ".clusterTrustBundle",
                                 errors);
  if (projection.podCertificate)
    validate_certificate_source(*projection.podCertificate, path + ".podCertificate", errors);
  const auto is_set = [&](const schema::Field& field) {
    return !schema::is_zero_field(field, &projection);
  };
  if (std::ranges::count_if(core::VolumeProjection::descriptor().fields, is_set) > 1)
    errors.push_back(schema::forbidden(path, "may not specify more than 1 volume type per source"));
}

void validate_key_to_path(const core::KeyToPath& item, const std::string& path,
                          FieldErrors& errors) {
  if (!item.path.empty()) validate_written_path(item.path, path + ".path", errors);
}

}  // namespace shoal
