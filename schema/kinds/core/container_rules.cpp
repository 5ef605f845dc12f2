#include <algorithm>
#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

constexpr const char* no_handler = "must specify a handler type";

void validate_ports(const std::vector<core::ContainerPort>& ports, const std::string& path,
                    FieldErrors& errors) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < ports.size(); ++i)
    if (schema::check_port_name(ports[i].name).empty() && !names.insert(ports[i].name).second)
      errors.push_back(
          schema::duplicate(item_path(path, "ports", i) + ".name", schema::quoted(ports[i].name)));
}

// Some templates use spaces as a placeholder for the image.
bool is_in_pod(const std::string& path) {
  return path.starts_with("spec.containers[") || path.starts_with("spec.initContainers[") ||
         path.find(".ephemeralContainers[") != std::string::npos;
}

void validate_image(const std::string& image, const std::string& path, FieldErrors& errors) {
  if (image.empty())
    errors.push_back(schema::required(path + ".image"));
  else if (is_in_pod(path) && trim(image) != image)
    errors.push_back(schema::invalid(path + ".image", schema::quoted(image),
                                     "must not have leading or trailing whitespace"));
}

// Readiness probes never end a container, so they have no grace period. Liveness and startup probes
// must have a success threshold of 1.
void validate_probes(const core::Container& container, const std::string& path,
                     FieldErrors& errors) {
  const auto one_success = [&](const schema::Boxed<core::Probe>& probe, const char* name) {
    if (probe && probe->successThreshold != 1)
      errors.push_back(schema::invalid(join_path(path, name) + ".successThreshold",
                                       std::to_string(probe->successThreshold), "must be 1"));
  };
  one_success(container.livenessProbe, "livenessProbe");
  const auto& readiness = container.readinessProbe;
  if (readiness && readiness->terminationGracePeriodSeconds)
    errors.push_back(schema::invalid(path + ".readinessProbe.terminationGracePeriodSeconds",
                                     std::to_string(*readiness->terminationGracePeriodSeconds),
                                     "must not be set for readinessProbes"));
  one_success(container.startupProbe, "startupProbe");
}

// An init container without restartPolicy=Always ends before the others start, so it must not have
// probes.
void validate_init_container(const core::Container& container, const std::string& path,
                             FieldErrors& errors) {
  const auto refuse = [&](bool given, const char* name) {
    if (given)
      errors.push_back(
          schema::forbidden(join_path(path, name),
                            "may not be set for init containers without restartPolicy=Always"));
  };
  refuse(container.lifecycle.has_value(), "lifecycle");
  refuse(container.livenessProbe.has_value(), "livenessProbe");
  refuse(container.readinessProbe.has_value(), "readinessProbe");
  refuse(container.startupProbe.has_value(), "startupProbe");
  for (size_t i = 0; i < container.resizePolicy.size(); ++i)
    if (container.resizePolicy[i].restartPolicy == "RestartContainer")
      errors.push_back(schema::invalid(
          item_path(path, "resizePolicy", i) + ".restartPolicy", "\"RestartContainer\"",
          "must not be set to 'RestartContainer' for non-sidecar initContainers"));
}

void validate_read_only(const core::VolumeMount& mount, const std::string& path,
                        FieldErrors& errors) {
  const std::string asked = mount.recursiveReadOnly.value_or("Disabled");
  if (asked == "Disabled") return;
  if (asked != "Enabled" && asked != "IfPossible")
    return errors.push_back(
        schema::not_supported(path, schema::quoted(asked), {"Disabled", "Enabled", "IfPossible"}));
  if (!mount.readOnly)
    errors.push_back(schema::forbidden(path, "may only be specified when readOnly is true"));
  if (mount.mountPropagation.value_or("None") != "None")
    errors.push_back(schema::forbidden(
        path, "may only be specified when mountPropagation is None or not specified"));
}

// Reports each device that has the name or the path of a mount.
void refuse_mounted_devices(const std::vector<core::VolumeDevice>& devices,
                            const std::vector<core::VolumeMount>& mounts, const std::string& path,
                            FieldErrors& errors) {
  for (size_t i = 0; i < devices.size() && errors.size() < schema::causes_max; ++i) {
    const std::string item = item_path(path, "volumeDevices", i);
    for (const core::VolumeMount& mount : mounts) {
      if (mount.name == devices[i].name)
        errors.push_back(schema::invalid(item + ".name", schema::quoted(mount.name),
                                         "must not already exist in volumeMounts"));
      if (mount.mountPath == devices[i].devicePath)
        errors.push_back(schema::invalid(item + ".devicePath", schema::quoted(mount.mountPath),
                                         "must not already exist as a path in volumeMounts"));
    }
  }
}

// A volume is either mounted or used as a device. Mounts and devices must have different paths.
void validate_devices(const std::vector<core::VolumeDevice>& devices,
                      const std::vector<core::VolumeMount>& mounts, const std::string& path,
                      FieldErrors& errors) {
  std::set<std::string_view> names, places;
  const auto refuse = [&](const std::string& field, const std::string& value, const char* why) {
    errors.push_back(schema::invalid(field, schema::quoted(value), why));
  };
  for (size_t i = 0; i < devices.size(); ++i) {
    const auto& [name, place] = devices[i];
    const std::string item = item_path(path, "volumeDevices", i);
    if (!name.empty() && !names.insert(name).second) refuse(item + ".name", name, "must be unique");
    if (place.empty()) continue;
    if (places.contains(place)) refuse(item + ".devicePath", place, "must be unique");
    if (std::ranges::count(split_at(place, '/'), "..") != 0)
      refuse(item + ".devicePath", place, "can not contain backsteps ('..')");
    else
      places.insert(place);
  }
  for (size_t i = 0; i < mounts.size(); ++i) {
    const std::string item = item_path(path, "volumeMounts", i);
    if (names.contains(mounts[i].name))
      refuse(item + ".name", mounts[i].name, "must not already exist in volumeDevices");
    if (places.contains(mounts[i].mountPath))
      refuse(item + ".mountPath", mounts[i].mountPath,
             "must not already exist as a path in volumeDevices");
  }
  refuse_mounted_devices(devices, mounts, path, errors);
}

// Like Kubernetes, this reports single policies with the path of the list.
void validate_resize_policy(const std::vector<core::ContainerResizePolicy>& policies,
                            const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> seen;
  for (size_t i = 0; i < policies.size(); ++i) {
    const auto& [name, restart] = policies[i];
    if (!seen.insert(name).second)
      errors.push_back(
          schema::duplicate(path + "[" + std::to_string(i) + "]", schema::quoted(name)));
    if (name.empty() || restart.empty()) errors.push_back(schema::required(path));
    if (!name.empty() && name != "cpu" && name != "memory")
      errors.push_back(schema::not_supported(path, schema::quoted(name), {"cpu", "memory"}));
    if (!restart.empty() && restart != "NotRequired" && restart != "RestartContainer")
      errors.push_back(schema::not_supported(path, schema::quoted(restart),
                                             {"NotRequired", "RestartContainer"}));
  }
}

void validate_mounts(const std::vector<core::VolumeMount>& mounts, bool privileged,
                     const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> places;
  const std::string list = path + ".volumeMounts";
  for (size_t i = 0; i < mounts.size(); ++i) {
    const core::VolumeMount& mount = mounts[i];
    const std::string place = list + "[" + std::to_string(i) + "]";
    add_if_empty(errors, place + ".mountPath", mount.mountPath);
    if (!places.insert(mount.mountPath).second)
      errors.push_back(
          schema::invalid(place + ".mountPath", schema::quoted(mount.mountPath), "must be unique"));
    if (!mount.subPath.empty()) validate_relative_path(mount.subPath, list + ".subPath", errors);
    if (!mount.subPathExpr.empty()) {
      if (!mount.subPath.empty())
        errors.push_back(schema::invalid(place + ".subPathExpr", schema::quoted(mount.subPathExpr),
                                         "subPathExpr and subPath are mutually exclusive"));
      validate_relative_path(mount.subPathExpr, list + ".subPathExpr", errors);
    }
    if (mount.mountPropagation)
      add_unless_one_of(errors, list + ".mountPropagation", *mount.mountPropagation,
                        {"Bidirectional", "HostToContainer", "None"});
    if (mount.mountPropagation == "Bidirectional" && !privileged)
      errors.push_back(schema::forbidden(
          list + ".mountPropagation",
          "Bidirectional mount propagation is available only to privileged containers"));
    validate_read_only(mount, list + ".recursiveReadOnly", errors);
  }
}

template <class Container>
bool is_privileged(const Container& container) {
  return container.securityContext && container.securityContext->privileged.value_or(false);
}

}  // namespace

void validate_container(const core::Container& container, const std::string& path,
                        FieldErrors& errors) {
  validate_image(container.image, path, errors);
  validate_ports(container.ports, path, errors);
  validate_env_from(container.envFrom, path, errors);
  validate_mounts(container.volumeMounts, is_privileged(container), path, errors);
  validate_devices(container.volumeDevices, container.volumeMounts, path, errors);
  validate_resize_policy(container.resizePolicy, path + ".resizePolicy", errors);
  const bool is_init = path.find(".initContainers[") != std::string::npos;
  if (is_init && container.restartPolicy != "Always")
    validate_init_container(container, path, errors);
  else
    validate_probes(container, path, errors);
}

// An ephemeral container is only for debugging. It has no ports, probes, lifecycle hooks or
// resources of its own.
void validate_ephemeral_container(const core::EphemeralContainer& container,
                                  const std::string& path, FieldErrors& errors) {
  validate_image(container.image, path, errors);
  validate_env_from(container.envFrom, path, errors);
  validate_mounts(container.volumeMounts, is_privileged(container), path, errors);
  validate_devices(container.volumeDevices, container.volumeMounts, path, errors);
  validate_ports(container.ports, path, errors);
  validate_resize_policy(container.resizePolicy, path + ".resizePolicy", errors);
  const auto refuse = [&](bool given, std::string_view name) {
    if (given)
      errors.push_back(
          schema::forbidden(join_path(path, name), "cannot be set for an Ephemeral Container"));
  };
  refuse(schema::was_sent(container.ports), "ports");
  refuse(container.livenessProbe.has_value(), "livenessProbe");
  refuse(container.readinessProbe.has_value(), "readinessProbe");
  refuse(container.startupProbe.has_value(), "startupProbe");
  refuse(container.lifecycle.has_value(), "lifecycle");
  refuse(!container.resources.limits.empty() || !container.resources.requests.empty() ||
             schema::was_sent(container.resources.claims),
         "resources");
  refuse(schema::was_sent(container.resizePolicy), "resizePolicy");
  refuse(container.restartPolicy.has_value(), "restartPolicy");
  refuse(schema::was_sent(container.restartPolicyRules), "restartPolicyRules");
  for (size_t i = 0; i < container.volumeMounts.size(); ++i) {
    const std::string mount = item_path("", "volumeMounts", i);
    refuse(!container.volumeMounts[i].subPath.empty(), mount + ".subPath");
    refuse(!container.volumeMounts[i].subPathExpr.empty(), mount + ".subPathExpr");
  }
}

void validate_probe(const core::Probe& probe, const std::string& path, FieldErrors& errors) {
  if (!probe.exec && !probe.httpGet && !probe.tcpSocket && !probe.grpc)
    errors.push_back(schema::required(path, no_handler));
  if (probe.grpc && probe.grpc->port == 0 && !probe.exec && !probe.httpGet && !probe.tcpSocket)
    errors.push_back(
        schema::invalid(path + ".grpc.port", "0", "must be between 1 and 65535, inclusive"));
}

void validate_lifecycle_handler(const core::LifecycleHandler& handler, const std::string& path,
                                FieldErrors& errors) {
  if (!handler.exec && !handler.httpGet && !handler.tcpSocket && !handler.sleep)
    errors.push_back(schema::required(path, no_handler));
}

void validate_http_get(const core::HTTPGetAction& action, const std::string& path,
                       FieldErrors& errors) {
  for (const core::HTTPHeader& header : action.httpHeaders)
    add_invalid(errors, path + ".httpHeaders", header.name, schema::check_header_name(header.name));
}

void validate_exec(const core::ExecAction& action, const std::string& path, FieldErrors& errors) {
  if (action.command.empty()) errors.push_back(schema::required(path + ".command"));
}

}  // namespace shoal
