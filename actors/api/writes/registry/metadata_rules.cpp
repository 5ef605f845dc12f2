#include "actors/api/writes/registry/metadata_rules.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/api/access/request/errors.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/declared_formats.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

// The names of folders in Kubernetes' storage, which differ from the plural for some kinds.
std::string registry_folder(const schema::Kind& kind) {
  const std::string plural(kind.plural);
  if (custom::as_custom(kind) || plural == "apiservices" || plural == "customresourcedefinitions")
    return std::string(kind.group) + "/" + plural;
  if (kind.plural == "ingresses") return "ingress";
  if (!kind.group.empty()) return plural;
  if (kind.plural == "replicationcontrollers") return "controllers";
  if (kind.plural == "nodes") return "minions";
  if (kind.plural == "services") return "services/specs";
  if (kind.plural == "endpoints") return "services/endpoints";
  return plural;
}

std::string_view name_format(const schema::Kind& kind) {
  if (custom::as_custom(kind)) return kind.name_format;
  if (kind.kind == "StatefulSet") return "dns1123-label";  // a part of the pods' host names
  const bool is_free = kind.kind == "PodDisruptionBudget" || kind.group == "certificates.k8s.io" ||
                       (kind.kind == "Event" && kind.group.empty());
  return is_free && kind.kind != "PodCertificateRequest" ? "" : kind.name_format;
}

bool lacks_domain(const std::string& finalizer) {
  return finalizer.find('/') == std::string::npos && finalizer != "kubernetes" &&
         finalizer != finalizer_orphan && finalizer != finalizer_foreground;
}

bool requires_domains(const schema::Kind& kind) {
  constexpr std::string_view lenient_groups[] = {
      "admissionregistration.k8s.io", "apiextensions.k8s.io", "apiregistration.k8s.io",
      "coordination.k8s.io",          "node.k8s.io",          "policy"};
  const bool is_old_event = kind.group.empty() && kind.kind == "Event";
  return !custom::as_custom(kind) && !is_old_event &&
         std::ranges::count(lenient_groups, kind.group) == 0;
}

}  // namespace

void check_finalizer_names(const schema::Kind& kind, const std::vector<std::string>& names,
                           const std::string& path, Causes& causes) {
  for (size_t i = 0; i < names.size() && causes.size() < schema::causes_max; ++i)
    if (lacks_domain(names[i]) && requires_domains(kind))
      causes.push_back(
          schema::invalid(path + "[" + std::to_string(i) + "]", schema::quoted(names[i]),
                          "name is neither a standard finalizer name nor is it fully qualified"));
}

void warn_of_finalizers(const schema::Kind& kind, const meta::ObjectMeta& metadata,
                        const meta::ObjectMeta* old, std::vector<std::string>& warnings) {
  if (!custom::as_custom(kind)) return;
  std::set<std::string> added(metadata.finalizers.begin(), metadata.finalizers.end());
  if (old)
    for (const std::string& name : old->finalizers) added.erase(name);
  for (const std::string& name : added) {
    if (!lacks_domain(name)) continue;
    const bool has_dot = name.find('.') != std::string::npos;
    warnings.push_back("metadata.finalizers: " + schema::quoted(name) +
                       ": prefer a domain-qualified finalizer name " +
                       (has_dot ? "including a path (/) " : "") +
                       "to avoid accidental conflicts with other finalizer writers");
  }
}

void check_name(const schema::Kind& kind, const meta::ObjectMeta& metadata, Causes& causes) {
  Causes found;
  // Kubernetes checks the names of these kinds with newer code, which ignores generateName.
  const bool is_declared = !custom::as_custom(kind) &&
                           (kind.kind == "ReplicationController" || kind.kind == "DeviceClass");
  const auto check = [&](const char* field, const std::string& shown, const std::string& name) {
    for (const auto& error :
         is_declared ? check_long_name(name) : schema::check_format(name_format(kind), name))
      found.push_back(schema::invalid(field, schema::quoted(shown), error));
  };
  std::string prefix = metadata.generateName;
  if (prefix.size() > 1 && prefix.back() == '-') prefix.replace(prefix.size() - 2, 2, "a");
  if (!prefix.empty() && !is_declared)
    check("metadata.generateName", metadata.generateName, prefix);
  if (metadata.name.empty()) {
    std::erase_if(causes, [](const Cause& cause) { return cause.field == "metadata.name"; });
    if (!name_format(kind).empty() || causes.empty())
      found.push_back(schema::required("metadata.name", "name or generateName is required"));
  } else {
    check("metadata.name", metadata.name, metadata.name);
  }
  if (kind.group == "admissionregistration.k8s.io" && metadata.name.ends_with(".static.k8s.io"))
    add_invalid(causes, "metadata.name", metadata.name,
                {"names ending with \".static.k8s.io\" are reserved for static manifest-based "
                 "configurations and cannot be managed via the API"});
  causes.insert(causes.begin(), found.begin(), found.end());
}

void check_name_in_url(const meta::ObjectMeta& metadata, Causes& causes) {
  if (metadata.generateName.find_first_of("/%") != std::string::npos)
    add_invalid(causes, "metadata.generateName", metadata.generateName,
                schema::check_path_segment(metadata.generateName));
  add_invalid(causes, "metadata.name", metadata.name, schema::check_path_segment(metadata.name));
}

void warn_of_name(const schema::Kind& kind, const std::string& name,
                  std::vector<std::string>& warnings) {
  constexpr std::string_view naming_pods[] = {"Pod", "Deployment", "ReplicaSet",
                                              "Job", "CronJob",    "ReplicationController"};
  if (custom::as_custom(kind) || std::ranges::count(naming_pods, kind.kind) == 0) return;
  std::string errors;
  for (const auto& error : schema::check_dns1123_label(name))
    (errors += errors.empty() ? "" : " ") += error;
  if (errors.empty()) return;
  warnings.push_back(std::string("metadata.name: this is used in ") +
                     (kind.kind == "Pod" ? "the Pod's hostname" : "Pod names and hostnames") +
                     ", which can result in surprising behavior; a DNS label is recommended: [" +
                     errors + "]");
}

Status check_deletion_kept(const schema::Kind& kind, const meta::ObjectMeta& next,
                           const meta::ObjectMeta& old) {
  Causes causes;
  if (old.deletionTimestamp.is_zero() && !next.deletionTimestamp.is_zero())
    causes.push_back(schema::invalid("metadata.deletionTimestamp",
                                     schema::quoted(next.deletionTimestamp.to_string()),
                                     "field is immutable"));
  const auto& grace_s = next.deletionGracePeriodSeconds;
  if (grace_s && grace_s != old.deletionGracePeriodSeconds)
    causes.push_back(schema::invalid("metadata.deletionGracePeriodSeconds",
                                     std::to_string(*grace_s), "field is immutable"));
  return causes.empty() ? Status() : invalid(resource_name(kind), old.name, std::move(causes));
}

Status check_version_format(const meta::ObjectMeta& metadata) {
  if (metadata.resourceVersion.find_first_not_of("0123456789") == std::string::npos) return {};
  return bad_request("metadata.resourceVersion of " + metadata.name +
                     " is not a number; send the version that you have read");
}

Status check_name_matches_path(const schema::Kind& kind, const meta::ObjectMeta& asked,
                               const std::string& namespace_, const std::string& name) {
  if (!asked.namespace_.empty() && asked.namespace_ != namespace_ && kind.namespaced)
    return bad_request(
        "the namespace of the provided object does not match the namespace sent on the request");
  if (asked.name.empty())
    return bad_request("the name of the object (" + name +
                       " based on URL) was undeterminable: name must be provided");
  if (asked.name != name)
    return bad_request("the name of the object (" + asked.name +
                       ") does not match the name on the URL (" + name + ")");
  return {};
}

std::string wrong_uid(const schema::Kind& kind, const Uid& asked, const std::string& namespace_,
                      const std::string& name, const Uid& stored) {
  std::string key = "/registry/" + registry_folder(kind) + "/";
  if (kind.namespaced) key += namespace_ + "/";
  return "StorageError: invalid object, Code: 4, Key: " + key + name +
         ", ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: " +
         asked + ", UID in object meta: " + stored;
}

Status check_uid(const schema::Kind& kind, const schema::Box& next, const schema::Box& old) {
  const auto& asked = objects::metadata_of(kind, next).uid;
  const auto& has = objects::metadata_of(kind, old);
  if (asked.empty() || asked == has.uid) return {};
  return invalid(resource_name(kind), has.name,
                 {field_invalid("metadata.uid", "\"" + asked + "\"", "field is immutable")});
}

bool status_keeps_metadata(const schema::Kind& kind) {
  constexpr std::string_view groups[] = {
      "admissionregistration.k8s.io", "apiextensions.k8s.io", "apiregistration.k8s.io",
      "flowcontrol.apiserver.k8s.io", "resource.k8s.io",      "storage.k8s.io",
      "storagemigration.k8s.io"};
  return custom::as_custom(kind) || kind.kind == "ServiceCIDR" ||
         kind.kind == "PodCertificateRequest" || contains(groups, kind.group);
}

apply::FieldSet unownable_fields(const schema::Kind& kind, std::string_view subresource) {
  const auto is = [&](std::string_view name) {
    return kind.kind == name && !custom::as_custom(kind);
  };
  apply::FieldSet fields;
  if (is("CertificateSigningRequest")) fields.insert({"f:spec"});
  if (subresource == "approval") {
    fields.insert({"f:status", "f:certificate"});
  } else if (subresource != "status") {
    if (kind.has_status) fields.insert({"f:status"});
  } else {
    fields.insert({"f:spec"});
    if (status_keeps_metadata(kind)) fields.insert({"f:metadata"});
    if (is("Deployment")) fields.insert({"f:metadata", "f:labels"});
    if (is("Pod")) fields.insert({"f:metadata", "f:ownerReferences"});
    if (is("CertificateSigningRequest")) fields.insert({"f:status", "f:conditions"});
  }
  return fields;
}

void drop_repeated_owners(meta::ObjectMeta& metadata, bool is_admitted,
                          std::vector<std::string>& warnings) {
  if (metadata.ownerReferences.size() < 2) return;
  std::map<std::string, size_t> first_with_uid;
  std::vector<meta::OwnerReference> kept;
  std::string repeated;
  for (auto& owner : metadata.ownerReferences) {
    const auto [first, is_new] = first_with_uid.emplace(owner.uid, kept.size());
    if (!is_new && kept[first->second] == owner)
      (repeated += repeated.empty() ? "" : ", ") += owner.uid;
    else
      kept.push_back(std::move(owner));
  }
  metadata.ownerReferences = std::move(kept);
  if (!repeated.empty())
    warnings.push_back(std::string(".metadata.ownerReferences contains duplicate entries") +
                       (is_admitted ? " after mutating admission happens" : "") +
                       "; API server dedups owner references in 1.20+, and may reject such "
                       "requests as early as 1.24; please fix your requests; "
                       "duplicate UID(s) observed: " +
                       repeated);
}

}  // namespace shoal::api
