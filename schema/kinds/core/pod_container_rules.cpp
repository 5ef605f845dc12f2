#include <map>
#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

template <class Container>
using Containers = std::vector<Container>;
using Volumes = std::map<std::string_view, const core::Volume*>;

// Containers can only use volumes that are valid.
Volumes usable_volumes(const core::PodSpec& spec) {
  Volumes volumes;
  for (const core::Volume& volume : spec.volumes)
    if (schema::validate(core::Volume::descriptor(), &volume, nullptr, rules()).empty())
      volumes.emplace(volume.name, &volume);
  return volumes;
}

void validate_known(const std::string& name, const Volumes& volumes, const std::string& path,
                    FieldErrors& errors) {
  if (name.empty()) errors.push_back(schema::required(path + ".name"));
  if (!volumes.contains(name))
    errors.push_back(schema::not_found(path + ".name", schema::quoted(name)));
}

void validate_device(const core::VolumeDevice& device, const Volumes& volumes,
                     const std::string& path, FieldErrors& errors) {
  const auto found = volumes.find(device.name);
  if (found != volumes.end() && !found->second->persistentVolumeClaim && !found->second->ephemeral)
    errors.push_back(schema::invalid(
        path + ".name", schema::quoted(device.name),
        "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode"));
  validate_known(device.name, volumes, path, errors);
}

template <class Container>
void validate_volumes_of(const Containers<Container>& containers, const Volumes& volumes,
                         const std::string& list, FieldErrors& errors) {
  for (size_t i = 0; i < containers.size(); ++i) {
    const std::string place = list + "[" + std::to_string(i) + "]";
    for (size_t k = 0; k < containers[i].volumeMounts.size(); ++k)
      validate_known(containers[i].volumeMounts[k].name, volumes,
                     item_path(place, "volumeMounts", k), errors);
    for (size_t k = 0; k < containers[i].volumeDevices.size(); ++k)
      validate_device(containers[i].volumeDevices[k], volumes, item_path(place, "volumeDevices", k),
                      errors);
  }
}

std::string port_path(const std::string& list, size_t container, size_t port) {
  return item_path(list + "[" + std::to_string(container) + "]", "ports", port) + ".hostPort";
}

// Each host port may be used by only one of the containers that run at the same time.
void validate_host_ports(const core::Container& container, const std::string& list, size_t i,
                         std::set<std::string>& taken, FieldErrors& errors) {
  for (size_t k = 0; k < container.ports.size(); ++k) {
    const core::ContainerPort& port = container.ports[k];
    if (port.hostPort == 0) continue;
    const std::string key = port.protocol + "/" + port.hostIP + "/" + std::to_string(port.hostPort);
    if (!taken.insert(key).second)
      errors.push_back(schema::duplicate(port_path(list, i, k), schema::quoted(key)));
  }
}

// In the host's network, a port of a container is a port of the host. Templates may leave it out.
void validate_host_network(const core::PodSpec& spec, const std::string& path,
                           FieldErrors& errors) {
  if (!spec.hostNetwork) return;
  for (size_t i = 0; i < spec.containers.size(); ++i)
    for (size_t k = 0; k < spec.containers[i].ports.size(); ++k) {
      const core::ContainerPort& port = spec.containers[i].ports[k];
      if (port.hostPort == port.containerPort || (port.hostPort == 0 && !is_of_pod(path))) continue;
      errors.push_back(schema::invalid(port_path(path + ".containers", i, k),
                                       std::to_string(port.hostPort),
                                       "must match `containerPort` when `hostNetwork` is true"));
    }
}

void validate_hostname_override(const core::PodSpec& spec, const std::string& path,
                                FieldErrors& errors) {
  if (!spec.hostnameOverride) return;
  constexpr size_t hostname_bytes_max = 64;  // of Linux
  const std::string &name = *spec.hostnameOverride, field = path + ".hostnameOverride";
  if (spec.setHostnameAsFQDN == true)
    errors.push_back(
        schema::forbidden(field, "may not be specified when setHostnameAsFQDN is true"));
  if (spec.hostNetwork)
    errors.push_back(schema::forbidden(field, "may not be specified when hostNetwork is true"));
  if (name.size() > hostname_bytes_max)
    errors.push_back(schema::too_long(field, hostname_bytes_max));
  add_invalid(errors, field, name, schema::check_dns1123_subdomain(name));
}

void validate_sleeps(const Containers<core::Container>& containers, int64_t grace,
                     const std::string& list, FieldErrors& errors) {
  const auto check = [&](const schema::Boxed<core::LifecycleHandler>& handler,
                         const std::string& path) {
    if (!handler || !handler->sleep) return;
    const int64_t seconds = handler->sleep->seconds;
    if (seconds < 0 || seconds > grace)
      errors.push_back(
          schema::invalid(path + ".sleep", std::to_string(seconds),
                          "must be non-negative and less than terminationGracePeriodSeconds (" +
                              std::to_string(grace) + ")"));
  };
  for (size_t i = 0; i < containers.size(); ++i) {
    if (!containers[i].lifecycle) continue;
    if (list.ends_with("initContainers") && containers[i].restartPolicy != "Always") continue;
    const std::string place = list + "[" + std::to_string(i) + "].lifecycle";
    check(containers[i].lifecycle->postStart, place + ".postStart");
    check(containers[i].lifecycle->preStop, place + ".preStop");
  }
}

void validate_restart_rules(const std::vector<core::Container>& containers, const std::string& list,
                            FieldErrors& errors) {
  constexpr size_t rules_max = 20, exit_codes_max = 255;
  for (size_t i = 0; i < containers.size(); ++i) {
    const auto& rules = containers[i].restartPolicyRules;
    const std::string path = list + "[" + std::to_string(i) + "]";
    if (containers[i].restartPolicy)
      add_unless_one_of(errors, path + ".restartPolicy", *containers[i].restartPolicy,
                        {"Always", "Never", "OnFailure"});
    else if (!rules.empty())
      errors.push_back(schema::required(path + ".restartPolicy",
                                        "must specify restartPolicy when restart rules are used"));
    if (rules.size() > rules_max)
      errors.push_back(schema::too_many(path + ".restartPolicyRules", rules.size(), rules_max));
    for (size_t r = 0; r < rules.size(); ++r) {
      const std::string place = item_path(path, "restartPolicyRules", r);
      add_unless_one_of(errors, place + ".action", rules[r].action,
                        {"Restart", "RestartAllContainers"});
      if (rules[r].exitCodes)
        add_unless_one_of(errors, place + ".exitCodes.operator", rules[r].exitCodes->operator_,
                          {"In", "NotIn"});
      else
        errors.push_back(schema::required(place + ".exitCodes", "must be specified"));
      if (const size_t codes = rules[r].exitCodes ? rules[r].exitCodes->values.size() : 0;
          codes > exit_codes_max)
        errors.push_back(schema::too_many(place + ".exitCodes.values", codes, exit_codes_max));
    }
  }
}

// Finds names that occur in more than one list. The schema's rules find repetitions within a list.
void validate_names(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> names;
  for (const core::Container& container : spec.containers) names.insert(container.name);
  for (size_t i = 0; i < spec.initContainers.size(); ++i)
    if (names.contains(spec.initContainers[i].name) && !spec.initContainers[i].name.empty())
      errors.push_back(schema::duplicate(item_path(path, "initContainers", i) + ".name",
                                         schema::quoted(spec.initContainers[i].name)));
  for (const core::Container& container : spec.initContainers) names.insert(container.name);
  for (size_t i = 0; i < spec.ephemeralContainers.size(); ++i) {
    const core::EphemeralContainer& container = spec.ephemeralContainers[i];
    const std::string place = item_path(path, "ephemeralContainers", i);
    if (names.contains(container.name))
      errors.push_back(schema::duplicate(place + ".name", schema::quoted(container.name)));
    if (!container.targetContainerName.empty() && !names.contains(container.targetContainerName))
      errors.push_back(schema::not_found(place + ".targetContainerName",
                                         schema::quoted(container.targetContainerName)));
  }
}

// A pod that never restarts does not restart containers when their resources change, either.
void validate_resizing(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  if (spec.restartPolicy != "Never") return;
  each_container(spec, path, [&](const auto& container, const std::string& place) {
    for (const core::ContainerResizePolicy& policy : container.resizePolicy)
      if (policy.restartPolicy != "NotRequired")
        errors.push_back(
            schema::invalid(place + ".resizePolicy", schema::quoted(policy.restartPolicy),
                            "must be 'NotRequired' when pod `restartPolicy` is 'Never'"));
  });
}

// Files with variables are written by other containers of the pod.
void validate_variable_files(const core::PodSpec& spec, const std::string& path,
                             FieldErrors& errors) {
  Volumes volumes;
  for (const core::Volume& volume : spec.volumes) volumes[volume.name] = &volume;
  each_container(spec, path, [&](const auto& container, const std::string& place) {
    for (size_t i = 0; i < container.env.size(); ++i) {
      const auto& from = container.env[i].valueFrom;
      if (!from || !from->fileKeyRef) continue;
      const std::string field = item_path(place, "env", i) + ".valueFrom.fileKeyRef.volumeName";
      const std::string& name = from->fileKeyRef->volumeName;
      add_if_empty(errors, field, name);
      if (const auto found = volumes.find(name); found == volumes.end())
        errors.push_back(schema::not_found(field, schema::quoted(name)));
      else if (!found->second->emptyDir)
        errors.push_back(schema::invalid(field, schema::quoted(name),
                                         "referenced volume must be of type emptyDir"));
    }
  });
}

}  // namespace

void validate_used_volumes(const core::PodSpec& spec, const std::vector<std::string>& claims,
                           const std::string& path, FieldErrors& errors) {
  static const core::Volume of_claim = [] {
    core::Volume volume;
    volume.persistentVolumeClaim.emplace();
    return volume;
  }();
  Volumes volumes = usable_volumes(spec);
  for (const std::string& name : claims) volumes[name] = &of_claim;
  validate_volumes_of(spec.initContainers, volumes, path + ".initContainers", errors);
  validate_volumes_of(spec.containers, volumes, path + ".containers", errors);
  validate_volumes_of(spec.ephemeralContainers, volumes, path + ".ephemeralContainers", errors);
}

void validate_containers(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const std::string init = path + ".initContainers", main = path + ".containers";
  const int64_t grace = spec.terminationGracePeriodSeconds.value_or(0);
  validate_sleeps(spec.initContainers, grace, init, errors);

  for (size_t i = 0; i < spec.initContainers.size(); ++i) {
    // Init containers run one after another. Like Kubernetes, this reports each as the first.
    std::set<std::string> taken;
    validate_host_ports(spec.initContainers[i], init, 0, taken, errors);
  }
  validate_sleeps(spec.containers, grace, main, errors);
  validate_resizing(spec, path, errors);
  std::set<std::string> taken;
  for (size_t i = 0; i < spec.containers.size(); ++i)
    validate_host_ports(spec.containers[i], main, i, taken, errors);
  validate_restart_rules(spec.initContainers, init, errors);
  validate_restart_rules(spec.containers, main, errors);
  validate_host_network(spec, path, errors);
  validate_hostname_override(spec, path, errors);
  validate_names(spec, path, errors);
  validate_variable_files(spec, path, errors);
}

}  // namespace shoal
