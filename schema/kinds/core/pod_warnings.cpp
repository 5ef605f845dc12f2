#include "schema/kinds/core/pod_warnings.hpp"

#include <map>
#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/apparmor_annotation.hpp"

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_checks.hpp"

namespace shoal {
namespace {

constexpr std::pair<std::string_view, std::string_view> old_node_labels[] = {
    {"beta.kubernetes.io/arch", R"(deprecated since v1.14; use "kubernetes.io/arch" instead)"},
    {"beta.kubernetes.io/os", R"(deprecated since v1.14; use "kubernetes.io/os" instead)"},
    {"beta.kubernetes.io/instance-type",
     R"(deprecated since v1.17; use "node.kubernetes.io/instance-type" instead)"},
    {"failure-domain.beta.kubernetes.io/region",
     R"(deprecated since v1.17; use "topology.kubernetes.io/region" instead)"},
    {"failure-domain.beta.kubernetes.io/zone",
     R"(deprecated since v1.17; use "topology.kubernetes.io/zone" instead)"},
    {"app.kubernetes.io/created-by", "deprecated since v1.9"},
    {"scheduler.alpha.kubernetes.io/preferAvoidPods",
     "deprecated since v1.22; use Taints and Tolerations instead"},
    {"node-role.kubernetes.io/master", R"(use "node-role.kubernetes.io/control-plane" instead)"}};

constexpr std::pair<std::string_view, std::string_view> old_annotations[] = {
    {"scheduler.alpha.kubernetes.io/critical-pod",
     R"(non-functional in v1.16+; use the "priorityClassName" field instead)"},
    {"security.alpha.kubernetes.io/sysctls",
     R"(non-functional in v1.11+; use the "sysctls" field instead)"},
    {"security.alpha.kubernetes.io/unsafe-sysctls",
     R"(non-functional in v1.11+; use the "sysctls" field instead)"}};

constexpr const char* no_seccomp =
    R"(non-functional in v1.27+; use the "seccompProfile" field instead)";
constexpr const char* matches_nothing = "a null labelSelector results in matching no pod";

// Each pair of ports can cause a warning. A response has room for fewer than this.
constexpr size_t warnings_max = 256;

void warn_of_node_label(const std::string& label, const std::string& path,
                        std::vector<std::string>& warnings) {
  if (const auto advice = node_label_advice(label); !advice.empty())
    warnings.push_back(path + ": " + label + " is " + std::string(advice));
}

// Only preferences can have invalid values.
void warn_of_term(const core::NodeSelectorTerm& term, const std::string& path,
                  std::vector<std::string>& warnings) {
  for (size_t i = 0; i < term.matchExpressions.size(); ++i) {
    const auto& wanted = term.matchExpressions[i];
    const std::string place = item_path(path, "matchExpressions", i);
    warn_of_node_label(wanted.key, place + ".key", warnings);
    for (size_t k = 0; k < wanted.values.size(); ++k)
      for (const std::string& error : schema::check_label_value(wanted.values[k]))
        warnings.push_back(item_path(place, "values", k) + ": " + wanted.values[k] +
                           " is invalid, " + error);
  }
}

void warn_of_fractions(const Amounts& amounts, std::initializer_list<const char*> names,
                       const std::string& path, std::vector<std::string>& warnings) {
  for (const char* name : names)
    if (const auto* amount = amounts.get(name); amount && amount->milli_value() % 1000 != 0)
      warnings.push_back(key_path(path, name) + ": fractional byte value " +
                         schema::quoted(amount->to_string()) + " is invalid, must be an integer");
}

// Collects the warnings about one pod or template.
class PodWarnings {
 public:
  PodWarnings(const meta::ObjectMeta& metadata, const core::PodSpec& spec, std::string path,
              std::vector<std::string>& warnings)
      : metadata_(metadata), spec_(spec), path_(std::move(path)), warnings_(warnings) {}

  void run() {
    check_nodes();
    check_spreading();
    check_annotations();
    for (size_t i = 0; i < spec_.volumes.size(); ++i)
      check_volume(item_path(path_ + "spec", "volumes", i), spec_.volumes[i]);
    check_repeated();
    fraction(spec_.overhead, path_ + "spec.overhead");
    each_container(spec_, path_ + "spec", [this](const auto& container, const std::string& path) {
      check_container(container, path);
    });
    check_ports();
    if (spec_.terminationGracePeriodSeconds.value_or(0) < 0)
      warn(path_ + "spec.terminationGracePeriodSeconds",
           "must be >= 0; negative values are invalid and will be treated as 1");
    check_affinity();
    if (spec_.dnsConfig)
      warn_of_addresses(spec_.dnsConfig->nameservers, path_ + "spec.dnsConfig.nameservers",
                        warnings_);
    for (size_t i = 0; i < spec_.hostAliases.size(); ++i)
      warn_of_address(spec_.hostAliases[i].ip, item_path(path_ + "spec", "hostAliases", i) + ".ip",
                      warnings_);
  }

 private:
  void warn(const std::string& place, std::string_view what) {
    warnings_.push_back(place + ": " + std::string(what));
  }

  void check_nodes() {
    for (const auto& [label, value] : spec_.nodeSelector)
      if (const auto message = node_label_advice(label); !message.empty())
        warn(key_path(path_ + "spec.nodeSelector", label), message);
    if (!spec_.affinity || !spec_.affinity->nodeAffinity) return;
    const auto& affinity = *spec_.affinity->nodeAffinity;
    const std::string place = path_ + "spec.affinity.nodeAffinity";
    const std::string required = place + ".requiredDuringSchedulingIgnoredDuringExecution";
    if (const auto& selector = affinity.requiredDuringSchedulingIgnoredDuringExecution)
      warn_of_node_selector(*selector, required, warnings_);
    const auto& preferred = affinity.preferredDuringSchedulingIgnoredDuringExecution;
    for (size_t i = 0; i < preferred.size(); ++i)
      warn_of_term(
          preferred[i].preference,
          item_path(place, "preferredDuringSchedulingIgnoredDuringExecution", i) + ".preference",
          warnings_);
  }

  void check_spreading() {
    for (size_t i = 0; i < spec_.topologySpreadConstraints.size(); ++i) {
      const auto& constraint = spec_.topologySpreadConstraints[i];
      const std::string place = item_path(path_ + "spec", "topologySpreadConstraints", i);
      warn_of_node_label(constraint.topologyKey, place + ".topologyKey", warnings_);
      if (!constraint.labelSelector) warn(place + ".labelSelector", matches_nothing);
    }
  }

  void check_annotations() {
    const std::string place = path_ + "metadata.annotations";
    for (const auto& [annotation, message] : old_annotations)
      if (metadata_.annotations.contains(annotation)) warn(key_path(place, annotation), message);
    constexpr std::string_view seccomp = "seccomp.security.alpha.kubernetes.io/pod";
    const bool has_field = spec_.securityContext && spec_.securityContext->seccompProfile;
    if (!has_field && metadata_.annotations.contains(seccomp))
      warn(key_path(place, seccomp), no_seccomp);
  }

  void check_volume(const std::string& place, const core::Volume& volume) {
    warn_of_drivers(volume, place, warnings_);
    if (volume.gitRepo)
      warn(place + ".gitRepo", "deprecated in v1.11, and disabled by default in v1.33+");
    if (volume.ephemeral && volume.ephemeral->volumeClaimTemplate)
      warn_of_claim_spec(volume.ephemeral->volumeClaimTemplate->spec,
                         place + ".ephemeral.volumeClaimTemplate.spec", warnings_);
    warn_of_overlaps(volume, warnings_);
  }

  void check_repeated() {
    std::set<std::string_view> addresses, secrets;
    for (size_t i = 0; i < spec_.hostAliases.size(); ++i)
      if (!addresses.insert(spec_.hostAliases[i].ip).second)
        warn(item_path(path_ + "spec", "hostAliases", i) + ".ip",
             "duplicate ip " + schema::quoted(spec_.hostAliases[i].ip));
    for (size_t i = 0; i < spec_.imagePullSecrets.size(); ++i) {
      const std::string& name = spec_.imagePullSecrets[i].name;
      const std::string place = item_path(path_ + "spec", "imagePullSecrets", i) + ".name";
      if (!secrets.insert(name).second) warn(place, "duplicate name " + schema::quoted(name));
      if (name.empty()) warn(place, "invalid empty name \"\"");
    }
  }

  void fraction(const Amounts& amounts, const std::string& place) {
    warn_of_fractions(amounts, {"memory", "ephemeral-storage"}, place, warnings_);
  }

  template <class Container>
  void check_container(const Container& container, const std::string& place) {
    const std::string seccomp = "container.seccomp.security.alpha.kubernetes.io/" + container.name;
    const bool has_field = container.securityContext && container.securityContext->seccompProfile;
    if (!has_field && metadata_.annotations.contains(seccomp))
      warn(key_path(path_ + "metadata.annotations", seccomp), no_seccomp);
    const std::string app_armor = std::string(apparmor_annotation_prefix) + container.name;
    const std::string* annotated = metadata_.annotations.get(app_armor);
    const auto& own = container.securityContext;
    const auto& all = spec_.securityContext;
    const bool is_pod = path_.empty();  // its field has been filled from the annotation
    if (annotated && (is_pod || !(own && own->appArmorProfile)) &&
        !(all && all->appArmorProfile &&
          *all->appArmorProfile == annotated_apparmor_profile(*annotated)))
      warn(key_path(path_ + "metadata.annotations", app_armor),
           R"(deprecated since v1.30; use the "appArmorProfile" field instead)");
    fraction(container.resources.limits, place + ".resources.limits");
    fraction(container.resources.requests, place + ".resources.requests");
    std::set<std::string_view> names;
    for (size_t i = 0; i < container.env.size(); ++i) {
      const core::EnvVar& variable = container.env[i];
      if (names.insert(variable.name).second) continue;
      // A variable may extend the previous value: X="$(X)123".
      const std::string previous = "$(" + variable.name + ")";
      const bool extends = !variable.valueFrom && variable.value != previous &&
                           variable.value.find(previous) != std::string::npos;
      if (!extends)
        warn(item_path(place, "env", i), "hides previous definition of \"" + variable.name +
                                             "\", which may be dropped when using apply");
    }
  }

  struct PortPlace {
    std::string path;
    const core::ContainerPort* port;
  };

  void compare_ports(const PortPlace& one, const PortPlace& other) {
    const core::ContainerPort &a = *one.port, &b = *other.port;
    const char* what = nullptr;
    if (a.hostIP == b.hostIP && a.hostPort == b.hostPort)
      what = "duplicate";
    else if (a.hostPort == 0 || b.hostPort == 0)
      what = "overlapping";
    else if (a.hostPort == b.hostPort && a.hostIP.empty() != b.hostIP.empty())
      what = "dangerously ambiguous";
    if (what) warn(one.path, std::string(what) + " port definition with " + other.path);
  }

  void check_ports() {
    std::map<std::string, std::vector<PortPlace>> by_number;
    std::map<std::string_view, std::string> by_name;
    each_container(spec_, path_ + "spec", [&](const auto& container, const std::string& path) {
      for (size_t i = 0; i < container.ports.size(); ++i) {
        const core::ContainerPort& port = container.ports[i];
        const PortPlace place{item_path(path, "ports", i), &port};
        if (!port.hostIP.empty() && port.hostPort == 0)
          warn(place.path, "hostIP set without hostPort: {Name:" + port.name + " HostPort:0 " +
                               "ContainerPort:" + std::to_string(port.containerPort) +
                               " Protocol:" + port.protocol + " HostIP:" + port.hostIP + "}");
        auto& others = by_number[std::to_string(port.containerPort) + "/" + port.protocol];
        if (warnings_.size() >= warnings_max) return;
        for (const PortPlace& other : others) compare_ports(place, other);
        others.push_back(place);
        if (port.name.empty()) continue;
        const auto [first, added] = by_name.emplace(port.name, place.path);
        if (!added)
          warn(place.path,
               "duplicate port name " + schema::quoted(port.name) + " with " + first->second +
                   ", services and probes that select ports by name will use " + first->second);
      }
    });
  }

  template <class Affinity>
  void check_terms(const schema::Boxed<Affinity>& affinity, const std::string& place) {
    if (!affinity) return;
    const auto& required = affinity->requiredDuringSchedulingIgnoredDuringExecution;
    for (size_t i = 0; i < required.size(); ++i)
      if (!required[i].labelSelector)
        warn(item_path(place, "requiredDuringSchedulingIgnoredDuringExecution", i) +
                 ".labelSelector",
             matches_nothing);
    const auto& preferred = affinity->preferredDuringSchedulingIgnoredDuringExecution;
    for (size_t i = 0; i < preferred.size(); ++i)
      if (!preferred[i].podAffinityTerm.labelSelector)
        warn(item_path(place, "preferredDuringSchedulingIgnoredDuringExecution", i) +
                 ".podAffinityTerm.labelSelector",
             matches_nothing);
  }

  void check_affinity() {
    if (!spec_.affinity) return;
    check_terms(spec_.affinity->podAffinity, path_ + "spec.affinity.podAffinity");
    check_terms(spec_.affinity->podAntiAffinity, path_ + "spec.affinity.podAntiAffinity");
  }

  const meta::ObjectMeta& metadata_;
  const core::PodSpec& spec_;
  const std::string path_;  // empty, or with a dot at its end
  std::vector<std::string>& warnings_;
};

}  // namespace

void warn_of_pod(const meta::ObjectMeta& metadata, const core::PodSpec& spec,
                 const std::string& path, std::vector<std::string>& warnings) {
  PodWarnings(metadata, spec, path.empty() ? path : path + ".", warnings).run();
}

std::string_view node_label_advice(std::string_view label) {
  for (const auto& [old, advice] : old_node_labels)
    if (old == label) return advice;
  return {};
}

void warn_of_node_selector(const core::NodeSelector& selector, const std::string& path,
                           std::vector<std::string>& warnings) {
  for (size_t i = 0; i < selector.nodeSelectorTerms.size(); ++i)
    warn_of_term(selector.nodeSelectorTerms[i], item_path(path, "nodeSelectorTerms", i), warnings);
}

void warn_of_claim_spec(const core::PersistentVolumeClaimSpec& spec, const std::string& path,
                        std::vector<std::string>& warnings) {
  warn_of_fractions(spec.resources.requests, {"storage"}, path + ".resources.requests", warnings);
  warn_of_fractions(spec.resources.limits, {"storage"}, path + ".resources.limits", warnings);
}

}  // namespace shoal
