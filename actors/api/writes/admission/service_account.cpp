// The plugin ServiceAccount. Every pod runs as a service account of its namespace. Unless this is
// disabled, the account's token is mounted into its containers.

#include <algorithm>
#include <set>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/base/random.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/volume.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view token_mount_path = "/var/run/secrets/kubernetes.io/serviceaccount";
constexpr std::string_view volume_prefix = "kube-api-access-";
constexpr size_t suffix_length = 5;
// Slightly more than an hour, because some clients rely on a full hour.
constexpr int64_t token_seconds = 3607;
constexpr int32_t file_mode = 0644;

// A reference of a pod to a Secret, with the words that introduce it in a message.
struct SecretUse {
  std::string name, place;
};

template <class Containers>
void add_uses(const Containers& containers, const std::string& what, std::vector<SecretUse>& uses) {
  for (const auto& container : containers) {
    const std::string start = what + " " + container.name + " with ";
    for (const auto& variable : container.env)
      if (variable.valueFrom && variable.valueFrom->secretKeyRef)
        uses.push_back({variable.valueFrom->secretKeyRef->name,
                        start + "envVar " + variable.name + " referencing"});
    for (const auto& source : container.envFrom)
      if (source.secretRef) uses.push_back({source.secretRef->name, start + "envFrom referencing"});
  }
}

std::vector<SecretUse> secret_uses(const core::PodSpec& spec) {
  std::vector<SecretUse> uses;
  for (const auto& volume : spec.volumes)
    if (volume.secret) uses.push_back({volume.secret->secretName, "volume with"});
  add_uses(spec.initContainers, "init container", uses);
  add_uses(spec.containers, "container", uses);
  return uses;
}

bool limits_secrets(const core::ServiceAccount& account) {
  constexpr std::string_view truths[] = {"1", "t", "T", "true", "TRUE", "True"};
  const auto* value = account.metadata.annotations.get("kubernetes.io/enforce-mountable-secrets");
  return value && std::ranges::count(truths, *value) != 0;
}

template <class References>
std::set<std::string_view> names_of(const References& references) {
  std::set<std::string_view> names;
  for (const auto& reference : references) names.insert(reference.name);
  return names;
}

// A mirror pod represents a pod that a node runs on its own, so it must not get any credentials.
Status check_mirror(const AdmissionRequest& request, const core::Pod& pod) {
  if (!pod.spec.serviceAccountName.empty())
    return refuse(request, "a mirror pod may not reference service accounts");
  constexpr const char* no_secrets = "a mirror pod may not reference secrets";
  if (!secret_uses(pod.spec).empty() || !pod.spec.imagePullSecrets.empty())
    return refuse(request, no_secrets);
  for (const auto& volume : pod.spec.volumes) {
    if (!volume.projected) continue;
    for (const auto& source : volume.projected->sources) {
      if (source.secret) return refuse(request, no_secrets);
      if (source.serviceAccountToken)
        return refuse(request, "a mirror pod may not use ServiceAccountToken volume projections");
    }
  }
  return {};
}

bool mounts_token(const core::Container& container) {
  return std::any_of(container.volumeMounts.begin(), container.volumeMounts.end(),
                     [](const auto& mount) { return mount.mountPath == token_mount_path; });
}

core::Volume token_volume(std::string name) {
  core::Volume volume;
  volume.name = std::move(name);
  auto& projected = volume.projected.emplace();
  projected.defaultMode = file_mode;
  auto& token = projected.sources.emplace_back().serviceAccountToken.emplace();
  token.expirationSeconds = token_seconds;
  token.path = "token";
  auto& root = projected.sources.emplace_back().configMap.emplace();
  root.name = "kube-root-ca.crt";
  auto& certificate = root.items.emplace_back();
  certificate.key = "ca.crt";
  certificate.path = "ca.crt";
  auto& namespace_ = projected.sources.emplace_back().downwardAPI.emplace().items.emplace_back();
  namespace_.path = "namespace";
  auto& field = namespace_.fieldRef.emplace();
  field.apiVersion = "v1";
  field.fieldPath = "metadata.namespace";
  return volume;
}

void mount_token(Seed seed, core::PodSpec& spec) {
  auto found = std::find_if(spec.volumes.begin(), spec.volumes.end(), [](const auto& volume) {
    return volume.name.starts_with(volume_prefix);
  });
  bool there = found != spec.volumes.end();
  std::string name =
      there ? found->name : std::string(volume_prefix) + Random(seed).suffix(suffix_length);
  bool mounted = false;
  for (auto* containers : {&spec.initContainers, &spec.containers}) {
    for (auto& container : *containers) {
      if (mounts_token(container)) continue;
      auto& mount = container.volumeMounts.emplace_back();
      mount.name = name;
      mount.readOnly = true;
      mount.mountPath = token_mount_path;
      mounted = true;
    }
  }
  if (mounted && !there) spec.volumes.push_back(token_volume(std::move(name)));
}

}  // namespace

Status set_service_account(AdmissionRequest& request) {
  if (!request.creates<core::Pod>()) return {};
  auto& pod = request.object->as<core::Pod>();
  auto& spec = pod.spec;
  if (pod.metadata.annotations.contains(mirror_annotation)) return check_mirror(request, pod);
  if (spec.serviceAccountName.empty()) spec.serviceAccountName = "default";
  spec.serviceAccount = spec.serviceAccountName;
  const auto account =
      request.view.get<core::ServiceAccount>(request.namespace_, spec.serviceAccountName);
  if (!account) {
    const std::string name = schema::quoted(spec.serviceAccountName);
    const auto wrong = schema::check_path_segment(spec.serviceAccountName);
    return refuse(request,
                  "error looking up service account " + std::string(request.namespace_) + "/" +
                      spec.serviceAccountName + ": " +
                      (wrong.empty() ? "serviceaccount " + name + " not found"
                                     : "invalid resource name " + name + ": [" + wrong[0] + "]"));
  }
  const auto wanted = spec.automountServiceAccountToken ? spec.automountServiceAccountToken
                                                        : account->automountServiceAccountToken;
  if (wanted.value_or(true)) mount_token(request.context.seed, spec);
  if (spec.imagePullSecrets.empty()) spec.imagePullSecrets = account->imagePullSecrets;
  return {};
}

Status check_mountable_secrets(AdmissionRequest& request) {
  const bool is_new = request.creates<core::Pod>();
  if (!is_new && (request.subresource != "ephemeralcontainers" || !request.object)) return {};
  const auto& spec = request.object->as<core::Pod>().spec;
  const auto account =
      request.view.get<core::ServiceAccount>(request.namespace_, spec.serviceAccountName);
  if (!account || !limits_secrets(*account)) return {};
  const auto refuse_use = [&](const std::string& field, const std::string& name, const char* what) {
    return refuse(request, field + "=" + schema::quoted(name) +
                               " is not allowed because service account " +
                               spec.serviceAccountName + " does not reference that " + what);
  };
  std::vector<SecretUse> uses = is_new ? secret_uses(spec) : std::vector<SecretUse>();
  add_uses(spec.ephemeralContainers, "ephemeral container", uses);
  const auto secrets = names_of(account->secrets),
             pull_secrets = names_of(account->imagePullSecrets);
  for (const SecretUse& use : uses)
    if (!secrets.contains(use.name))
      return refuse_use(use.place + " secret.secretName", use.name, "secret");
  for (size_t i = 0; is_new && i < spec.imagePullSecrets.size(); ++i)
    if (const std::string& name = spec.imagePullSecrets[i].name; !pull_secrets.contains(name))
      return refuse_use("imagePullSecrets[" + std::to_string(i) + "].name", name,
                        "imagePullSecret");
  return {};
}

}  // namespace shoal::api
