// The plugin ClusterSettings, which Kubernetes does not have. Some objects in kube-system configure
// all nodes, so a mistake in them is refused when it is written.

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/backup/rules/settings.hpp"
#include "actors/dns/dns_settings.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::api {
namespace {

struct SettingsObject {
  std::string_view plural, name;
  Status (*check)(const schema::Box& object, const objects::View& view);  // says what to correct
};

constexpr SettingsObject settings_objects[] = {
    {"configmaps", api_settings_name,
     [](const schema::Box& object, const objects::View& view) {
       return check_api_settings(object.as<core::ConfigMap>(), view);
     }},
    {"secrets", backup::settings_secret,
     [](const schema::Box& object, const objects::View&) -> Status {
       return backup::parse_settings(object.as<core::Secret>().data).status();
     }},
    {"configmaps", dns::settings_name,
     [](const schema::Box& object, const objects::View&) -> Status {
       return dns::parse_settings(object.as<core::ConfigMap>()).status();
     }},
};

}  // namespace

Status check_cluster_settings(AdmissionRequest& request) {
  if (request.namespace_ != "kube-system" || !request.kind.group.empty() || !request.object ||
      !request.subresource.empty())
    return {};
  for (const auto& [plural, name, check] : settings_objects) {
    if (request.kind.plural != plural || request.name != name) continue;
    if (const Status status = check(*request.object, request.view); !status.ok())
      return refuse(request, status.message());
  }
  return {};
}

}  // namespace shoal::api
