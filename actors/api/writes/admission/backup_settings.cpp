// The plugin BackupSettings, which Kubernetes does not have. Whoever chooses the recovery key and
// the bucket gets the keys of the cluster, so permissions for Secrets are not enough. The
// right to annotate a pod must not become the right to run a command in it.

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "actors/cluster/backup/rules/settings.hpp"
#include "actors/cluster/backup/rules/volume_names.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::api {
namespace {

template <class T>
bool changes_content(const AdmissionRequest& request) {
  if (!request.updates<T>()) return true;
  const T &before = request.old->as<T>(), &after = request.object->as<T>();
  return before.data != after.data || before.immutable != after.immutable;
}

bool changes_backups(const AdmissionRequest& request) {
  if (request.namespace_ != backup::objects_namespace || !request.kind.group.empty()) return false;
  if (request.kind.plural == "configmaps")
    return (request.name == backup::status_config_map ||
            request.name.starts_with(backup::repository_prefix)) &&
           changes_content<core::ConfigMap>(request);
  return request.kind.plural == "secrets" &&
         (request.name == backup::settings_secret || request.name == backup::key_secret) &&
         changes_content<core::Secret>(request);
}

// Updates of the status can change annotations too. plan_binding() checks those of bindings.
bool changes_backup_command(const AdmissionRequest& request) {
  if (!request.old || !request.object || !request.object->is<core::Pod>()) return false;
  const auto command_in = [](const schema::Box& pod) {
    const auto* text = pod.as<core::Pod>().metadata.annotations.get(backup::command_annotation);
    return text ? std::optional(*text) : std::nullopt;
  };
  return command_in(*request.old) != command_in(*request.object);
}

bool is_by_a_node(const WriteContext& context) {
  return !context.by_client && context.caller.user == "system:serviceaccount:kube-system:" +
                                                          std::string(backup::writer_name) +
                                                          "-controller";
}

}  // namespace

Status check_backup_settings(AdmissionRequest& request) {
  if (changes_backup_command(request))
    return refuse(
        request, "the annotation shoal.dev/backup-command cannot be changed; create the pod again");
  if (!changes_backups(request) || is_by_a_node(request.context)) return {};
  const Status allowed = check_administrator(request.view, request.context.caller);
  return allowed.ok() ? Status() : refuse(request, allowed.message());
}

}  // namespace shoal::api
