#include "schema/kinds/apiextensions/definition_rules.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/pkix/pem.hpp"
#include "schema/custom/definition.hpp"
#include "schema/kinds/apiextensions/custom_definition.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/webhook_rules.hpp"

namespace shoal {
namespace {

using apiextensions::CustomResourceDefinition;
using apiextensions::CustomResourceDefinitionNames;
using apiextensions::CustomResourceDefinitionSpec;
using apiextensions::CustomResourceDefinitionVersion;

std::string comma_separated(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) (text += text.empty() ? "" : ",") += word;
  return text;
}

void check_label(const std::string& name, const std::string& path, FieldErrors& errors) {
  const auto found = schema::check_dns1035_label(name);
  if (!found.empty())
    errors.push_back(schema::invalid(path, schema::quoted(name), comma_separated(found)));
}

void check_kind_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  const auto found = schema::check_dns1035_label(to_lower(name));
  if (!name.empty() && !found.empty())
    errors.push_back(schema::invalid(
        path, schema::quoted(name),
        "may have mixed case, but should otherwise match: " + comma_separated(found)));
}

void check_names(const CustomResourceDefinitionNames& names, const std::string& path,
                 FieldErrors& errors) {
  if (!names.plural.empty()) check_label(names.plural, path + ".plural", errors);
  if (!names.singular.empty()) check_label(names.singular, path + ".singular", errors);
  check_kind_name(names.kind, path + ".kind", errors);
  check_kind_name(names.listKind, path + ".listKind", errors);
  for (size_t i = 0; i < names.shortNames.size(); ++i)
    check_label(names.shortNames[i], item_path(path, "shortNames", i), errors);
  if (!names.kind.empty() && names.kind == names.listKind)
    errors.push_back(schema::invalid(path + ".listKind", schema::quoted(names.listKind),
                                     "kind and listKind may not be the same"));
  for (size_t i = 0; i < names.categories.size(); ++i)
    check_label(names.categories[i], item_path(path, "categories", i), errors);
}

void check_group(const std::string& group, FieldErrors& errors) {
  if (group.empty()) return errors.push_back(schema::required("spec.group"));
  const auto found = schema::check_dns1123_subdomain(group);
  if (!found.empty())
    errors.push_back(schema::invalid("spec.group", schema::quoted(group), comma_separated(found)));
  else if (group.find('.') == std::string::npos)
    errors.push_back(schema::invalid("spec.group", schema::quoted(group),
                                     "should be a domain with at least one dot"));
}

// Replicas and label selectors must be in certain parts of the object.
void check_scale_path(const std::string& json_path, const std::string& path,
                      std::initializer_list<std::string_view> parents, const std::string& words,
                      FieldErrors& errors) {
  if (json_path.empty()) return errors.push_back(schema::required(path));
  const bool known = std::ranges::any_of(
      parents, [&](std::string_view parent) { return json_path.starts_with(parent); });
  if (json_path[0] != '.')
    errors.push_back(schema::invalid(path, schema::quoted(json_path),
                                     "must be a simple json path starting with ."));
  else if (!known)
    errors.push_back(schema::invalid(path, schema::quoted(json_path), words));
}

void check_subresources(const apiextensions::CustomResourceSubresources& subresources,
                        const std::string& path, FieldErrors& errors) {
  if (!subresources.scale) return;
  const auto& scale = *subresources.scale;
  check_scale_path(scale.specReplicasPath, path + ".scale.specReplicasPath", {".spec."},
                   "should be a json path under .spec", errors);
  check_scale_path(scale.statusReplicasPath, path + ".scale.statusReplicasPath", {".status."},
                   "should be a json path under .status", errors);
  if (scale.labelSelectorPath.value_or("").empty()) return;
  check_scale_path(*scale.labelSelectorPath, path + ".scale.labelSelectorPath",
                   {".spec.", ".status."}, "should be a json path under either .spec or .status",
                   errors);
}

void check_one_of(const std::string& value, std::initializer_list<std::string_view> allowed,
                  const std::string& path, FieldErrors& errors) {
  if (value.empty() || std::ranges::find(allowed, value) != allowed.end()) return;
  errors.push_back(
      schema::invalid(path, schema::quoted(value),
                      "must be one of " + comma_separated({allowed.begin(), allowed.end()})));
}

void check_column(const apiextensions::CustomResourceColumnDefinition& column,
                  const std::string& path, FieldErrors& errors) {
  add_if_empty(errors, path + ".name", column.name);
  if (column.type.empty())
    errors.push_back(
        schema::required(path + ".type", "must be one of boolean,date,integer,number,string"));
  check_one_of(column.type, {"boolean", "date", "integer", "number", "string"}, path + ".type",
               errors);
  check_one_of(column.format,
               {"byte", "date", "date-time", "double", "float", "int32", "int64", "password"},
               path + ".format", errors);
  add_if_empty(errors, path + ".JSONPath", column.jsonPath);
  if (!column.jsonPath.empty() && column.jsonPath[0] != '.')
    errors.push_back(schema::invalid(path + ".JSONPath", schema::quoted(column.jsonPath),
                                     "must be a simple json path starting with ."));
}

void check_deprecation(const CustomResourceDefinitionVersion& version, const std::string& path,
                       FieldErrors& errors) {
  constexpr size_t warning_max_bytes = 256;
  if (!version.deprecationWarning) return;
  const std::string& warning = *version.deprecationWarning;
  const auto refuse = [&](const std::string& words) {
    errors.push_back(schema::invalid(path + ".deprecationWarning", schema::quoted(warning), words));
  };
  if (!version.deprecated) return refuse("can only be set for deprecated versions");
  if (warning.size() > warning_max_bytes) refuse("must be <= 256 characters long");
  if (warning.empty()) refuse("must not be an empty string");
  const auto control =
      std::ranges::find_if(warning, [](unsigned char c) { return c < ' ' || c == 0x7f; });
  if (control != warning.end())
    refuse("must only contain printable UTF-8 characters; non-printable character found at index " +
           std::to_string(control - warning.begin()));
}

// Whether a member is the same in all versions. Kubernetes reports errors in such members with the
// path that they had before versions existed.
template <class T>
bool is_shared(const std::vector<CustomResourceDefinitionVersion>& versions,
               T CustomResourceDefinitionVersion::* member) {
  return std::ranges::all_of(versions, [&](const CustomResourceDefinitionVersion& version) {
    return version.*member == versions[0].*member;
  });
}

class VersionCheck {
 public:
  VersionCheck(const CustomResourceDefinitionSpec& spec, FieldErrors& errors)
      : versions_(spec.versions), errors_(errors) {
    if (versions_.empty()) return;
    shared_schema_ = is_shared(versions_, &CustomResourceDefinitionVersion::schema_);
    shared_subresources_ = is_shared(versions_, &CustomResourceDefinitionVersion::subresources);
    shared_columns_ =
        is_shared(versions_, &CustomResourceDefinitionVersion::additionalPrinterColumns);
    shared_selectable_ = is_shared(versions_, &CustomResourceDefinitionVersion::selectableFields);
  }

  // Checks what differs between versions.
  void check_each() {
    for (size_t i = 0; i < versions_.size(); ++i)
      if (!versions_[i].schema_ || !versions_[i].schema_->openAPIV3Schema)
        errors_.push_back(
            schema::required(item_path("spec", "versions", i) + ".schema.openAPIV3Schema"));
    for (size_t i = 0; i < versions_.size(); ++i) {
      const CustomResourceDefinitionVersion& version = versions_[i];
      const std::string path = item_path("spec", "versions", i);
      check_label(version.name, path + ".name", errors_);
      check_deprecation(version, path, errors_);
      if (!shared_schema_) check_schema(version, path + ".schema", has_status(version));
      if (!shared_subresources_) check_subresources(version, path);
      if (!shared_columns_) check_columns(version, path);
      if (!shared_selectable_) check_selectable(version, path);
    }
  }

  // Checks what is the same in all versions.
  void check_shared() {
    if (versions_.empty()) return;
    if (shared_schema_)
      check_schema(versions_[0], "spec.validation", std::ranges::any_of(versions_, has_status));
    if (shared_subresources_) check_subresources(versions_[0], "spec");
    if (shared_columns_) check_columns(versions_[0], "spec");
    if (shared_selectable_) check_selectable(versions_[0], "spec");
  }

 private:
  static bool has_status(const CustomResourceDefinitionVersion& version) {
    return version.subresources && version.subresources->status;
  }
  void check_schema(const CustomResourceDefinitionVersion& version, const std::string& path,
                    bool with_status) {
    if (!version.schema_ || !version.schema_->openAPIV3Schema) return;
    auto found = custom::validate_schema(schema_tree(*version.schema_->openAPIV3Schema),
                                         path + ".openAPIV3Schema", with_status);
    errors_.insert(errors_.end(), found.begin(), found.end());
  }
  void check_subresources(const CustomResourceDefinitionVersion& version, const std::string& path) {
    if (version.subresources)
      shoal::check_subresources(*version.subresources, path + ".subresources", errors_);
  }
  void check_columns(const CustomResourceDefinitionVersion& version, const std::string& path) {
    for (size_t i = 0; i < version.additionalPrinterColumns.size(); ++i)
      check_column(version.additionalPrinterColumns[i],
                   item_path(path, "additionalPrinterColumns", i), errors_);
  }
  void check_selectable(const CustomResourceDefinitionVersion& version, const std::string& path) {
    if (version.selectableFields.empty()) return;
    if (!version.schema_ || !version.schema_->openAPIV3Schema)
      return add_invalid(errors_, path + ".selectableFields", "",
                         {"may only be set when validations.schema is included"});
    std::vector<std::string> paths;
    for (const auto& field : version.selectableFields) paths.push_back(field.jsonPath);
    auto found = custom::validate_selectable_fields(
        paths, schema_tree(*version.schema_->openAPIV3Schema), path + ".selectableFields");
    errors_.insert(errors_.end(), found.begin(), found.end());
  }

  const std::vector<CustomResourceDefinitionVersion>& versions_;
  FieldErrors& errors_;
  bool shared_schema_ = false, shared_subresources_ = false;
  bool shared_columns_ = false, shared_selectable_ = false;
};

// Prints the versions without their large parts.
std::string shown_versions(const std::vector<CustomResourceDefinitionVersion>& versions) {
  json::Writer writer;
  writer.begin_array();
  for (const auto& version : versions) {
    writer.begin_object();
    writer.plain_key("Name");
    writer.text(version.name);
    writer.plain_key("Served");
    writer.boolean(version.served);
    writer.plain_key("Storage");
    writer.boolean(version.storage);
    writer.plain_key("Deprecated");
    writer.boolean(version.deprecated);
    writer.plain_key("DeprecationWarning");
    version.deprecationWarning ? writer.text(*version.deprecationWarning) : writer.null();
    for (const char* key :
         {"Schema", "Subresources", "AdditionalPrinterColumns", "SelectableFields"}) {
      writer.plain_key(key);
      writer.null();
    }
    writer.end_object();
  }
  writer.end_array();
  return writer.take();
}

void check_version_names(const CustomResourceDefinitionSpec& spec, FieldErrors& errors) {
  std::set<std::string_view> names;
  for (const auto& version : spec.versions) names.insert(version.name);
  if (names.size() != spec.versions.size())
    errors.push_back(schema::invalid("spec.versions", shown_versions(spec.versions),
                                     "must contain unique version names"));
  if (std::ranges::count(spec.versions, true, &CustomResourceDefinitionVersion::storage) != 1)
    errors.push_back(schema::invalid("spec.versions", shown_versions(spec.versions),
                                     "must have exactly one version marked as storage version"));
  if (!spec.versions.empty() && !spec.versions[0].name.empty())
    check_label(spec.versions[0].name, "spec.version", errors);
}

void check_webhook(const apiextensions::WebhookConversion* webhook, FieldErrors& errors) {
  const std::string path = "spec.conversion.webhookClientConfig";
  if (!webhook || !webhook->clientConfig)
    errors.push_back(schema::required(path, "required when strategy is set to Webhook"));
  else
    validate_webhook_client(*webhook->clientConfig, path, errors);
  const std::string versions_path = "spec.conversion.conversionReviewVersions";
  if (!webhook || webhook->conversionReviewVersions.empty())
    errors.push_back(schema::required(versions_path));
  else
    validate_review_versions(webhook->conversionReviewVersions, versions_path, errors);
}

// Returns the caBundle of the conversion webhook if it is set but contains no PEM block.
std::optional<std::string> malformed_roots(const CustomResourceDefinitionSpec& spec) {
  if (!spec.conversion || spec.conversion->strategy != "Webhook" || !spec.conversion->webhook ||
      !spec.conversion->webhook->clientConfig)
    return {};
  const std::string& roots = spec.conversion->webhook->clientConfig->caBundle;
  std::string_view rest = roots;
  return roots.empty() || pkix::next_pem_block(rest) ? std::nullopt : std::optional(roots);
}

void check_conversion(const apiextensions::CustomResourceConversion& conversion,
                      FieldErrors& errors) {
  const auto* webhook = conversion.webhook ? &*conversion.webhook : nullptr;
  if (conversion.strategy == "Webhook") return check_webhook(webhook, errors);
  add_if_empty(errors, "spec.conversion.strategy", conversion.strategy);
  if (!conversion.strategy.empty() && conversion.strategy != "None")
    errors.push_back(schema::not_supported(
        "spec.conversion.strategy", schema::quoted(conversion.strategy), {"None", "Webhook"}));
  const std::string_view words = "should not be set when strategy is not set to Webhook";
  if (webhook && webhook->clientConfig)
    errors.push_back(schema::forbidden("spec.conversion.webhookClientConfig", words));
  if (webhook && !webhook->conversionReviewVersions.empty())
    errors.push_back(schema::forbidden("spec.conversion.conversionReviewVersions", words));
}

void check_spec(const CustomResourceDefinitionSpec& spec, FieldErrors& errors) {
  check_group(spec.group, errors);
  add_if_empty(errors, "spec.scope", spec.scope);
  if (!spec.scope.empty() && spec.scope != "Cluster" && spec.scope != "Namespaced")
    errors.push_back(
        schema::not_supported("spec.scope", schema::quoted(spec.scope), {"Cluster", "Namespaced"}));
  VersionCheck versions(spec, errors);
  versions.check_each();
  check_version_names(spec, errors);
  const CustomResourceDefinitionNames& names = spec.names;
  for (const auto& [name, value] :
       {std::pair("plural", &names.plural), std::pair("singular", &names.singular),
        std::pair("kind", &names.kind), std::pair("listKind", &names.listKind)})
    if (value->empty()) errors.push_back(schema::required("spec.names." + std::string(name)));
  check_names(names, "spec.names", errors);
  versions.check_shared();
  if (spec.conversion) check_conversion(*spec.conversion, errors);
}

// Groups of the Kubernetes project need an annotation that says where the API was approved.
void check_approval(const CustomResourceDefinition& definition, FieldErrors& errors) {
  const std::string& group = definition.spec.group;
  const bool is_protected = group == "k8s.io" || group.ends_with(".k8s.io") ||
                            group == "kubernetes.io" || group.ends_with(".kubernetes.io");
  if (!is_protected) return;
  const std::string name = "api-approved.kubernetes.io";
  const std::string field = "metadata.annotations[" + name + "]";
  const std::string* approval = definition.metadata.annotations.get(name);
  const std::string words = "protected groups must have approval annotation \"" + name + "\"";
  const std::string see = ", see https://github.com/kubernetes/enhancements/pull/1111";
  if (!approval || approval->empty())
    errors.push_back(schema::required(field, words + see));
  else if (!approval->starts_with("unapproved") && approval->find("://") == std::string::npos)
    errors.push_back(schema::invalid(
        field, schema::quoted(*approval),
        words + " with either a URL or a reason starting with \"unapproved\"" + see));
}

void check_stored_versions(const CustomResourceDefinition& definition, FieldErrors& errors) {
  const auto& stored = definition.status.storedVersions;
  const std::string path = "status.storedVersions";
  if (stored.empty()) {
    errors.push_back(schema::invalid(path, "null", "must have at least one stored version"));
    return;
  }
  std::map<std::string_view, size_t> unmatched;  // the last place of each name
  for (size_t i = 0; i < stored.size(); ++i) unmatched[stored[i]] = i;
  for (const auto& version : definition.spec.versions)
    if (unmatched.erase(version.name) == 0 && version.storage && errors.size() < schema::causes_max)
      errors.push_back(
          schema::invalid(path, as_json(stored), "must have the storage version " + version.name));
  for (const auto& [name, i] : unmatched)
    errors.push_back(schema::invalid(
        path + "[" + std::to_string(i) + "]", schema::quoted(stored[i]),
        "missing from spec.versions; " + stored[i] +
            " was previously a storage version, and must remain in spec.versions until a storage "
            "migration ensures no data remains persisted in " +
            stored[i] + " and removes " + stored[i] + " from status.storedVersions"));
}

void check_unchanged(const std::string& next, const std::string& old, const std::string& path,
                     FieldErrors& errors) {
  if (next != old)
    errors.push_back(schema::invalid(path, schema::quoted(next), "field is immutable"));
}

bool has_same_schemas(const CustomResourceDefinitionSpec& next,
                      const CustomResourceDefinitionSpec& old) {
  return std::ranges::all_of(next.versions, [&](const CustomResourceDefinitionVersion& version) {
    const auto before =
        std::ranges::find(old.versions, version.name, &CustomResourceDefinitionVersion::name);
    return before != old.versions.end() && before->schema_ == version.schema_;
  });
}

}  // namespace

void validate_definition(const CustomResourceDefinition& definition, const std::string& path,
                         FieldErrors& errors) {
  const std::string expected = definition.spec.names.plural + "." + definition.spec.group;
  for (const auto& [field, name] :
       {std::pair("metadata.generateName", definition.metadata.generateName),
        {"metadata.name", definition.metadata.name}})
    if (!name.empty() && name != expected)
      add_invalid(errors, field, name, {"must be spec.names.plural+\".\"+spec.group"});
  check_spec(definition.spec, errors);
  check_names(definition.status.acceptedNames, "status.acceptedNames", errors);
  check_stored_versions(definition, errors);
  check_approval(definition, errors);
  if (!definition.spec.preserveUnknownFields) return;
  if (std::ranges::any_of(definition.spec.versions,
                          [](const auto& one) { return compile_schema(one)->root().has_defaults; }))
    errors.push_back(schema::invalid("spec.preserveUnknownFields", "true",
                                     "must be false in order to use defaults in the schema"));
  if (const auto& conversion = definition.spec.conversion;
      conversion && conversion->strategy != "None")
    add_invalid(errors, "spec.conversion.strategy", conversion->strategy,
                {"must be None if spec.preserveUnknownFields is true"});
  errors.push_back(
      schema::invalid("spec.preserveUnknownFields", "true",
                      "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
                      "spec.versions[*].schema instead"));
}

void validate_definition_update(const CustomResourceDefinition& next,
                                const CustomResourceDefinition& old, FieldErrors& errors) {
  // The name cannot change. An error about it only repeats that of the group or the plural.
  std::erase_if(errors, [](const Cause& cause) {
    return cause.field == "metadata.name" || cause.field == "metadata.generateName";
  });
  // Rules that were accepted before their costs were estimated can stay.
  if (has_same_schemas(next.spec, old.spec))
    std::erase_if(errors, [](const Cause& cause) {
      return cause.message.starts_with("Forbidden: estimated ");
    });
  const bool established = std::ranges::any_of(old.status.conditions, [](const auto& condition) {
    return condition.type == "Established" && condition.status == "True";
  });
  if (established) {
    check_unchanged(next.spec.scope, old.spec.scope, "spec.scope", errors);
    check_unchanged(next.spec.names.kind, old.spec.names.kind, "spec.names.kind", errors);
  }
  if (const auto roots = malformed_roots(next.spec);
      established && roots && !malformed_roots(old.spec)) {
    json::Writer shown;
    shown.base64(*roots);
    errors.push_back(
        schema::invalid("spec.conversion.webhookClientConfig.caBundle", shown.view(),
                        "unable to load root certificates: unable to parse bytes as PEM block"));
  }
  check_unchanged(next.spec.group, old.spec.group, "spec.group", errors);
  check_unchanged(next.spec.names.plural, old.spec.names.plural, "spec.names.plural", errors);
}

}  // namespace shoal
