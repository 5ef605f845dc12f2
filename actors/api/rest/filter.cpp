#include "actors/api/rest/filter.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/access_path.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::api {
namespace {

// Returns the text that a selector for `path` compares. In Kubernetes, these paths do not name the
// field of the same name: those of Jobs and Pods are old names.
std::string selected_text(const schema::Kind& kind, const schema::Box& object,
                          const std::string& path) {
  if (path == "status.successful")
    return schema::text_at(*kind.structure, object.get(), "status.succeeded");
  if (path == "spec.host" && object.is<core::Pod>()) return object.as<core::Pod>().spec.nodeName;
  if (path == "source" && object.is<core::Event>()) {
    const auto& event = object.as<core::Event>();
    return event.source.component.empty() ? event.reportingComponent : event.source.component;
  }
  return schema::text_at(*kind.structure, object.get(), path);
}

bool is_about_name(const schema::FieldRequirement& requirement) {
  return requirement.path == std::string_view("metadata.name");
}

Status unsupported_field(const schema::Kind& kind, const std::string& path) {
  if (kind.api_version == "batch/v1")
    return bad_request("field label " + schema::quoted(path) + " not supported for Job");
  if (kind.api_version == "resource.k8s.io/v1")
    return bad_request("field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: " +
                       path);
  return bad_request("field label not supported: " + path);
}

}  // namespace

std::vector<std::string> selectable_fields(const schema::Kind& kind) {
  std::vector<std::string> fields{"metadata.name"};
  if (kind.namespaced && (kind.group != "certificates.k8s.io" || custom::as_custom(kind)))
    fields.push_back("metadata.namespace");
  fields.insert(fields.end(), kind.selectable.begin(), kind.selectable.end());
  return fields;
}

Result<Filter> Filter::make(const schema::Kind& kind, const ListOptions& options) {
  Filter filter;
  SHOAL_ASSIGN(filter.labels_, schema::LabelSelector::parse(options.label_selector));
  SHOAL_ASSIGN(filter.fields_, schema::FieldSelector::parse(options.field_selector));
  auto known = selectable_fields(kind);
  const bool has_own = !kind.selectable.empty() || custom::as_custom(kind);
  if (!kind.namespaced && !has_own) known.emplace_back("metadata.namespace");
  // Like Kubernetes, kinds with fields of their own have a shorter message.
  for (const auto& one : filter.fields_.requirements())
    if (has_own && !contains(known, one.path)) return unsupported_field(kind, one.path);
  SHOAL_TRY(filter.fields_.check(known));
  return filter;
}

bool Filter::may_match(std::string_view key) const {
  if (everything()) return true;
  const std::string_view name = objects::split_key(key).name;
  if (!name_.empty() && name != name_) return false;
  return std::ranges::all_of(fields_.requirements(), [&](const auto& requirement) {
    return !is_about_name(requirement) || (name == requirement.value) == requirement.equal;
  });
}

std::string Filter::only_key(const schema::Kind& kind, std::string_view namespace_) const {
  const std::string* name = name_.empty() ? fields_.required_value("metadata.name") : &name_;
  if (!name || (kind.namespaced && namespace_.empty())) return {};
  return objects::key_of(kind, namespace_, *name);
}

bool Filter::needs_content() const {
  return !labels_.empty() || !std::ranges::all_of(fields_.requirements(), is_about_name);
}

bool Filter::matches(const schema::Kind& kind, const schema::Box& object) const {
  const auto& metadata = objects::metadata_of(kind, object);
  if (!name_.empty() && metadata.name != name_) return false;
  if (!labels_.matches(metadata.labels)) return false;
  if (fields_.requirements().empty()) return true;
  return fields_.matches(
      [&](const std::string& path) { return selected_text(kind, object, path); });
}

}  // namespace shoal::api
