#include <algorithm>
#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal {
namespace {

constexpr size_t annotations_max_bytes = 256 * 1024;
constexpr size_t shown_owners_max_bytes = 64 * 1024;

void validate_owner(const meta::OwnerReference& owner, const std::string& path,
                    FieldErrors& errors) {
  const std::string version = owner.apiVersion.substr(owner.apiVersion.find('/') + 1);
  if (owner.apiVersion.empty())
    errors.push_back(schema::required(path + ".apiVersion", "must not be empty"));
  else if (version.empty() || version.find('/') != std::string::npos)
    errors.push_back(schema::invalid(path + ".apiVersion", schema::quoted(owner.apiVersion),
                                     "must be <group>/<version> or <version>"));
  const std::string* rest[] = {&owner.kind, &owner.name, &owner.uid};
  const char* names[] = {".kind", ".name", ".uid"};
  for (size_t i = 0; i < 3; ++i)
    if (rest[i]->empty()) errors.push_back(schema::required(path + names[i], "must not be empty"));
  const bool event =
      owner.kind == "Event" && (owner.apiVersion == "v1" || owner.apiVersion == "events.k8s.io/v1");
  if (!event) return;
  const size_t slash = owner.apiVersion.find('/');
  const std::string group =
      slash == std::string::npos ? std::string() : owner.apiVersion.substr(0, slash);
  errors.push_back(
      schema::invalid(path, as_json(owner),
                      group + "/" + version + ", Kind=Event is disallowed from being an owner"));
}

void validate_owners(const std::vector<meta::OwnerReference>& owners, const std::string& path,
                     FieldErrors& errors) {
  const meta::OwnerReference* controller = nullptr;
  size_t shown_bytes = 0;  // each error about a further controller shows all owners
  for (size_t i = 0; i < owners.size(); ++i) {
    validate_owner(owners[i], path + "[" + std::to_string(i) + "]", errors);
    if (!owners[i].controller.value_or(false)) continue;
    if (controller == nullptr) {
      controller = &owners[i];
      continue;
    }
    if (shown_bytes > shown_owners_max_bytes) continue;
    std::string all;
    for (const meta::OwnerReference& owner : owners) {
      all += all.empty() ? "[" : ",";
      all += as_json(owner);
    }
    shown_bytes += all.size();
    errors.push_back(schema::invalid(
        path, all + "]",
        "Only one reference can have Controller set to true. Found \"true\" in references for " +
            controller->kind + "/" + controller->name + " and " + owners[i].kind + "/" +
            owners[i].name));
  }
}

// Templates of claims may have only labels and annotations.
void refuse_all_but_labels(const meta::ObjectMeta& metadata, const std::string& path,
                           FieldErrors& errors) {
  for (const schema::Field& field : meta::ObjectMeta::descriptor().fields)
    if (field.name != "labels" && field.name != "annotations" &&
        !schema::is_zero_field(field, &metadata))
      errors.push_back(schema::forbidden(join_path(path, field.name == "uid" ? "uID" : field.name),
                                         "cannot be set"));
}

void validate_condition_reason(const std::string& reason, const std::string& path,
                               FieldErrors& errors) {
  constexpr size_t reason_max_bytes = 1024;
  if (reason.empty()) return errors.push_back(schema::required(path));
  const char first = to_lower(reason.substr(0, 1)).front();
  if (first < 'a' || first > 'z' || !is_alphanumeric(reason, "_,:") || reason.ends_with(',') ||
      reason.ends_with(':'))
    errors.push_back(schema::invalid(
        path, schema::quoted(reason),
        "a condition reason must start with alphabetic character, optionally followed by a string "
        "of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' "
        "(e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or "
        "'ReasonA:ReasonB', regex used for validation is "
        "'[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?')"));
  if (reason.size() > reason_max_bytes) errors.push_back(schema::too_long(path, reason_max_bytes));
}

// Most built-in kinds have a further rule; see actors/api/writes/registry/metadata_rules.hpp.
void validate_finalizers(const std::vector<std::string>& finalizers, const std::string& path,
                         FieldErrors& errors) {
  for (const std::string& name : finalizers)
    add_invalid(errors, path, name, schema::check_qualified_name(name));
  if (std::ranges::count(finalizers, "orphan") &&
      std::ranges::count(finalizers, "foregroundDeletion"))
    errors.push_back(schema::invalid(path, as_json(finalizers),
                                     "finalizer orphan and foregroundDeletion cannot be both set"));
}

}  // namespace

void validate_domain_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  constexpr std::string_view in_path =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/-._~%!$&'()*+,;=:";
  const size_t slash = text.find('/');
  if (text.empty()) {
    errors.push_back(schema::required(path));
  } else if (slash == 0 || slash >= text.size() - 1) {
    errors.push_back(schema::invalid(path, schema::quoted(text),
                                     "must be a domain-prefixed path (such as \"acme.io/foo\")"));
  } else {
    const std::string host = text.substr(0, slash), rest = text.substr(slash + 1);
    add_invalid(errors, path, host, schema::check_dns1123_subdomain(host));
    if (rest.find_first_not_of(in_path) != std::string::npos)
      errors.push_back(schema::invalid(path, schema::quoted(rest),
                                       "Invalid path (regex used for validation is "
                                       "'[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+')"));
  }
}

void validate_prefixed_key(const std::string& key, const std::string& path, FieldErrors& errors) {
  const size_t known = errors.size();
  add_unless_valid(errors, path, key, schema::check_label_key);
  if (errors.size() == known && key.find('/') == key.npos)
    errors.push_back(schema::invalid(path, schema::quoted(key),
                                     "must be a domain-prefixed key (such as \"acme.io/foo\")"));
}

void validate_labels(const Labels& labels, const std::string& path, FieldErrors& errors) {
  for (const auto& [key, value] : labels) {
    add_invalid(errors, path, key, schema::check_label_key(key));
    add_invalid(errors, path, value, schema::check_label_value(value));
  }
}

void validate_annotations(const Labels& annotations, const std::string& path, FieldErrors& errors) {
  size_t bytes = 0;
  for (const auto& [key, value] : annotations) {
    // Like Kubernetes, this also accepts uppercase letters in an annotation's prefix.
    add_invalid(errors, path, key, schema::check_qualified_name(to_lower(key)));
    bytes += key.size() + value.size();
  }
  if (bytes > annotations_max_bytes)
    errors.push_back(schema::too_long(path, annotations_max_bytes));
}

void validate_object_meta(const meta::ObjectMeta& metadata, const std::string& path,
                          FieldErrors& errors) {
  // In a pod template, only labels and annotations are checked. Errors are reported with the path
  // of the template.
  constexpr std::string_view of_template = "template.metadata";
  if (path.ends_with(of_template)) {
    const std::string place = path.substr(0, path.rfind('.'));
    validate_labels(metadata.labels, place + ".labels", errors);
    validate_annotations(metadata.annotations, place + ".annotations", errors);
    return;
  }
  if (path == "spec.jobTemplate.metadata" || path.starts_with("spec.volumeClaimTemplates[")) return;
  validate_labels(metadata.labels, path + ".labels", errors);
  validate_annotations(metadata.annotations, path + ".annotations", errors);
  if (path.ends_with("volumeClaimTemplate.metadata") || path == "spec.metadata")
    return refuse_all_but_labels(metadata, path, errors);

  validate_owners(metadata.ownerReferences, path + ".ownerReferences", errors);
  validate_finalizers(metadata.finalizers, path + ".finalizers", errors);
}

void validate_label_selector(const meta::LabelSelector& selector, const std::string& path,
                             FieldErrors& errors) {
  validate_labels(selector.matchLabels, path + ".matchLabels", errors);
  for (size_t i = 0; i < selector.matchExpressions.size(); ++i) {
    const auto& wanted = selector.matchExpressions[i];
    const std::string place = item_path(path, "matchExpressions", i);
    const bool listing = wanted.operator_ == "In" || wanted.operator_ == "NotIn";
    const bool plain = wanted.operator_ == "Exists" || wanted.operator_ == "DoesNotExist";
    if (listing && wanted.values.empty())
      errors.push_back(schema::required(place + ".values",
                                        "must be specified when `operator` is 'In' or 'NotIn'"));
    if (plain && !wanted.values.empty())
      errors.push_back(schema::forbidden(
          place + ".values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
    if (!listing && !plain)
      errors.push_back(schema::invalid(place + ".operator", schema::quoted(wanted.operator_),
                                       "not a valid selector operator"));
    add_invalid(errors, place + ".key", wanted.key, schema::check_label_key(wanted.key));
    for (size_t k = 0; k < wanted.values.size(); ++k)
      add_invalid(errors, item_path(place, "values", k), wanted.values[k],
                  schema::check_label_value(wanted.values[k]));
  }
}

void validate_conditions(const std::vector<meta::Condition>& conditions, const std::string& list,
                         FieldErrors& errors) {
  constexpr size_t message_max_bytes = 32 * 1024;
  std::set<std::string_view> types;
  for (size_t i = 0; i < conditions.size(); ++i) {
    const meta::Condition& condition = conditions[i];
    const std::string path = item_path("", list, i);
    if (!types.insert(condition.type).second)
      errors.push_back(schema::duplicate(path, schema::quoted(condition.type)));
    if (condition.type.empty())
      errors.push_back(schema::required(path + ".type", "is required"));
    else
      add_invalid(errors, path + ".type", condition.type, schema::check_label_key(condition.type));
    if (condition.status.empty())
      errors.push_back(schema::required(path + ".status"));
    else
      add_unless_one_of(errors, path + ".status", condition.status, {"False", "True", "Unknown"});
    if (condition.observedGeneration < 0)
      errors.push_back(schema::invalid(path + ".observedGeneration",
                                       std::to_string(condition.observedGeneration),
                                       "must be greater than or equal to zero"));
    if (condition.lastTransitionTime.is_zero())
      errors.push_back(schema::required(path + ".lastTransitionTime"));
    validate_condition_reason(condition.reason, path + ".reason", errors);
    if (condition.message.size() > message_max_bytes)
      errors.push_back(schema::too_long(path + ".message", message_max_bytes));
  }
}

}  // namespace shoal
