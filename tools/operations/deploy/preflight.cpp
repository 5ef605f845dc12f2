#include "tools/operations/deploy/steps.hpp"

#include <fmt/format.h>

#include "node/runtime/images/rules/versions.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"
#include "tools/operations/push/push.hpp"

namespace shoal::deploy {
namespace {

bool is_deployed(const json::Value& object) {
  return json::at(json::at(object, {"metadata", "labels"}), manager_label) == manager_name;
}

Status check_existing(const json::Value& existing, Application& application,
                      ExplicitOptions explicit_options) {
  const std::string_view kind = json::at(existing, "kind").text_or_empty();
  if (!is_deployed(existing))
    return {Code::already_exists,
            fmt::format("the {} {} exists, and `shoal deploy` has not created it. Choose another "
                        "name with --app",
                        kind, application.name)};
  const json::Value& replicas = json::at(existing, {"spec", "replicas"});
  if (!explicit_options.replicas && application.volume_path.empty() && replicas.is_integer() &&
      replicas.integer() > 0)
    application.replicas = int(replicas.integer());
  return {};
}

// The host identifies an application, whatever the name of its image is.
void choose_name(const json::Value& ingresses, Application& application) {
  bool is_taken = false;
  for (const json::Value& ingress : json::list_at(ingresses, "items")) {
    if (json::at(ingress, {"metadata", "namespace"}) != application.namespace_ ||
        !is_deployed(ingress))
      continue;
    const std::string_view name = json::at(ingress, {"metadata", "name"}).text_or_empty();
    for (const json::Value& rule : json::list_at(json::at(ingress, "spec"), "rules"))
      if (json::at(rule, "host") == application.host) return (void)(application.name = name);
    is_taken |= name == application.name;
  }
  if (is_taken) application.name = application_name({.path = application.host});
}

bool runs_repository(const json::Value& deployment, const std::string& image) {
  const auto wanted = oci::parse_name(image);
  for (const auto& each :
       json::list_at(json::at(deployment, {"spec", "template", "spec"}), "containers")) {
    const auto present = oci::parse_name(json::at(each, "image").text_or_empty());
    if (wanted.ok() && present.ok() && oci::repository_fit(*wanted, *present) == oci::Fit::exact)
      return true;
  }
  return false;
}

// Unrelated images can have the same name, and an internal program must not become public.
Status check_exposure(const ClusterApi& api, const Application& application) {
  SHOAL_ASSIGN(const json::Value deployment, get_object(api, deployment_path(application)));
  if (runs_repository(deployment, application.image)) return {};
  const auto ingress = get_object(api, ingress_path(application));
  if (deployment.is_null() && ingress.status().code() == Code::forbidden) return {};
  SHOAL_TRY(ingress);
  const bool is_public = !ingress->is_null();
  if (is_public != application.host.empty() || (!is_public && deployment.is_null())) return {};
  return {Code::already_exists,
          fmt::format("the application {0} exists {1} a host, and does not run this image. Choose "
                      "another name with --app, or replace it with --app {0}",
                      application.name, is_public ? "with" : "without")};
}

// Ingresses of one namespace can share a host if their paths differ.
bool takes_host(const json::Value& ingress, const Application& application) {
  const bool is_near = json::at(ingress, {"metadata", "namespace"}) == application.namespace_;
  if (is_near && json::at(ingress, {"metadata", "name"}) == application.name) return false;
  for (const json::Value& rule : json::list_at(json::at(ingress, "spec"), "rules")) {
    if (json::at(rule, "host") != application.host) continue;
    if (!is_near) return true;
    for (const json::Value& path : json::list_at(json::at(rule, "http"), "paths"))
      if (json::at(path, "path") == "/") return true;
  }
  return false;
}

// Returns those of all namespaces if the user may list them.
Result<json::Value> list_ingresses(const ClusterApi& api, const Application& application) {
  if (application.host.empty()) return json::Value();
  const std::string group = "/apis/networking.k8s.io/v1/";
  const auto all = get_object(api, group + "ingresses");
  if (all.status().code() != Code::forbidden) return all;
  return get_object(api, group + "namespaces/" + application.namespace_ + "/ingresses");
}

Status check_host(const json::Value& ingresses, const Application& application) {
  for (const json::Value& ingress : json::list_at(ingresses, "items"))
    if (takes_host(ingress, application))
      return {
          Code::already_exists,
          fmt::format("the Ingress {}/{} already serves {}. Delete it, or choose another --host",
                      json::at(ingress, {"metadata", "namespace"}).text_or_empty(),
                      json::at(ingress, {"metadata", "name"}).text_or_empty(), application.host)};
  return {};
}

// A claim that was restored has no labels, but its Deployment mounts it.
Status complete_volume(const ClusterApi& api, Application& application) {
  SHOAL_ASSIGN(const json::Value deployment, get_object(api, deployment_path(application)));
  bool is_mounted = false;
  for (const auto& volume : json::list_at(deployment, {"spec", "template", "spec", "volumes"}))
    is_mounted |= json::at(volume, "name") == volume_name;
  if (application.volume_path.empty()) {
    if (!is_mounted) return {};
    return {
        Code::conflict,
        application.name + " has a volume. Repeat its --volume, or delete the Deployment first"};
  }
  SHOAL_ASSIGN(const json::Value claim, get_object(api, claim_path(application)));
  if (!claim.is_null()) {
    application.volume_class = json::text_at(claim, {"spec", "storageClassName"});
    if (is_mounted || is_deployed(claim)) return {};
    return {
        Code::already_exists,
        fmt::format("the claim {0} exists, and `shoal deploy` has not created it. To use it, "
                    "run `kubectl -n {1} label pvc {0} {2}={3}`",
                    application.claim_name(), application.namespace_, manager_label, manager_name)};
  }
  const auto found = get_object(api, "/apis/storage.k8s.io/v1/storageclasses/replicated");
  if (found.status().code() != Code::forbidden) SHOAL_TRY(found);
  if (found.ok() && !found->is_null())
    application.volume_class = replicated::pool_name;
  else
    api.say(fmt::format(
        "note: {}, so the volume gets the default class, and may depend on one node",
        found.ok() ? "`shoal storage enable` has not run" : "you may not read StorageClasses"));
  return {};
}

void pin_pushed_image(const ClusterApi& api, Application& application) {
  const auto name = oci::parse_name(application.image);
  if (!name.ok() || !name->digest.empty()) return;
  // A user who may not list the images deploys the tag.
  for (const auto& namespace_ : {application.namespace_, std::string(images::shared_namespace)}) {
    const auto view = push::pushed_images(api, namespace_);
    if (!view.ok()) return;
    if (const auto version = images::find_pushed(*view, namespace_, *name))
      return (void)(application.image = name->text() + "@" + version->spec.digest);
  }
}

}  // namespace

Result<json::Value> get_object(const ClusterApi& api, const std::string& url) {
  const auto text = api.send("GET", url, "");
  if (text.status().code() == Code::not_found) return json::Value();
  SHOAL_TRY(text);
  return json::parse(*text);
}

Status complete_application(const ClusterApi& api, Application& application,
                            ExplicitOptions explicit_options) {
  SHOAL_ASSIGN(const json::Value ingresses, list_ingresses(api, application));
  if (!explicit_options.name) choose_name(ingresses, application);
  pin_pushed_image(api, application);
  // Most tenants may not read the setting. Without ACME, the annotation only causes an Event.
  const auto acme = get_object(api, "/api/v1/namespaces/kube-system/configmaps/shoal-acme");
  if (acme.status().code() != Code::forbidden) SHOAL_TRY(acme);
  application.acme = application.tls && (!acme.ok() || !acme->is_null());
  for (const Object& object : objects_of(application)) {
    if (object.path == claim_path(application)) continue;
    SHOAL_ASSIGN(const json::Value existing, get_object(api, object.path));
    if (!existing.is_null()) SHOAL_TRY(check_existing(existing, application, explicit_options));
  }
  SHOAL_TRY(complete_volume(api, application));
  if (!explicit_options.name) SHOAL_TRY(check_exposure(api, application));
  return check_host(ingresses, application);
}

}  // namespace shoal::deploy
