#include "actors/api/writes/registry/scale.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "schema/kinds/autoscaling/autoscaling.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/access_path.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

int32_t integer_at(const schema::Kind& kind, const schema::Box& object, std::string_view path) {
  auto found = schema::get_at(*kind.structure, object.get(), path);
  return found && found->is_integer() ? static_cast<int32_t>(found->integer()) : 0;
}

Status no_replicas(const schema::Kind& kind) {
  const std::string why =
      "the spec replicas field \"" + std::string(kind.scale_spec) + "\" does not exist";
  StatusDetails details;
  details.causes.push_back({"", why, ""});
  return {Code::internal, "Internal error occurred: " + why, std::move(details)};
}

// Selectors of custom resources are text in a JSON field.
std::string selector_of(const schema::Kind& kind, const schema::Box& object) {
  return custom::as_custom(kind)
             ? schema::text_at(*kind.structure, object.get(), kind.scale_selector)
             : text_at(object, kind.scale_selector);
}

using FieldPath = std::vector<std::string>;

const FieldPath& replicas_in_scale() {
  static const FieldPath path{"f:spec", "f:replicas"};
  return path;
}

// .spec.replicas as elements of a FieldSet.
FieldPath elements_of(std::string_view path) {
  FieldPath elements;
  if (path.starts_with('.')) path.remove_prefix(1);
  while (!path.empty()) {
    const size_t dot = std::min(path.find('.'), path.size());
    elements.push_back("f:" + std::string(path.substr(0, dot)));
    path.remove_prefix(std::min(dot + 1, path.size()));
  }
  return elements;
}

// Returns the path of the replicas in a version of the kind; empty if it has none.
FieldPath replicas_path(const schema::Kind& kind, std::string_view api_version) {
  const auto* custom = custom::as_custom(kind);
  if (!custom) return elements_of(kind.scale_spec);
  const auto found =
      std::ranges::find(*custom->versions, api_version, &custom::DefinedVersion::api_version);
  return found == custom->versions->end() ? FieldPath() : elements_of(found->scale_spec);
}

apply::FieldSet set_of(const FieldPath& path) {
  apply::FieldSet set;
  set.insert(path);
  return set;
}

bool same_manager(const meta::ManagedFieldsEntry& a, const meta::ManagedFieldsEntry& b) {
  return a.manager == b.manager && a.operation == b.operation && a.subresource == b.subresource;
}

// As for any object, an update is recorded only if the scale has managed fields, that is, if
// somebody owns the replicas. A Scale omits zero replicas, so nobody owns these.
apply::Entries entries_after_scaling(const std::string& manager, const schema::Kind& kind,
                                     const apply::Entries& entries, int32_t before, int32_t after) {
  if (before == after || entries_of_scale(kind, entries).empty()) return entries;
  apply::Entries owners;
  if (after != 0)
    owners.push_back(apply::make_entry({manager, std::string(scale_version), "scale"},
                                       apply::operation_update, set_of(replicas_in_scale()), {}));
  return merged_entries(kind, entries, std::move(owners));
}

}  // namespace

Result<schema::Box> scale_of(const schema::Kind& kind, const schema::Box& object) {
  const auto& metadata = objects::metadata_of(kind, object);
  if (custom::as_custom(kind) && !schema::get_at(*kind.structure, object.get(), kind.scale_spec))
    return no_replicas(kind);
  autoscaling::Scale scale;
  scale.metadata.name = metadata.name;
  scale.metadata.namespace_ = metadata.namespace_;
  scale.metadata.uid = metadata.uid;
  scale.metadata.resourceVersion = metadata.resourceVersion;
  scale.metadata.creationTimestamp = metadata.creationTimestamp;
  scale.spec.replicas = integer_at(kind, object, kind.scale_spec);
  scale.status.replicas = integer_at(kind, object, kind.scale_status);
  scale.status.selector = selector_of(kind, object);
  return schema::Box::of(std::move(scale));
}

Result<schema::Box> scaled(const schema::Kind& kind, const schema::Box& object,
                           const schema::Box& scale) {
  const auto& asked = scale.as<autoscaling::Scale>();
  // The replicas of custom resources are validated with the object. A wrong uid is reported first.
  const Uid& uid = asked.metadata.uid;
  if (asked.spec.replicas < 0 && !custom::as_custom(kind) &&
      (uid.empty() || uid == objects::metadata_of(kind, object).uid))
    return invalid({"autoscaling", "scales", "Scale"}, objects::metadata_of(kind, object).name,
                   {field_invalid("spec.replicas", std::to_string(asked.spec.replicas),
                                  "must be greater than or equal to 0")});
  schema::Box next = object.clone();
  auto& metadata = objects::metadata_of(kind, next);
  metadata.resourceVersion = asked.metadata.resourceVersion;
  if (!asked.metadata.uid.empty()) metadata.uid = asked.metadata.uid;
  SHOAL_TRY(schema::set_at(*kind.structure, next.get(), kind.scale_spec,
                           json::Value(int64_t{asked.spec.replicas})));
  return next;
}

apply::Entries entries_of_scale(const schema::Kind& kind, const apply::Entries& entries) {
  apply::Entries found;
  for (const auto& entry : entries) {
    const FieldPath path = replicas_path(kind, entry.apiVersion);
    if (path.empty() || !apply::fields_of(entry).contains(path)) continue;
    auto& added = found.emplace_back(entry);
    added.apiVersion = scale_version;
    added.fieldsV1 = api::Json::trusted(apply::print_fields(set_of(replicas_in_scale())));
  }
  return found;
}

apply::Entries merged_entries(const schema::Kind& kind, apply::Entries entries,
                              apply::Entries of_scale) {
  std::erase_if(entries, [&](meta::ManagedFieldsEntry& entry) {
    const FieldPath path = replicas_path(kind, entry.apiVersion);
    const apply::FieldSet fields = apply::fields_of(entry);
    if (path.empty() || !fields.contains(path)) return false;
    const auto same = std::ranges::find_if(
        of_scale, [&](const auto& other) { return same_manager(entry, other); });
    if (same != of_scale.end()) {
      of_scale.erase(same);
      return false;
    }
    const apply::FieldSet left = apply::subtract(fields, set_of(path));
    entry.fieldsV1 = api::Json::trusted(apply::print_fields(left));
    return left.empty();
  });
  const auto fields = set_of(replicas_path(kind, kind.api_version));
  for (const auto& entry : of_scale)
    if (apply::fields_of(entry).contains(replicas_in_scale()))
      entries.push_back(
          apply::make_entry({entry.manager, std::string(kind.api_version), entry.subresource},
                            entry.operation, fields, {}));
  apply::sort_entries(entries);
  return entries;
}

Result<PlannedWrite> plan_scale(const WriteContext& context, const objects::View& view,
                                const schema::Kind& kind, const std::string& namespace_,
                                const std::string& name, const schema::Box& scale,
                                const apply::Entries* managed) {
  using autoscaling::Scale;
  SHOAL_TRY(check_name_matches_path(kind, scale.as<Scale>().metadata, namespace_, name));
  const auto existing = view.get(kind, namespace_, name);
  if (!existing) return not_found(resource_name(kind), name);
  // A custom resource may lack the field that holds the number of replicas.
  auto current = scale_of(kind, *existing);
  const auto old = current.ok() ? std::move(*current) : schema::Box::of(Scale{});
  schema::Box admitted = scale.clone();
  PlannedWrite admission;
  const ResourceAction action{Action::update, kind, "scale", namespace_, name};
  AdmissionRequest request{action, context, view, &old, &admitted, admission};
  SHOAL_TRY(admit(request));
  SHOAL_ASSIGN(schema::Box next, scaled(kind, *existing, admitted));
  auto& entries = objects::metadata_of(kind, next).managedFields;
  if (managed)
    entries = *managed;
  else if (!context.manager.name.empty())
    entries =
        entries_after_scaling(context.manager.name, kind, entries, old.as<Scale>().spec.replicas,
                              admitted.as<Scale>().spec.replicas);
  WriteContext recorded = context;  // the object already has its managed fields
  recorded.manager = {"", "scale"};
  SHOAL_ASSIGN(auto planned,
               plan_update(recorded, view, kind, namespace_, name, std::move(next), Part::scale));
  add_admission(std::move(admission), planned);
  return planned;
}

}  // namespace shoal::api
