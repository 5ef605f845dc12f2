#include <algorithm>
#include <set>

#include "schema/descriptor/equal.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/signer_name.hpp"

namespace shoal {
namespace {

constexpr int64_t token_life_min_s = 600;
constexpr int64_t token_life_max_s = int64_t{1} << 32;
constexpr int32_t mode_max = 0777;

bool steps_back(std::string_view path) {
  for (size_t slash; !path.empty(); path.remove_prefix(slash)) {
    slash = std::min(path.find('/'), path.size());
    if (path.substr(0, slash) == "..") return true;
    if (slash < path.size()) ++slash;
  }
  return false;
}

void refuse_steps_back(const std::string& text, const std::string& path, Faults& faults) {
  if (steps_back(text))
    faults.push_back(schema::invalid(path, schema::quoted(text), "must not contain '..'"));
}

// File names that begin with two dots are reserved for the node's own files.
void validate_written_path(const std::string& text, const std::string& path, Faults& faults) {
  validate_relative_path(text, path, faults);
  if (text.starts_with("..") && !text.starts_with("../"))
    faults.push_back(schema::invalid(path, schema::quoted(text), "must not start with '..'"));
}

bool is_empty_dir(const schema::Field& field) {
  return field.name == "emptyDir";
}

// If there are several sources, the first one in Kubernetes' order counts; emptyDir comes first.
void validate_one_source(const core::Volume& volume, const std::string& path, Faults& faults) {
  bool given = volume.emptyDir.has_value();
  for (const schema::Field& field : core::Volume::descriptor().fields) {
    const bool source = field.type == schema::Type::structure && !is_empty_dir(field);
    if (!source || schema::is_zero_field(field, &volume)) continue;
    if (given)
      faults.push_back(schema::forbidden(join_path(path, field.name),
                                         "may not specify more than 1 volume type"));
    given = true;
  }
}

void validate_host_path(const core::HostPathVolumeSource& source, const std::string& path,
                        Faults& faults) {
  refuse_steps_back(source.path, path + ".path", faults);
}

// Like in Kubernetes, the paths of these errors contain no index.
void validate_downward_files(const std::vector<core::DownwardAPIVolumeFile>& items,
                             const std::string& path, Faults& faults) {
  for (const core::DownwardAPIVolumeFile& item : items) {
    if (item.path.empty()) faults.push_back(schema::required(path + ".path"));
    validate_written_path(item.path, path + ".path", faults);
    if (item.fieldRef)
      validate_field_path(*item.fieldRef, FieldsFor::files, path + ".fieldRef", faults);
    if (item.resourceFieldRef) {
      if (item.resourceFieldRef->containerName.empty())
        faults.push_back(schema::required(path + ".resourceFieldRef.containerName"));
      validate_resource_selector(*item.resourceFieldRef, path + ".resourceFieldRef", faults);
    }
    if (item.fieldRef && item.resourceFieldRef)
      faults.push_back(
          schema::invalid(path, "\"resource\"",
                          "fieldRef and resourceFieldRef can not be specified simultaneously"));
    if (!item.fieldRef && !item.resourceFieldRef)
      faults.push_back(schema::required(path, "one of fieldRef and resourceFieldRef is required"));
    if (item.mode && (*item.mode < 0 || *item.mode > mode_max))
      faults.push_back(
          schema::invalid(path + ".mode", std::to_string(*item.mode),
                          "must be a number between 0 and 0777 (octal), both inclusive"));
  }
}

void validate_token(const core::ServiceAccountTokenProjection& token, const std::string& path,
                    Faults& faults) {
  const int64_t life = token.expirationSeconds.value_or(token_life_min_s);
  const auto refuse = [&](const char* why) {
    faults.push_back(schema::invalid(path + ".expirationSeconds", std::to_string(life), why));
  };
  if (life < token_life_min_s) refuse("may not specify a duration less than 10 minutes");
  if (life > token_life_max_s) refuse("may not specify a duration larger than 2^32 seconds");
  if (!token.path.empty()) validate_written_path(token.path, path + ".path", faults);
}

void validate_trust_bundle_source(const core::ClusterTrustBundleProjection& source,
                                  const std::string& path, Faults& faults) {
  if (source.name && source.signerName)
    faults.push_back(schema::forbidden(path, "only one of name and signerName may be used"));
  else if (source.name.value_or("").empty() && source.signerName.value_or("").empty())
    faults.push_back(schema::required(path, "either name or signerName must be specified"));
  if (source.name && source.labelSelector)
    faults.push_back(schema::forbidden(path + ".labelSelector",
                                       "labelSelector must be unset if name is specified"));
  validate_signer_name(source.signerName.value_or(""), path + ".signerName", faults);
  validate_written_path(source.path, path + ".path", faults);
}

void validate_certificate_source(const core::PodCertificateProjection& source,
                                 const std::string& path, Faults& faults) {
  validate_signer_name(source.signerName, path + ".signerName", faults);
  const std::vector<std::string> types = {"RSA3072",   "RSA4096",   "ECDSAP256",
                                          "ECDSAP384", "ECDSAP521", "ED25519"};
  if (!source.keyType.empty() && std::ranges::count(types, source.keyType) == 0)
    faults.push_back(
        schema::not_supported(path + ".keyType", schema::quoted(source.keyType), types));
  const int32_t life_s = source.maxExpirationSeconds.value_or(pod_certificate_life_min_s);
  const int32_t allowed_s =
      std::clamp(life_s, pod_certificate_life_min_s, pod_certificate_life_max_s(source.signerName));
  if (life_s != allowed_s)
    faults.push_back(schema::invalid(path + ".maxExpirationSeconds", std::to_string(life_s),
                                     std::string("if provided, maxExpirationSeconds must be ") +
                                         (life_s < allowed_s ? ">= " : "<= ") +
                                         std::to_string(allowed_s)));
  validate_written_path(source.credentialBundlePath, path + ".credentialBundlePath", faults);
  validate_written_path(source.keyPath, path + ".keyPath", faults);
  validate_written_path(source.certificateChainPath, path + ".certificateChainPath", faults);
  if ((source.credentialBundlePath + source.keyPath + source.certificateChainPath).empty())
    faults.push_back(schema::required(
        path, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath"));
}

// The sources of a projected volume share one folder.
void validate_projected_paths(const core::ProjectedVolumeSource& volume, const std::string& path,
                              Faults& faults) {
  std::set<std::string_view> taken;
  const auto take = [&](const auto& items, const std::string& name) {
    for (const auto& item : items)
      if (!item.path.empty() && !taken.insert(item.path).second)
        faults.push_back(schema::invalid(path, schema::quoted(name.empty() ? item.path : name),
                                         "conflicting duplicate paths"));
  };
  for (const auto& source : volume.sources) {
    if (source.secret) take(source.secret->items, source.secret->name);
    if (source.configMap) take(source.configMap->items, source.configMap->name);
    if (source.downwardAPI) take(source.downwardAPI->items, "");
  }
}

void require(const std::string& text, const std::string& path, Faults& faults) {
  if (text.empty()) faults.push_back(schema::required(path));
}

}  // namespace

void validate_relative_path(const std::string& text, const std::string& path, Faults& faults) {
  if (text.starts_with('/'))
    faults.push_back(schema::invalid(path, schema::quoted(text), "must be a relative path"));
  refuse_steps_back(text, path, faults);
}

void validate_volume(const core::Volume& volume, const std::string& path, Faults& faults) {
  validate_one_source(volume, path, faults);
  if (volume.hostPath) validate_host_path(*volume.hostPath, path + ".hostPath", faults);
  if (volume.emptyDir && volume.emptyDir->sizeLimit && volume.emptyDir->sizeLimit->sign() < 0)
    faults.push_back(schema::forbidden(path + ".emptyDir.sizeLimit",
                                       "SizeLimit field must be a valid resource quantity"));
  if (volume.secret) require(volume.secret->secretName, path + ".secret.secretName", faults);
  if (volume.configMap) require(volume.configMap->name, path + ".configMap.name", faults);
  if (volume.nfs && !volume.nfs->path.empty() && !volume.nfs->path.starts_with('/'))
    faults.push_back(schema::invalid(path + ".nfs.path", schema::quoted(volume.nfs->path),
                                     "must be an absolute path"));
  if (volume.downwardAPI)
    validate_downward_files(volume.downwardAPI->items, path + ".downwardAPI", faults);
  if (volume.ephemeral && !volume.ephemeral->volumeClaimTemplate)
    faults.push_back(schema::required(path + ".ephemeral.volumeClaimTemplate"));
  if (volume.projected) validate_projected_paths(*volume.projected, path + ".projected", faults);
  if (volume.csi && volume.csi->nodePublishSecretRef)
    add_unless_name(faults, path + ".csi.nodePublishSecretRef.name",
                    volume.csi->nodePublishSecretRef->name);
}

void validate_volume_projection(const core::VolumeProjection& projection, const std::string& path,
                                Faults& faults) {
  if (projection.secret) require(projection.secret->name, path + ".secret.name", faults);
  if (projection.configMap) require(projection.configMap->name, path + ".configMap.name", faults);
  if (projection.downwardAPI)
    validate_downward_files(projection.downwardAPI->items, path + ".downwardAPI", faults);
  if (projection.serviceAccountToken)
    validate_token(*projection.serviceAccountToken, path + ".serviceAccountToken", faults);
  if (projection.clusterTrustBundle)
    validate_trust_bundle_source(*projection.clusterTrustBundle, path + ".clusterTrustBundle",
                                 faults);
  if (projection.podCertificate)
    validate_certificate_source(*projection.podCertificate, path + ".podCertificate", faults);
}

void validate_key_to_path(const core::KeyToPath& item, const std::string& path, Faults& faults) {
  if (!item.path.empty()) validate_written_path(item.path, path + ".path", faults);
}

}  // namespace shoal
