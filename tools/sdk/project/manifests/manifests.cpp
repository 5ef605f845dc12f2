#include "tools/sdk/project/manifests/manifests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "actors/controllers/sdk/definition.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/external/reserved_names.hpp"
#include "schema/kinds/external/reviews.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::project {
namespace {

constexpr std::string_view rbac_version = "rbac.authorization.k8s.io/v1";

constexpr std::string_view deployment_spec = R"(
replicas: {replicas}
selector:
  matchLabels:
    app.kubernetes.io/name: "{name}"
    app.kubernetes.io/component: controller
template:
  metadata:
    labels:
      app.kubernetes.io/name: "{name}"
      app.kubernetes.io/component: controller
  spec:
    serviceAccountName: "{name}-controller"
    terminationGracePeriodSeconds: 10
    securityContext:
      runAsNonRoot: true
      runAsUser: 65532
      runAsGroup: 65532
      seccompProfile:
        type: RuntimeDefault
    topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          app.kubernetes.io/name: "{name}"
          app.kubernetes.io/component: controller
    containers:
    - name: controller
      image: {image}
      terminationMessagePolicy: FallbackToLogsOnError{probes}
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 512Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
      - name: tmp
        mountPath: /tmp
    volumes:
    - name: tmp
      emptyDir:
        sizeLimit: 64Mi
)";

constexpr std::string_view container_probes = R"(
      env:
      - {name: SHOAL_PROBE_PORT, value: "8081"}
      startupProbe:
        httpGet: {path: /healthz, port: 8081}
        periodSeconds: 1
        failureThreshold: 120
      readinessProbe:
        httpGet: {path: /readyz, port: 8081}
        periodSeconds: 2
        timeoutSeconds: 5
      livenessProbe:
        httpGet: {path: /healthz, port: 8081}
        failureThreshold: 6
        timeoutSeconds: 5)";

std::string group_of(std::string_view api_version) {
  const size_t slash = api_version.find('/');
  return std::string(api_version.substr(0, slash == api_version.npos ? 0 : slash));
}

const schema::Kind* built_in(std::string_view api_version, std::string_view kind) {
  return find_kind_by_name(group_of(api_version), api_version.substr(api_version.find('/') + 1),
                           kind);
}

json::Value object_of(json::Members members) {
  return json::Value(std::move(members));
}

json::Value reference_to(const external::Kind& kind) {
  return object_of({{"apiVersion", kind.api_version}, {"kind", kind.kind}});
}

bool is_among(const std::vector<external::Kind>& kinds, const external::Kind& kind) {
  return std::ranges::count(kinds, reference_to(kind), reference_to) > 0;
}

constexpr std::string_view conditions_schema = R"(
type: array
description: shoal adds a condition while it cannot carry out the controller's decision.
x-kubernetes-list-type: map
x-kubernetes-list-map-keys: [type]
items:
  type: object
  required: [type, status]
  properties:
    type: {type: string}
    status: {type: string}
    reason: {type: string}
    message: {type: string}
    observedGeneration: {type: integer, format: int64}
    lastTransitionTime: {type: string, format: date-time}
)";

json::Value& member_or(json::Value& object, std::string_view key,
                       json::Value otherwise = json::Value::object()) {
  json::Value* found = object.find(key);
  return found ? *found : object.set(key, std::move(otherwise));
}

// Without status.conditions in the schema, shoald's own condition would be pruned.
void add_conditions(json::Value& version) {
  auto& fields =
      member_or(member_or(member_or(version, "schema"), "openAPIV3Schema"), "properties");
  if (!fields.find("status")) member_or(member_or(version, "subresources"), "status");
  auto& status = member_or(fields, "status", object_of({{"type", "object"}}));
  member_or(member_or(status, "properties"), "conditions", *yaml::parse(conditions_schema));
}

void make_room_for_conditions(json::Value& definition) {
  if (json::list_at(definition, {"spec", "versions"}).empty()) return;
  for (auto& version : definition.find("spec")->find("versions")->elements()) {
    const auto& root = json::at(version, {"schema", "openAPIV3Schema"});
    const auto& status = json::at(root, {"properties", "status"});
    const auto& parent = status.is_null() ? root : status;
    if (json::text_at(parent, "type") == "object" && !parent.find("additionalProperties") &&
        !parent.find("x-kubernetes-preserve-unknown-fields"))
      add_conditions(version);
  }
}

// The verbs that the service account needs, by group and resource.
using Rights = std::map<std::pair<std::string, std::string>, std::set<std::string_view>>;

json::Array rules_of(const Rights& rights) {
  json::Array rules;
  for (const auto& [resource, verbs] : rights)
    rules.push_back(object_of({{"apiGroups", json::Array(1, resource.first)},
                               {"resources", json::Array(1, resource.second)},
                               {"verbs", json::Array(verbs.begin(), verbs.end())}}));
  return rules;
}

class ManifestList {
 public:
  ManifestList(const external::Description& description, const Installation& installation)
      : description_(description),
        installation_(installation),
        account_(description.name + "-controller"),
        namespace_(installation.namespace_.empty() ? description.name + "-system"
                                                   : installation.namespace_) {}

  Result<std::vector<json::Value>> build() {
    SHOAL_TRY(add_definition());
    if (namespace_ == description_.name + "-system") {
      auto& labels = *add("v1", "Namespace", "", namespace_).find("metadata")->find("labels");
      labels.set("pod-security.kubernetes.io/warn", "restricted");
    }
    add("v1", "ServiceAccount", namespace_, account_);
    SHOAL_TRY(collect_rights());
    SHOAL_TRY(grant_reviews());
    add_roles();
    add_controller();
    if (!installation_.image.empty()) SHOAL_TRY(add_deployment());
    return std::move(objects_);
  }

 private:
  // The reference is valid until the next call.
  json::Value& add(std::string_view api_version, std::string_view kind,
                   const std::string& in_namespace, const std::string& name) {
    auto metadata = object_of({{"name", name}});
    metadata.set("labels", object_of({{"app.kubernetes.io/name", description_.name}}));
    if (!in_namespace.empty()) metadata.set("namespace", in_namespace);
    return objects_.emplace_back(
        object_of({{"apiVersion", api_version}, {"kind", kind}, {"metadata", metadata}}));
  }

  Status add_definition() {
    if (description_.definition.empty()) return {};
    definition_ = sdk::complete_definition(description_);
    const auto name = json::text_at(json::at(definition_, "metadata"), "name");
    if (json::text_at(definition_, "kind") != "CustomResourceDefinition" ||
        json::text_at(definition_, "apiVersion") != "apiextensions.k8s.io/v1" ||
        !schema::check_dns1123_subdomain(name).empty())
      return {Code::invalid, "the program's definition is not a CustomResourceDefinition"};
    make_room_for_conditions(definition_);
    objects_.push_back(definition_);
    return {};
  }

  Result<Resource> resource_of(const external::Kind& kind) const {
    const std::string group = group_of(kind.api_version);
    if (!schema::check_dns1035_label(to_lower(kind.kind)).empty() || kind.api_version.empty() ||
        (!group.empty() && !schema::check_dns1123_subdomain(group).empty()))
      return Status(Code::invalid, fmt::format("the program names the invalid kind '{}' of '{}'",
                                               kind.kind, kind.api_version));
    const auto& spec = json::at(definition_, "spec");
    const auto& names = json::at(spec, "names");
    if (json::text_at(spec, "group") == group && json::text_at(names, "kind") == kind.kind)
      return Resource{json::text_at(names, "plural"), json::text_at(spec, "scope") != "Cluster"};
    if (const auto* known = built_in(kind.api_version, kind.kind))
      return Resource{std::string(known->plural), known->namespaced};
    if (installation_.discover) {
      auto found = installation_.discover(kind);
      if (found.ok() || !is_among(description_.optional_children, kind)) return found;
    }
    return Resource{plural_of(kind.kind)};
  }

  Status grant(const external::Kind& kind, std::string_view subresource,
               std::initializer_list<std::string_view> verbs) {
    SHOAL_ASSIGN(const auto resource, resource_of(kind));
    const bool everywhere = installation_.watched_namespaces.empty() || !resource.namespaced;
    auto& rights = everywhere ? everywhere_ : in_watched_;
    rights[{group_of(kind.api_version), resource.plural + std::string(subresource)}].insert(verbs);
    return {};
  }

  Status collect_rights() {
    SHOAL_TRY(grant(description_.primary, "", {"get", "list", "patch"}));
    SHOAL_TRY(grant(description_.primary, "/status", {"patch"}));
    SHOAL_TRY(grant({"v1", "Event"}, "", {"create"}));
    for (const auto& kind : description_.children)
      SHOAL_TRY(grant(kind, "", {"get", "list", "create", "patch", "delete"}));
    for (const auto& kind : description_.reads) SHOAL_TRY(grant(kind, "", {"get", "list"}));
    for (const auto& kind : description_.writes) {
      SHOAL_TRY(grant(kind, "", {"get", "list", "create", "update", "patch", "delete"}));
      SHOAL_TRY(grant(kind, "/status", {"update"}));
    }
    return {};
  }

  // The definition sends the objects of all namespaces to the program.
  Status grant_reviews() {
    if (!sdk::has_reviews(description_)) return {};
    if (definition_.is_null())
      return {Code::invalid,
              "defaults and validation are only for a kind that the program defines"};
    SHOAL_ASSIGN(const auto resource, resource_of(description_.primary));
    const auto name = fmt::format("{}/{}", resource.plural, external::review_subresource);
    everywhere_[{group_of(description_.primary.api_version), name}].insert("create");
    return {};
  }

  // `in_namespace` is empty for a ClusterRole.
  void add_role(const std::string& in_namespace, const Rights& rights) {
    if (rights.empty()) return;
    const std::string kind = in_namespace.empty() ? "ClusterRole" : "Role";
    add(rbac_version, kind, in_namespace, account_).set("rules", rules_of(rights));
    auto& binding = add(rbac_version, kind + "Binding", in_namespace, account_);
    binding.set(
        "roleRef",
        object_of({{"apiGroup", group_of(rbac_version)}, {"kind", kind}, {"name", account_}}));
    binding.set("subjects", json::Array(1, object_of({{"kind", "ServiceAccount"},
                                                      {"namespace", namespace_},
                                                      {"name", account_}})));
  }

  std::set<std::string> watched() const {
    return {installation_.watched_namespaces.begin(), installation_.watched_namespaces.end()};
  }

  void add_roles() {
    add_role("", everywhere_);
    for (const auto& name : watched()) add_role(name, in_watched_);
  }

  void add_controller() {
    auto spec = object_of({{"primary", reference_to(description_.primary)}});
    spec.set("serviceAccount", object_of({{"namespace", namespace_}, {"name", account_}}));
    json::Array children;
    for (const auto& kind : description_.children) {
      auto& child = children.emplace_back(reference_to(kind));
      if (is_among(description_.optional_children, kind)) child.set("optional", true);
      if (is_among(description_.replaced_children, kind)) child.set("replace", true);
    }
    if (!description_.label_selector.empty())
      spec.set("labelSelector", description_.label_selector);
    if (!children.empty()) spec.set("children", std::move(children));
    if (const auto names = watched(); !names.empty())
      spec.set("namespaces", json::Array(names.begin(), names.end()));
    add("shoal.dev/v1alpha1", "Controller", "", description_.name).set("spec", std::move(spec));
  }

  Status add_deployment() {
    const auto text = fmt::format(deployment_spec, fmt::arg("name", description_.name),
                                  fmt::arg("probes", description_.probes ? container_probes : ""),
                                  fmt::arg("replicas", installation_.replicas),
                                  fmt::arg("image", json::print(installation_.image)));
    SHOAL_ASSIGN(auto spec, yaml::parse(text));
    add("apps/v1", "Deployment", namespace_, account_).set("spec", std::move(spec));
    return {};
  }

  const external::Description& description_;
  const Installation& installation_;
  const std::string account_;  // also names the roles, their bindings and the Deployment
  const std::string namespace_;
  json::Value definition_;
  Rights everywhere_;
  Rights in_watched_;
  std::vector<json::Value> objects_;
};

}  // namespace

Status check_controller_name(const std::string& name) {
  if (external::is_reserved(name))
    return {Code::invalid, "a built-in controller is named '" + name + "'; choose another name"};
  if (name.size() <= controller_name_bytes_max && schema::check_dns1123_label(name).empty())
    return {};
  return {Code::invalid, fmt::format("'{}' cannot name a controller: use at most {} lower-case "
                                     "letters, digits and inner hyphens",
                                     name, controller_name_bytes_max)};
}

Result<std::vector<json::Value>> manifests_of(const external::Description& description,
                                              const Installation& installation) {
  SHOAL_TRY(check_controller_name(description.name));
  auto namespaces = installation.watched_namespaces;
  if (!installation.namespace_.empty()) namespaces.push_back(installation.namespace_);
  for (const auto& name : namespaces)
    if (!schema::check_dns1123_label(name).empty())
      return Status(Code::invalid, fmt::format("'{}' is not the name of a namespace", name));
  return ManifestList(description, installation).build();
}

std::string path_of(const json::Value& manifest) {
  const auto api_version = json::text_at(manifest, "apiVersion");
  const auto& metadata = json::at(manifest, "metadata");
  const auto in_namespace = json::text_at(metadata, "namespace");
  return fmt::format("/{}/{}/{}{}/{}", api_version == "v1" ? "api" : "apis", api_version,
                     in_namespace.empty() ? "" : "namespaces/" + in_namespace + "/",
                     plural_of(json::text_at(manifest, "kind")), json::text_at(metadata, "name"));
}

std::string plural_of(std::string_view kind) {
  const std::string word = to_lower(kind);
  for (const char* ending : {"s", "x", "z", "ch", "sh"})
    if (word.ends_with(ending)) return word + "es";
  if (word.size() > 1 && word.back() == 'y' &&
      std::string_view("aeiou").find(word[word.size() - 2]) == std::string_view::npos)
    return word.substr(0, word.size() - 1) + "ies";
  return word + "s";
}

}  // namespace shoal::project
