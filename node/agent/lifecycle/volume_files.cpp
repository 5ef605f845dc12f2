#include "node/agent/lifecycle/volume_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "node/agent/lifecycle/environment.hpp"
#include "schema/base/text.hpp"

namespace shoal::agent {
namespace {

// Returns a relative path without empty and "." parts, or nothing if it could leave the folder that
// it will be appended to.
std::optional<std::string> inner_path(std::string_view path) {
  if (path.starts_with('/') || path.find('\0') != path.npos) return std::nullopt;
  std::string clean;
  for (size_t begin = 0, end = 0; begin < path.size(); begin = end + 1) {
    end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    if (part == "..") return std::nullopt;
    if (!part.empty() && part != ".") clean.append(clean.empty() ? "" : "/").append(part);
  }
  return clean;
}

// Returns the user of all containers, or nothing if they differ or one of them names none.
std::optional<uint32_t> common_user(const core::PodSpec& spec) {
  const auto& all = spec.securityContext;
  std::optional<int64_t> user;
  for (const auto* list : {&spec.initContainers, &spec.containers}) {
    for (const auto& container : *list) {
      const auto& own = container.securityContext;
      const auto runs_as = own && own->runAsUser   ? own->runAsUser
                           : all && all->runAsUser ? all->runAsUser
                                                   : std::nullopt;
      if (!runs_as || (user && *user != *runs_as)) return std::nullopt;
      user = runs_as;
    }
  }
  return user ? std::optional(static_cast<uint32_t>(*user)) : std::nullopt;
}

using Pieces = api::StringMap<std::string>;

constexpr size_t path_bytes_max = 4096, name_bytes_max = 255;  // of Linux

bool is_too_long(std::string_view path) {
  const auto is_long = [](std::string_view name) { return name.size() > name_bytes_max; };
  return path.size() > path_bytes_max || std::ranges::any_of(split_at(path, '/'), is_long);
}

// The total size of the pod's volumes so far. Each volume may repeat the same ConfigMap.
struct PodFiles {
  size_t bytes = 0;
  size_t count = 0;  // of files and folders
};

// If several files have the same path, the last one is used.
void sort_files(std::vector<VolumeFile>& files) {
  std::ranges::reverse(files);
  std::ranges::stable_sort(files, {}, &VolumeFile::path);
  files.erase(std::ranges::unique(files, {}, &VolumeFile::path).begin(), files.end());
}

class FilesOf {
 public:
  FilesOf(const core::Pod& pod, const Sources& sources, VolumePlan& plan, PodFiles& taken,
          uint32_t mode)
      : pod_(pod), sources_(sources), plan_(plan), taken_(taken), mode_(mode) {}

  Status config_map(const std::string& name, const std::vector<core::KeyToPath>& items,
                    bool optional) {
    auto map = sources_.config_map(name);
    if (!map) return optional ? Status() : missing("configmap", name);
    return add(map->data, map->binaryData, items, optional,
               "configmap references non-existent config key: ");
  }
  Status secret(const std::string& name, const std::vector<core::KeyToPath>& items, bool optional) {
    plan_.secret = true;
    auto secret = sources_.secret(name);
    if (!secret) return optional ? Status() : missing("secret", name);
    return add(secret->data, {}, items, optional, "references non-existent secret key: ");
  }
  Status token(const core::ServiceAccountTokenProjection& wanted) {
    if (!sources_.token) return {Code::unavailable, "this node issues no tokens"};
    plan_.secret = true;
    auto token = sources_.token(wanted);
    if (!token.ok())
      return {token.status().code(), "failed to fetch token: " + token.status().message()};
    return put_private(wanted.path, std::move(*token));
  }
  Status certificate(const core::PodCertificateProjection& wanted) {
    plan_.secret = true;
    SHOAL_ASSIGN(Credentials issued, sources_.credentials(wanted));
    for (const auto& [path, content] :
         {std::pair(wanted.credentialBundlePath, issued.key + issued.chain),
          {wanted.keyPath, issued.key},
          {wanted.certificateChainPath, issued.chain}})
      if (!path.empty()) SHOAL_TRY(put_private(path, content));
    return {};
  }
  Status trust_bundle(const core::ClusterTrustBundleProjection& wanted) {
    SHOAL_ASSIGN(std::string text, sources_.trust_bundle(wanted));
    return put_private(wanted.path, std::move(text));
  }
  Status downward(const std::vector<core::DownwardAPIVolumeFile>& items) {
    for (const auto& item : items) {
      Result<std::string> text = Status(Code::invalid, "downwardAPI: no source for " + item.path);
      if (item.fieldRef) text = field_text(pod_, sources_, item.fieldRef->fieldPath);
      if (item.resourceFieldRef) text = resource_text(pod_, sources_, "", *item.resourceFieldRef);
      if (!text.ok()) return text.status();
      SHOAL_TRY(put(item.path, std::move(*text), item.mode));
    }
    return {};
  }

 private:
  // With a user or group of their own, the pod's programs can read the file, and others cannot.
  Status put_private(const std::string& path, std::string content) {
    const auto& context = pod_.spec.securityContext;
    const auto user = common_user(pod_.spec);
    const bool is_private = user || (context && context->fsGroup);
    return put(path, std::move(content), is_private ? std::optional<int32_t>(0600) : std::nullopt,
               user);
  }
  Status add(const Pieces& texts, const Pieces& binary, const std::vector<core::KeyToPath>& items,
             bool optional, const char* complaint) {
    if (items.empty())
      for (const Pieces* all : {&texts, &binary})
        for (const auto& [key, value] : *all) SHOAL_TRY(put(key, value, std::nullopt));
    for (const auto& item : items) {
      const auto* value = binary.contains(item.key) ? binary.get(item.key) : texts.get(item.key);
      if (!value && optional) continue;
      if (!value) return {Code::not_found, complaint + item.key};
      SHOAL_TRY(put(item.path, *value, item.mode));
    }
    return {};
  }
  Status put(const std::string& path, std::string content, std::optional<int32_t> mode,
             std::optional<uint32_t> owner = std::nullopt) {
    if (is_too_long(path))
      return {Code::invalid, "path is too long: " + path.substr(0, 64) + "..."};
    const auto inner = inner_path(path);
    if (!inner) return {Code::invalid, "path leaves the volume: " + path};
    if (inner->empty() || inner->starts_with(".."))
      return {Code::invalid, "path is reserved: " + path};
    bytes_ += content.size();
    taken_.bytes += content.size() + inner->size();
    taken_.count += 1 + static_cast<size_t>(std::ranges::count(*inner, '/'));
    if (bytes_ > volume_bytes_max) return {Code::too_large, "the volume's files are too large"};
    if (taken_.bytes > pod_volume_bytes_max || taken_.count > pod_volume_files_max)
      return {Code::too_large, "the files of the pod's volumes are too many or too large"};
    plan_.files.push_back({*inner, std::move(content),
                           static_cast<uint32_t>(mode.value_or(static_cast<int32_t>(mode_))) & 0777,
                           owner});
    return {};
  }
  static Status missing(const char* kind, const std::string& name) {
    return {Code::not_found, fmt::format("{} \"{}\" not found", kind, name)};
  }

  const core::Pod& pod_;
  const Sources& sources_;
  VolumePlan& plan_;
  PodFiles& taken_;
  uint32_t mode_;
  size_t bytes_ = 0;
};

Status plan_projected(FilesOf& files, const core::Volume& volume) {
  for (const auto& source : volume.projected->sources) {
    if (source.serviceAccountToken) SHOAL_TRY(files.token(*source.serviceAccountToken));
    if (source.configMap)
      SHOAL_TRY(files.config_map(source.configMap->name, source.configMap->items,
                                 source.configMap->optional.value_or(false)));
    if (source.secret)
      SHOAL_TRY(files.secret(source.secret->name, source.secret->items,
                             source.secret->optional.value_or(false)));
    if (source.downwardAPI) SHOAL_TRY(files.downward(source.downwardAPI->items));
    if (source.clusterTrustBundle) SHOAL_TRY(files.trust_bundle(*source.clusterTrustBundle));
    if (source.podCertificate) SHOAL_TRY(files.certificate(*source.podCertificate));
  }
  return {};
}

Status plan_volume(const core::Pod& pod, const core::Volume& volume, const Sources& sources,
                   VolumePlan& plan, PodFiles& taken) {
  auto files = [&](const std::optional<int32_t>& mode) {
    plan.kind = VolumePlan::Kind::files;
    plan.parent = parent_folder_of(volume);
    return FilesOf(pod, sources, plan, taken, static_cast<uint32_t>(mode.value_or(0644)));
  };
  if (const auto& v = volume.emptyDir) {
    if (v->medium.starts_with("HugePages")) return {Code::invalid, "huge pages are not supported"};
    plan.in_memory = v->medium == "Memory";
    if (v->sizeLimit) plan.size_limit_bytes = v->sizeLimit->value();
    return {};
  }
  if (volume.hostPath) {
    plan.kind = VolumePlan::Kind::host_path;
    plan.host_path = volume.hostPath->path;
    plan.host_path_type = volume.hostPath->type.value_or("");
    return {};
  }
  if (volume.image && sources.runs_images) {
    plan.kind = VolumePlan::Kind::image;
    plan.read_only = true;
    return {};
  }
  if (const auto& v = volume.configMap)
    return files(v->defaultMode).config_map(v->name, v->items, v->optional.value_or(false));
  if (const auto& v = volume.secret)
    return files(v->defaultMode).secret(v->secretName, v->items, v->optional.value_or(false));
  if (const auto& v = volume.downwardAPI) return files(v->defaultMode).downward(v->items);
  if (const auto& v = volume.projected) {
    auto projected = files(v->defaultMode);
    return plan_projected(projected, volume);
  }
  if ((volume.persistentVolumeClaim || volume.ephemeral || volume.csi || volume.nfs) &&
      sources.plan_claim)
    return sources.plan_claim(pod, volume, plan);
  return {Code::invalid, "this kind of volume is not supported"};
}

// Members of the group can read what is in the volume, whatever mode was asked for.
void set_group(VolumePlan& plan, uint32_t group) {
  plan.group = group;
  for (auto& file : plan.files) file.mode |= 0440;
}

// Variables may be secret, so errors show the expression instead of its value.
Result<std::string> sub_path(const core::VolumeMount& mount, Variables& variables) {
  // An empty variable would mount the parent folder, which contains the data of other containers.
  if (const auto name = variables.first_without_value(mount.subPathExpr))
    return Status(Code::invalid, "missing value for " + *name);
  const auto sub = inner_path(mount.subPath + variables.expand(mount.subPathExpr));
  SHOAL_TRY(variables.status());
  if (sub && sub->size() > path_bytes_max)
    return Status(Code::invalid, "subPath is too long: " + mount.subPath + mount.subPathExpr);
  if (!sub)
    return Status(Code::invalid, "subPath leaves the volume: " + mount.subPath + mount.subPathExpr);
  return sub->empty() ? "" : "/" + *sub;
}

}  // namespace

Result<std::vector<VolumePlan>> plan_volumes(const core::Pod& pod, const Sources& sources) {
  std::vector<VolumePlan> plans;
  PodFiles taken;
  for (const auto& volume : pod.spec.volumes) {
    VolumePlan plan;
    plan.name = volume.name;
    if (Status status = plan_volume(pod, volume, sources, plan, taken); !status.ok()) {
      plan.outdated = fmt::format("MountVolume.SetUp failed for volume \"{}\" : {}", volume.name,
                                  status.message());
      if (!sources.volumes_exist || plan.kind != VolumePlan::Kind::files)
        return Status(status.code(), plan.outdated, status.details());
    }
    sort_files(plan.files);
    const auto& context = pod.spec.securityContext;
    if (context && context->fsGroup && plan.kind != VolumePlan::Kind::host_path)
      set_group(plan, static_cast<uint32_t>(*context->fsGroup));
    // The tokens of a running pod must not wait for a walk through its persistent volumes.
    if (sources.volumes_exist && plan.kind == VolumePlan::Kind::persistent) plan.group.reset();
    // The tokens must also not expire because a host path has disappeared.
    if (sources.volumes_exist && plan.kind == VolumePlan::Kind::host_path)
      plan.host_path_type.clear();
    plan.check_all_files =
        plan.group && !sources.volumes_exist && context->fsGroupChangePolicy != "OnRootMismatch";
    plans.push_back(std::move(plan));
  }
  return plans;
}

const char* parent_folder_of(const core::Volume& volume) {
  if (volume.configMap) return "volumes/kubernetes.io~configmap";
  if (volume.secret) return "volumes/kubernetes.io~secret";
  if (volume.downwardAPI) return "volumes/kubernetes.io~downward-api";
  return volume.projected ? "volumes/kubernetes.io~projected" : empty_dir_volumes;
}

std::string volume_path(const VolumePlan& plan, const std::string& pod_dir) {
  if (!plan.host_path.empty()) return plan.host_path;
  return pod_dir + "/" + plan.parent + "/" + plan.name;
}

Result<std::vector<runtime::Mount>> mounts_of(const core::Container& container,
                                              const std::vector<VolumePlan>& plans,
                                              const std::string& pod_dir,
                                              const runtime::Pairs& environment) {
  std::vector<runtime::Mount> mounts;
  Variables variables(environment);
  for (const auto& mount : container.volumeMounts) {
    auto plan = std::find_if(plans.begin(), plans.end(),
                             [&](const VolumePlan& p) { return p.name == mount.name; });
    if (plan == plans.end())
      return Status(Code::invalid,
                    fmt::format("no volume \"{}\" for {}", mount.name, mount.mountPath));
    SHOAL_ASSIGN(auto sub, sub_path(mount, variables));
    bool read_only = mount.readOnly || plan->read_only || plan->kind == VolumePlan::Kind::files;
    std::string at = mount.mountPath.starts_with('/') ? mount.mountPath : "/" + mount.mountPath;
    // Runtimes refuse "..". In the root folder, it means that folder.
    if (at.find("..") != at.npos) at = std::filesystem::path(at).lexically_normal();
    mounts.push_back({volume_path(*plan, pod_dir) + sub, std::move(at), read_only});
    mounts.back().sub_path = sub;
    mounts.back().volume = plan->name;
    mounts.back().recursive_read_only = mount.recursiveReadOnly.value_or("Disabled") != "Disabled";
    if (plan->kind == VolumePlan::Kind::image) mounts.back().image = plan->name;
    using enum runtime::Mount::Propagation;
    if (mount.mountPropagation == "HostToContainer") mounts.back().propagation = to_container;
    if (mount.mountPropagation == "Bidirectional") mounts.back().propagation = both;
  }
  return mounts;
}

}  // namespace shoal::agent
