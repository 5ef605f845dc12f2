#include "actors/api/writes/registry/versions.hpp"

#include <algorithm>

#include "schema/apply/tree.hpp"
#include "schema/apply/type_rules.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

const schema::Kind& stored_kind(const schema::Kind& kind) {
  return kind.stored ? *kind.stored : kind;
}

// Returns the same kind in `api_version`, or null if that version is not served.
const schema::Kind* in_version(const schema::Kind& kind, std::string_view api_version) {
  if (api_version == kind.api_version) return &kind;
  const size_t slash = api_version.find('/');
  const bool core = slash == std::string_view::npos;
  const auto* other =
      find_kind_by_name(core ? "" : api_version.substr(0, slash),
                        core ? api_version : api_version.substr(slash + 1), kind.kind);
  return other && &stored_kind(*other) == &stored_kind(kind) ? other : nullptr;
}

schema::Box converted(const schema::Box& object, const schema::Kind& from, const schema::Kind& to) {
  if (&from == &to) return object.clone();
  if (!from.stored) return to.stored ? objects::from_stored(to, object) : object.clone();
  schema::Box stored(*from.stored->structure);
  behaviour_of(from).conversion->to_stored(object, stored);
  return to.stored ? objects::from_stored(to, stored) : std::move(stored);
}

Status no_such_version(std::string_view api_version) {
  return {Code::not_found, std::string(api_version) + " is not a version of the kind"};
}

class BuiltInVersions final : public apply::Versions {
 public:
  explicit BuiltInVersions(const schema::Kind& kind) : kind_(kind) {}

  std::optional<apply::Rule> rule(std::string_view api_version) const override {
    const schema::Kind* kind = in_version(kind_, api_version);
    if (!kind) return std::nullopt;
    return apply::rule_of(*kind->structure);
  }

  Result<json::Value> convert(const json::Value& object, std::string_view from,
                              std::string_view to) const override {
    const schema::Kind* source = in_version(kind_, from);
    const schema::Kind* target = in_version(kind_, to);
    if (!source) return no_such_version(from);
    if (!target) return no_such_version(to);
    schema::Box box(*source->structure);
    SHOAL_TRY(schema::decode_json_tree(object, *source->structure, box.get()));
    return tree_of(converted(box, *source, *target));
  }

 private:
  const schema::Kind& kind_;
};

// Provides the versions of a custom resource. A conversion between them changes only apiVersion,
// which is not part of the tree. If a webhook converts them, the paths that managers own in other
// versions are read as paths of this one. Calling it instead would send it incomplete objects, and
// would make writes in the storage version depend on it.
class CustomVersions final : public apply::Versions {
 public:
  explicit CustomVersions(const custom::CustomKind& kind)
      : kind_(kind), versions_(*kind.versions) {}

  std::optional<apply::Rule> rule(std::string_view api_version) const override {
    const auto found =
        std::ranges::find(versions_, api_version, &custom::DefinedVersion::api_version);
    if (found == versions_.end()) return std::nullopt;
    return apply::rule_of(kind_.conversion ? *kind_.schema : *found->schema);
  }

  Result<json::Value> convert(const json::Value& object, std::string_view from,
                              std::string_view to) const override {
    if (from == to) return object;
    const auto target = rule(to);
    if (!target) return no_such_version(to);
    std::vector<std::string> errors;
    (void)apply::fields_of(object, *target, errors);
    if (!errors.empty()) return apply::undeclared(errors);
    return object;
  }

 private:
  const custom::CustomKind& kind_;
  const std::vector<custom::DefinedVersion>& versions_;
};

// Removes metadata.managedFields from the tree, because no manager can own that field.
json::Value without_entries(json::Value tree) {
  if (json::Value* metadata = tree.find("metadata")) metadata->erase("managedFields");
  return tree;
}

Result<apply::Changes> custom_changes(std::string_view api_version, const custom::CustomKind& kind,
                                      const schema::Box& old, const schema::Box& next) {
  const CustomVersions versions(kind);
  const auto rule = versions.rule(api_version);
  if (!rule) return no_such_version(api_version);
  SHOAL_ASSIGN(const json::Value before,
               versions.convert(without_entries(tree_of(old)), kind.api_version, api_version));
  SHOAL_ASSIGN(const json::Value after,
               versions.convert(without_entries(tree_of(next)), kind.api_version, api_version));
  return apply::compare(*rule, before, after);
}

Result<apply::Changes> built_in_changes(std::string_view api_version, const schema::Kind& kind,
                                        const schema::Box& old, const schema::Box& next) {
  const schema::Kind* version = in_version(kind, api_version);
  if (!version) return no_such_version(api_version);
  if (version == &kind) return apply::compare(*kind.structure, old.get(), next.get());
  const schema::Box before = converted(old, kind, *version);
  const schema::Box after = converted(next, kind, *version);
  return apply::compare(*version->structure, before.get(), after.get());
}

// Replaces each path that points into an atomic value by the path of the whole value.
apply::FieldSet without_parts_of_atomic(const apply::FieldSet& fields, const apply::Rule& rule) {
  using apply::Form;
  const bool is_list = rule.form == Form::set || rule.form == Form::keyed_list;
  apply::FieldSet result;
  for (const apply::FieldSet::Node& node : fields.nodes()) {
    std::optional<apply::MemberRule> inner;
    if (is_list)
      inner = {rule.item(), false};
    else if (node.element.starts_with("f:"))
      inner = rule.member(std::string_view(node.element).substr(2));
    if (!inner || node.below.empty())
      result.append(node);
    else if (inner->rule.form == Form::leaf)
      result.append({node.element, true, {}});
    else
      result.append({node.element, node.member, without_parts_of_atomic(node.below, inner->rule)});
  }
  return result;
}

}  // namespace

void adapt_to_schema(const schema::Kind& kind, apply::Entries& entries) {
  const auto* custom = custom::as_custom(kind);
  if (!custom) return;
  for (auto& entry : entries) {
    const auto rule = CustomVersions(*custom).rule(entry.apiVersion);
    if (!rule || (custom->conversion && entry.apiVersion != kind.api_version)) continue;
    const apply::FieldSet before = apply::fields_of(entry);
    if (const auto fields = without_parts_of_atomic(before, *rule); fields != before)
      entry.fieldsV1 = api::Json::trusted(apply::print_fields(fields));
  }
}

std::unique_ptr<const apply::Versions> versions_of(const schema::Kind& kind) {
  if (const auto* custom = custom::as_custom(kind))
    return std::make_unique<CustomVersions>(*custom);
  return std::make_unique<BuiltInVersions>(kind);
}

Result<apply::Changes> changes_in(std::string_view api_version, const schema::Kind& kind,
                                  const schema::Box& old, const schema::Box& next) {
  const auto* custom = custom::as_custom(kind);
  SHOAL_ASSIGN(apply::Changes changes, custom ? custom_changes(api_version, *custom, old, next)
                                              : built_in_changes(api_version, kind, old, next));
  changes.removed = apply::without_identity(changes.removed);
  changes.modified = apply::without_identity(changes.modified);
  return changes;
}

json::Value tree_of(const schema::Box& object) {
  json::Writer out;
  schema::encode_json(object.type(), object.get(), out);
  auto tree = json::parse(out.view());
  return tree ? std::move(*tree) : json::Value::object();
}

}  // namespace shoal::api
