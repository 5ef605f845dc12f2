
#include "schema/base/contains.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

using Names = std::vector<std::string>;

const Names& fields_for(FieldsFor use) {
  static const Names environment = {"metadata.name",
                                    "metadata.namespace",
                                    "metadata.uid",
                                    "spec.nodeName",
                                    "spec.serviceAccountName",
                                    "status.hostIP",
                                    "status.hostIPs",
                                    "status.podIP",
                                    "status.podIPs"};
  static const Names files = {"metadata.annotations", "metadata.labels", "metadata.name",
                              "metadata.namespace", "metadata.uid"};
  return use == FieldsFor::environment ? environment : files;
}

bool is_field(std::string_view name) {
  static const Names elsewhere = {"metadata.annotations", "metadata.labels", "spec.restartPolicy",
                                  "spec.schedulerName", "status.phase"};
  return contains(fields_for(FieldsFor::environment), name) || contains(elsewhere, name);
}

// Returns "a" for metadata.labels['a'], or nothing if the path contains no such key.
std::optional<std::string_view> subscript_of(std::string_view path) {
  const size_t open = path.find("['");
  if (open == std::string_view::npos || !path.ends_with("']")) return std::nullopt;
  return path.substr(open + 2, path.size() - open - 4);
}

void validate_subscript(std::string_view whole, std::string_view key, const std::string& path,
                        FieldErrors& errors) {
  const std::string_view map = whole.substr(0, whole.find('['));
  if (map == "metadata.labels")
    return add_invalid(errors, path, key, schema::check_qualified_name(key));
  if (map == "metadata.annotations") {
    const std::string lower = to_lower(std::string(key));
    return add_invalid(errors, path, lower, schema::check_qualified_name(lower));
  }
  errors.push_back(schema::invalid(
      path + ".fieldPath", schema::quoted(whole),
      "error converting fieldPath: field label does not support subscript: " + std::string(whole)));
}

void validate_reference(const std::string& name, const std::string& key, const std::string& path,
                        FieldErrors& errors) {
  add_invalid(errors, path + ".name", name, schema::check_dns1123_subdomain(name));
  if (!key.empty()) add_invalid(errors, path + ".key", key, schema::check_config_key(key));
}

size_t count_sources(const core::EnvVarSource& from) {
  return size_t{from.fieldRef.has_value()} + size_t{from.resourceFieldRef.has_value()} +
         size_t{from.configMapKeyRef.has_value()} + size_t{from.secretKeyRef.has_value()} +
         size_t{from.fileKeyRef.has_value()};
}

void validate_sources(const core::EnvVarSource& from, const std::string& path,
                      FieldErrors& errors) {
  if (from.fieldRef)
    validate_field_path(*from.fieldRef, FieldsFor::environment, path + ".fieldRef", errors);
  if (from.resourceFieldRef)
    validate_resource_selector(*from.resourceFieldRef, FieldsFor::environment,
                               path + ".resourceFieldRef", errors);
  if (from.configMapKeyRef)
    validate_reference(from.configMapKeyRef->name, from.configMapKeyRef->key,
                       path + ".configMapKeyRef", errors);
  if (from.secretKeyRef)
    validate_reference(from.secretKeyRef->name, from.secretKeyRef->key, path + ".secretKeyRef",
                       errors);
  if (from.fileKeyRef)
    validate_no_backsteps(from.fileKeyRef->path, path + ".fileKeyRef.path", errors);
}

}  // namespace

void validate_field_path(const core::ObjectFieldSelector& selector, FieldsFor use,
                         const std::string& path, FieldErrors& errors) {
  const bool is_old_name = selector.fieldPath == "spec.host";
  const std::string wanted = is_old_name ? "spec.nodeName" : selector.fieldPath;
  const std::string place = path + ".fieldPath";
  if (wanted.empty()) return errors.push_back(schema::required(place));
  if (selector.apiVersion != "v1")
    return errors.push_back(schema::invalid(
        place, schema::quoted(wanted),
        "error converting fieldPath: unsupported pod version: " + selector.apiVersion));
  if (const auto key = subscript_of(wanted)) return validate_subscript(wanted, *key, path, errors);
  if (!is_field(wanted))
    errors.push_back(
        schema::invalid(place, schema::quoted(wanted),
                        "error converting fieldPath: field label not supported: " + wanted));
  else if (!contains(fields_for(use), wanted))
    errors.push_back(schema::not_supported(place, schema::quoted(wanted), fields_for(use)));
}

void validate_resource_selector(const core::ResourceFieldSelector& selector, FieldsFor use,
                                const std::string& path, FieldErrors& errors) {
  static const Names known = {"limits.cpu",   "limits.ephemeral-storage",   "limits.memory",
                              "requests.cpu", "requests.ephemeral-storage", "requests.memory"};
  const std::string& name = selector.resource;
  const bool huge =
      name.starts_with("requests.hugepages-") || name.starts_with("limits.hugepages-");
  if (use == FieldsFor::files && selector.containerName.empty())
    errors.push_back(schema::required(path + ".containerName"));
  else if (name.empty())
    errors.push_back(schema::required(path + ".resource"));
  else if (!huge)
    add_unless_one_of(errors, path + ".resource", name, known);
  if (!huge && !contains(known, name)) return;
  static const Names cpu = {"1m", "1"};
  static const Names bytes = {"1",   "1k",  "1M",  "1G",  "1T",  "1P", "1E",
                              "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"};
  const std::string divisor = selector.divisor.is_zero() ? "1" : selector.divisor.to_string();
  const std::string what = name.substr(name.find('.') + 1);
  if (contains(what == "cpu" ? cpu : bytes, divisor)) return;
  const std::string words =
      what == "cpu" ? "1m and 1" : "1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei";
  const std::string subject = what == "ephemeral-storage" ? "local ephemeral storage"
                              : huge                      ? "hugepages"
                                                          : what;
  errors.push_back(schema::invalid(
      path + ".divisor", schema::quoted(name),
      "only divisor's values " + words + " are supported with the " + subject + " resource"));
}

void validate_env_var(const core::EnvVar& variable, const std::string& path, FieldErrors& errors) {
  if (!variable.valueFrom) return;
  const std::string place = path + ".valueFrom";
  validate_sources(*variable.valueFrom, place, errors);
  const size_t sources = count_sources(*variable.valueFrom);
  const auto refuse = [&](const char* why) {
    errors.push_back(schema::invalid(place, "\"\"", why));
  };
  if (sources == 0)
    refuse(
        "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` "
        "or `fileKeyRef`");
  else if (!variable.value.empty())
    refuse("may not be specified when `value` is not empty");
  else if (sources > 1)
    refuse("may not have more than one field specified at a time");
}

void validate_env_from(const std::vector<core::EnvFromSource>& sources, const std::string& path,
                       FieldErrors& errors) {
  const std::string list = path + ".envFrom";
  for (size_t i = 0; i < sources.size(); ++i) {
    const core::EnvFromSource& source = sources[i];
    const std::string place = list + "[" + std::to_string(i) + "]";
    if (!source.prefix.empty())
      add_invalid(errors, place + ".prefix", source.prefix,
                  schema::check_environment_name(source.prefix));
    if (source.configMapRef)
      add_unless_name(errors, place + ".configMapRef.name", source.configMapRef->name);
    if (source.secretRef)
      add_unless_name(errors, place + ".secretRef.name", source.secretRef->name);
    if (!source.configMapRef && !source.secretRef)
      errors.push_back(
          schema::invalid(list, "\"\"", "must specify one of: `configMapRef` or `secretRef`"));
    if (source.configMapRef && source.secretRef)
      errors.push_back(
          schema::invalid(list, "\"\"", "may not have more than one field specified at a time"));
  }
}

}  // namespace shoal
