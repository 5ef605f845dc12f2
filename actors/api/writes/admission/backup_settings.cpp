// The plugin BackupSettings, which Kubernetes does not have. Whoever chooses the recovery key and
// the bucket gets the keys of the cluster, so permissions for Secrets are not enough.

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "actors/cluster/backup/rules/settings.hpp"
#include "schema/kinds/core/core.hpp"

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
    return request.name == backup::status_config_map && changes_content<core::ConfigMap>(request);
  return request.kind.plural == "secrets" &&
         (request.name == backup::settings_secret || request.name == backup::key_secret) &&
         changes_content<core::Secret>(request);
}

bool is_by_a_node(const WriteContext& context) {
  return !context.by_client && context.caller.user == "system:serviceaccount:kube-system:" +
                                                          std::string(backup::writer_name) +
                                                          "-controller";
}

}  // namespace

Status check_backup_settings(AdmissionRequest& request) {
  if (!changes_backups(request) || is_by_a_node(request.context)) return {};
  const Status allowed = check_administrator(request.view, request.context.caller);
  return allowed.ok() ? Status() : refuse(request, allowed.message());
}

}  // namespace shoal::api
