// Warnings about the files that a volume makes from objects of the API.

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_warnings.hpp"

namespace shoal {
namespace {

// Each file is compared with all earlier ones, so only the first ones are checked.
constexpr size_t compared_files_max = 128;
constexpr size_t overlaps_max = 64;

struct VolumeFile {
  std::string folder;  // the path with one slash at its end
  std::string shown;
};
using VolumeFiles = std::vector<VolumeFile>;

// `source` is empty if the volume has only one.
void add_file(std::string path, const std::string& source, VolumeFiles& files) {
  path.erase(path.find_last_not_of('/') + 1);
  if (path.empty() || files.size() == compared_files_max) return;
  files.push_back({path + "/", schema::quoted(path) + (source.empty() ? "" : " (" + source + ")")});
}

template <class Items>
void add_files(const Items& items, const std::string& source, VolumeFiles& files) {
  for (const auto& item : items) add_file(item.path, source, files);
}

void add_projected(const core::VolumeProjection& source, VolumeFiles& files) {
  if (const auto& map = source.configMap)
    add_files(map->items, "ConfigMap " + schema::quoted(map->name), files);
  if (const auto& secret = source.secret)
    add_files(secret->items, "Secret " + schema::quoted(secret->name), files);
  if (source.downwardAPI) add_files(source.downwardAPI->items, "DownwardAPI", files);
  if (const auto& token = source.serviceAccountToken)
    add_file(token->path, "ServiceAccountToken", files);
  if (const auto& bundle = source.clusterTrustBundle)
    add_file(bundle->path,
             "ClusterTrustBundle " +
                 schema::quoted(bundle->name.value_or(bundle->signerName.value_or(""))),
             files);
  if (const auto& certificate = source.podCertificate) {
    add_file(certificate->certificateChainPath, "PodCertificate chain", files);
    add_file(certificate->keyPath, "PodCertificate key", files);
    add_file(certificate->credentialBundlePath, "PodCertificate credential bundle", files);
  }
}

}  // namespace

void warn_of_overlaps(const core::Volume& volume, std::vector<std::string>& warnings) {
  VolumeFiles files;
  std::string subject = "volume " + schema::quoted(volume.name) + " (";
  if (volume.configMap) {
    subject += "ConfigMap " + schema::quoted(volume.configMap->name);
    add_files(volume.configMap->items, "", files);
  } else if (volume.secret) {
    subject += "Secret " + schema::quoted(volume.secret->secretName);
    add_files(volume.secret->items, "", files);
  } else if (volume.downwardAPI) {
    subject += "DownwardAPI";
    add_files(volume.downwardAPI->items, "", files);
  } else if (volume.projected) {
    subject += "Projected";
    for (const auto& source : volume.projected->sources) add_projected(source, files);
    if (std::ranges::count(volume.projected->sources, core::VolumeProjection()) != 0)
      warnings.push_back(subject + ") has no sources provided");
  }
  for (size_t i = 0; i < files.size(); ++i)
    for (size_t k = 0; k < i && warnings.size() < overlaps_max; ++k)
      if (files[i].folder.starts_with(files[k].folder) ||
          files[k].folder.starts_with(files[i].folder))
        warnings.push_back(subject + "): overlapping paths: " + files[i].shown + " with " +
                           files[k].shown);
}

}  // namespace shoal
