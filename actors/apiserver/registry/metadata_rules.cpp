#include "actors/apiserver/registry/metadata_rules.hpp"

#include <algorithm>
#include <set>

#include "actors/apiserver/request/errors.hpp"
#include "schema/custom_kinds/custom_kind.hpp"
#include "schema/walk/names.hpp"
#include "schema/walk/validate.hpp"

namespace shoal::api {
namespace {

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

void check_finalizer_names(const schema::Kind& kind, const meta::ObjectMeta& metadata,
                           Causes& causes) {
  const auto& names = metadata.finalizers;
  for (size_t i = 0; i < names.size() && causes.size() < schema::causes_max; ++i)
    if (lacks_domain(names[i]) && requires_domains(kind))
      causes.push_back(schema::invalid(
          "metadata.finalizers[" + std::to_string(i) + "]", schema::quoted(names[i]),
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
  const auto check = [&](const char* field, const std::string& shown, const std::string& name) {
    for (const auto& fault : schema::check_format(kind.name_format, name))
      found.push_back(schema::invalid(field, schema::quoted(shown), fault));
  };
  std::string prefix = metadata.generateName;
  if (prefix.size() > 1 && prefix.back() == '-') prefix.replace(prefix.size() - 2, 2, "a");
  if (!prefix.empty()) check("metadata.generateName", metadata.generateName, prefix);
  check("metadata.name", metadata.name, metadata.name);
  if (found.empty() && causes.empty())
    for (const auto& fault : schema::check_path_segment(metadata.name))
      found.push_back(schema::invalid("metadata.name", schema::quoted(metadata.name), fault));
  causes.insert(causes.begin(), found.begin(), found.end());
}

void warn_of_name(const schema::Kind& kind, const std::string& name,
                  std::vector<std::string>& warnings) {
  constexpr std::string_view naming_pods[] = {"Pod", "Deployment", "ReplicaSet",
                                              "Job", "CronJob",    "ReplicationController"};
  if (custom::as_custom(kind) || std::ranges::count(naming_pods, kind.kind) == 0) return;
  std::string faults;
  for (const auto& fault : schema::check_dns1123_label(name))
    (faults += faults.empty() ? "" : " ") += fault;
  if (faults.empty()) return;
  warnings.push_back(std::string("metadata.name: this is used in ") +
                     (kind.kind == "Pod" ? "the Pod's hostname" : "Pod names and hostnames") +
                     ", which can result in surprising behavior; a DNS label is recommended: [" +
                     faults + "]");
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

}  // namespace shoal::api
