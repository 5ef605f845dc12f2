#include "tools/operations/deploy/application.hpp"

#include <fmt/format.h>

#include <set>

#include "schema/base/ipv4.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/manifest.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::deploy {
namespace {

using json::Members;

json::Value one(json::Value element) {
  json::Array array;
  array.push_back(std::move(element));
  return array;
}

json::Value selector_of(const Application& application) {
  return Members{{std::string(name_label), application.name},
                 {std::string(manager_label), manager_name}};
}

json::Value object_of(const Application& application, const char* version, const char* kind,
                      Members spec) {
  json::Value metadata = Members{{"name", application.name}, {"labels", selector_of(application)}};
  if (!application.namespace_.empty()) metadata.set("namespace", application.namespace_);
  return Members{
      {"apiVersion", version}, {"kind", kind}, {"metadata", metadata}, {"spec", std::move(spec)}};
}

json::Value container_of(const Application& application) {
  const json::Value socket = Members{{"port", "http"}};
  // The pod keeps serving until every node has taken it out of the Service.
  const json::Value drain = Members{{"sleep", Members{{"seconds", 2}}}};
  json::Value container =
      Members{{"name", application.name},
              {"image", application.image},
              {"ports", one(Members{{"name", "http"}, {"containerPort", application.port}})},
              {"readinessProbe", Members{{"tcpSocket", socket}, {"periodSeconds", 2}}},
              {"lifecycle", Members{{"preStop", drain}}}};
  json::Array variables;
  for (const std::string& each : application.environment) {
    const size_t sign = each.find('=');
    variables.emplace_back(
        Members{{"name", each.substr(0, sign)}, {"value", each.substr(sign + 1)}});
  }
  if (!variables.empty()) container.set("env", variables);
  if (!application.arguments.empty())
    container.set("args", json::Array(application.arguments.begin(), application.arguments.end()));
  if (!application.volume_path.empty())
    container.set("volumeMounts",
                  one(Members{{"name", volume_name}, {"mountPath", application.volume_path}}));
  return container;
}

json::Value deployment_of(const Application& application) {
  const json::Value selector = Members{{"matchLabels", selector_of(application)}};
  const json::Value spread = Members{{"maxSkew", 1},
                                     {"topologyKey", "kubernetes.io/hostname"},
                                     {"whenUnsatisfiable", "ScheduleAnyway"},
                                     {"labelSelector", selector},
                                     {"matchLabelKeys", one("pod-template-hash")}};
  const json::Value metadata =
      Members{{"labels", selector_of(application)},
              {"annotations", Members{{std::string(version_annotation), application.version()}}}};
  json::Value pod = Members{{"containers", one(container_of(application))},
                            {"topologySpreadConstraints", one(spread)}};
  json::Value strategy = Members{{"rollingUpdate", Members{{"maxUnavailable", 0}}}};
  if (!application.volume_path.empty()) {
    const json::Value claim = Members{{"claimName", application.claim_name()}};
    pod.set("volumes", one(Members{{"name", volume_name}, {"persistentVolumeClaim", claim}}));
    strategy = Members{{"type", "Recreate"}};  // two versions must not write the same files
  }
  return object_of(application, "apps/v1", "Deployment",
                   {{"replicas", application.replicas},
                    {"revisionHistoryLimit", 3},  // each revision keeps its pushed image
                    {"selector", selector},
                    {"strategy", strategy},
                    {"template", Members{{"metadata", metadata}, {"spec", pod}}}});
}

json::Value claim_of(const Application& application) {
  Members spec{{"accessModes", one("ReadWriteOnce")},
               {"resources", Members{{"requests", Members{{"storage", application.volume_size}}}}}};
  if (!application.volume_class.empty())
    spec.push_back({"storageClassName", application.volume_class});
  json::Value claim = object_of(application, "v1", "PersistentVolumeClaim", std::move(spec));
  claim.find("metadata")->set("name", application.claim_name());
  return claim;
}

json::Value service_of(const Application& application) {
  return object_of(
      application, "v1", "Service",
      {{"selector", selector_of(application)},
       {"ports", one(Members{{"name", "http"}, {"port", 80}, {"targetPort", "http"}})}});
}

json::Value ingress_of(const Application& application) {
  const json::Value service =
      Members{{"name", application.name}, {"port", Members{{"number", 80}}}};
  const json::Value path =
      Members{{"path", "/"}, {"pathType", "Prefix"}, {"backend", Members{{"service", service}}}};
  Members spec = {
      {"rules", one(Members{{"host", application.host}, {"http", Members{{"paths", one(path)}}}})}};
  if (application.tls)
    spec.push_back({"tls", one(Members{{"hosts", one(application.host)},
                                       {"secretName", application.secret_name()}})});
  json::Value ingress = object_of(application, "networking.k8s.io/v1", "Ingress", std::move(spec));
  if (application.tls && application.acme)
    ingress.find("metadata")->set("annotations", Members{{"kubernetes.io/tls-acme", "true"}});
  return ingress;
}

std::string path_of(const Application& application, const char* api, const char* plural) {
  return fmt::format("{}/namespaces/{}/{}/{}", api, application.namespace_, plural,
                     application.name);
}

}  // namespace

std::string Application::version() const {
  return sha256_hex(json::print(container_of(*this))).substr(0, 10);
}

std::string application_name(const oci::Name& image) {
  std::string name = image.last_segment();
  std::ranges::replace_if(name, [](char c) { return c == '.' || c == '_'; }, '-');
  if (name.front() < 'a') name = "app-" + name;
  name.resize(std::min<size_t>(name.size(), 63));
  return name.substr(0, name.find_last_not_of('-') + 1);
}

Status check_application(const Application& application) {
  const auto refuse = [](const std::string& why) { return Status(Code::bad_request, why); };
  const std::string& host = application.host;
  if (!schema::check_dns1035_label(application.name).empty())
    return refuse(
        "--app must begin with a letter, and have at most 63 lower-case letters, digits "
        "and hyphens");
  if (!host.empty() && (!schema::check_dns1123_subdomain(host).empty() || parse_ipv4(host)))
    return refuse("--host must be a DNS name such as app.example.com, without a scheme or a port");
  if (application.port < 1 || application.port > 65535)
    return refuse("--port must be the port that the program listens on, from 1 to 65535");
  if (application.replicas < 1) return refuse("--replicas must be at least 1");
  if (!application.volume_path.empty() && application.replicas != 1)
    return refuse("a volume has one writer, so --volume allows only one replica");
  std::set<std::string> names;
  for (const std::string& each : application.environment) {
    const size_t sign = each.find('=');
    if (sign == 0 || sign == each.npos) return refuse("--env needs NAME=VALUE");
    if (!names.insert(each.substr(0, sign)).second)
      return refuse("--env sets " + each.substr(0, sign) + " twice");
  }
  return {};
}

Status set_volume(Application& application, const std::string& text) {
  const auto parts = split_at(text, ':');
  const auto size = api::Quantity::parse(parts.back());
  if (parts.size() != 2 || parts[0].size() < 2 || parts[0][0] != '/' || !size.ok() ||
      size->value() < (1 << 20))
    return {Code::bad_request, "--volume needs a folder and a size with a unit, such as /data:5Gi"};
  application.volume_path = parts[0];
  application.volume_size = parts[1];
  application.replicas = 1;
  return {};
}

std::string claim_path(const Application& application) {
  return fmt::format("/api/v1/namespaces/{}/persistentvolumeclaims/{}", application.namespace_,
                     application.claim_name());
}

std::string deployment_path(const Application& application) {
  return path_of(application, "/apis/apps/v1", "deployments");
}

std::string ingress_path(const Application& application) {
  return path_of(application, "/apis/networking.k8s.io/v1", "ingresses");
}

std::vector<Object> objects_of(const Application& application) {
  std::vector<Object> objects = {
      {deployment_path(application), deployment_of(application)},
      {path_of(application, "/api/v1", "services"), service_of(application)}};
  if (!application.host.empty())
    objects.push_back({ingress_path(application), ingress_of(application)});
  if (!application.volume_path.empty())
    objects.insert(objects.begin(), {claim_path(application), claim_of(application)});
  return objects;
}

}  // namespace shoal::deploy
