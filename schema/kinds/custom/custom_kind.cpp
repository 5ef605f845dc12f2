#include "schema/kinds/custom/custom_kind.hpp"

#include <algorithm>
#include <cstddef>

#include "schema/custom/openapi.hpp"
#include "schema/custom/schema.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/kinds/apiextensions/custom_definition.hpp"
#include "schema/kinds/custom/custom_behaviour.hpp"
#include "schema/kinds/custom/version_order.hpp"

#pragma GCC diagnostic ignored "-Winvalid-offsetof"

namespace shoal::custom {
namespace {

using apiextensions::CustomResourceDefinition;
using apiextensions::CustomResourceDefinitionVersion;

constexpr std::string_view all_verbs = "delete,deletecollection,get,list,patch,create,update,watch";
constexpr std::string_view get_and_change = "get,patch,update";

bool is_established(const CustomResourceDefinition& definition) {
  const auto& all = definition.status.conditions;
  return std::any_of(all.begin(), all.end(), [](const auto& condition) {
    return condition.type == "Established" && condition.status == "True";
  });
}

// Fills a CustomKind. Each string is kept in the kind itself.
class Builder {
 public:
  using Versions = std::shared_ptr<const std::vector<DefinedVersion>>;
  Builder(const CustomResourceDefinition& definition, const Versions& versions, size_t index)
      : definition_(definition),
        version_(definition.spec.versions[index]),
        made_(std::make_shared<CustomKind>()) {
    made_->versions = versions;
    made_->schema = (*versions)[index].schema;
  }

  // `storage` is null for the served version in which controllers read objects, and for the kinds
  // in stored_forms.
  schema::KindPtr build(schema::KindPtr storage, std::vector<schema::KindPtr> forms) {
    CustomKind& kind = *made_;
    kind.stored_forms = std::move(forms);
    for (size_t i = 0; i < definition_.spec.versions.size(); ++i)
      if (definition_.spec.versions[i].storage) kind.storage_version = i;
    kind.storage = std::move(storage);
    kind.stored = kind.storage.get();
    const auto& names = definition_.status.acceptedNames;
    kind.group = keep(definition_.spec.group);
    kind.version = keep(version_.name);
    kind.api_version = keep(definition_.spec.group + "/" + version_.name);
    kind.kind = keep(names.kind);
    kind.plural = keep(names.plural);
    kind.singular = keep(names.singular);
    kind.short_names = list(names.shortNames, kind.short_name_list);
    kind.categories = list(names.categories, kind.category_list);
    kind.namespaced = definition_.spec.scope == "Namespaced";
    kind.verbs = all_verbs;
    kind.structure = &CustomResource::descriptor();
    kind.metadata_offset = offsetof(CustomResource, metadata);
    kind.behaviour = &custom_behaviour();
    kind.definition = definition_.metadata.name;
    kind.definition_version = definition_.metadata.resourceVersion;
    const auto& conversion = definition_.spec.conversion;
    if (conversion && conversion->strategy == "Webhook" && conversion->webhook &&
        conversion->webhook->clientConfig)
      kind.conversion =
          std::make_shared<const apiextensions::WebhookConversion>(*conversion->webhook);
    kind.openapi_name = custom::openapi_name({kind.group, kind.version, kind.kind});
    kind.list_kind = names.listKind.empty() ? names.kind + "List" : names.listKind;
    kind.never_changed =
        definition_.metadata.generation <= 1 && definition_.spec.versions.size() == 1;
    add_subresources(kind);
    add_columns(kind);
    for (const auto& field : version_.selectableFields)
      kind.selectable_list.push_back(keep(field.jsonPath.substr(field.jsonPath.starts_with('.'))));
    kind.selectable = kind.selectable_list;
    if (version_.deprecated) kind.deprecation = version_.deprecationWarning.value_or(deprecation());
    kind.self = made_;
    return schema::KindPtr(made_.get());
  }

 private:
  std::string deprecation() const {
    const std::string prefix = definition_.spec.group + "/", &kind = definition_.spec.names.kind;
    std::string text = prefix + version_.name + " " + kind + " is deprecated";
    const CustomResourceDefinitionVersion* best = nullptr;
    for (const auto& other : definition_.spec.versions)
      if (other.served && !other.deprecated && is_preferred(other.name, version_.name) &&
          (!best || is_preferred(other.name, best->name)))
        best = &other;
    return best ? text + "; use " + prefix + best->name + " " + kind : text;
  }

  std::string_view keep(std::string text) { return made_->texts.emplace_back(std::move(text)); }

  std::span<const std::string_view> list(const std::vector<std::string>& from,
                                         std::vector<std::string_view>& to) {
    for (const auto& text : from) to.push_back(keep(text));
    return to;
  }

  void add_subresources(CustomKind& kind) {
    if (!version_.subresources) return;
    if (const auto& scale = version_.subresources->scale) {
      kind.scale_spec = keep(scale->specReplicasPath);
      kind.scale_status = keep(scale->statusReplicasPath);
      kind.scale_selector = keep(scale->labelSelectorPath.value_or(""));
      kind.scale = {scale->specReplicasPath, scale->statusReplicasPath,
                    scale->labelSelectorPath.value_or("")};
      kind.subresource_list.push_back({"scale", "autoscaling", "v1", "Scale", get_and_change});
    }
    if (version_.subresources->status) {
      kind.has_status = true;
      kind.subresource_list.push_back(
          {"status", kind.group, kind.version, kind.kind, get_and_change});
    }
    kind.subresources = kind.subresource_list;
  }

  void add_column(CustomKind& kind, schema::Column column, std::string_view path) {
    kind.column_list.push_back(column);
    kind.cells.push_back(JsonPath::parse(path));
  }

  // The columns that Kubernetes shows: the name, and those of the definition or else the age.
  void add_columns(CustomKind& kind) {
    add_column(kind, {.name = "Name", .type = "string", .format = "name"}, ".metadata.name");
    for (const auto& column : version_.additionalPrinterColumns) {
      const std::string doc =
          column.description.empty()
              ? "Custom resource definition column (in JSONPath format): " + column.jsonPath
              : column.description;
      add_column(kind,
                 {.name = keep(column.name),
                  .type = keep(column.type),
                  .format = keep(column.format),
                  .priority = column.priority,
                  .doc = keep(doc)},
                 column.jsonPath);
    }
    if (version_.additionalPrinterColumns.empty())
      add_column(kind, {.name = "Age", .type = "date"}, ".metadata.creationTimestamp");
    kind.columns = kind.column_list;
  }

  const CustomResourceDefinition& definition_;
  const CustomResourceDefinitionVersion& version_;
  std::shared_ptr<CustomKind> made_;
};

Builder::Versions versions_of(const CustomResourceDefinition& definition) {
  std::vector<DefinedVersion> versions;
  for (const auto& version : definition.spec.versions) {
    const auto* scale = version.subresources && version.subresources->scale
                            ? &*version.subresources->scale
                            : nullptr;
    versions.push_back({definition.spec.group + "/" + version.name, compile_schema(version),
                        scale ? scale->specReplicasPath : ""});
  }
  return std::make_shared<const std::vector<DefinedVersion>>(std::move(versions));
}

schema::Kind make_unknown(bool namespaced) {
  schema::Kind kind{};
  kind.namespaced = namespaced;
  kind.structure = &CustomResource::descriptor();
  kind.metadata_offset = offsetof(CustomResource, metadata);
  return kind;
}

}  // namespace

std::vector<schema::KindPtr> kinds_of(const CustomResourceDefinition& definition) {
  if (!is_established(definition)) return {};
  const auto& versions = definition.spec.versions;
  std::vector<size_t> served;
  for (size_t i = 0; i < versions.size(); ++i)
    if (versions[i].served) served.push_back(i);
  if (served.empty()) return {};
  // Controllers use the storage version if it is served, because it usually needs no conversion.
  size_t storage = served.front();
  for (const size_t i : served)
    if (versions[i].storage) storage = i;
  const Builder::Versions defined = versions_of(definition);
  std::vector<schema::KindPtr> forms;
  for (size_t i = 0; versions.size() > 1 && i < versions.size(); ++i)
    forms.push_back(Builder(definition, defined, i).build(nullptr, {}));
  const schema::KindPtr stored = Builder(definition, defined, storage).build(nullptr, forms);
  const auto name_of = [&](size_t i) -> const std::string& { return versions[i].name; };
  std::ranges::sort(served, is_preferred, name_of);
  std::vector<schema::KindPtr> kinds;
  for (const size_t i : served)
    kinds.push_back(i == storage ? stored : Builder(definition, defined, i).build(stored, forms));
  return kinds;
}

const CustomKind* as_custom(const schema::Kind& kind) {
  return kind.behaviour == &custom_behaviour() ? static_cast<const CustomKind*>(&kind) : nullptr;
}

const schema::Kind* stored_form(const CustomKind& kind, std::string_view version) {
  if (kind.stored_forms.empty()) return kind.version == version ? &kind : nullptr;
  for (const auto& form : kind.stored_forms)
    if (form->version == version) return form.get();
  return nullptr;
}

const schema::Kind& storage_form(const CustomKind& kind) {
  if (kind.stored_forms.empty()) return kind;
  return *kind.stored_forms[kind.storage_version];
}

bool is_converted_by_webhook(const schema::Kind& kind) {
  const CustomKind* custom = as_custom(kind);
  return custom && custom->conversion && !custom->stored_forms.empty();
}

schema::KindPtr with_converter(const schema::Kind& kind, std::shared_ptr<Converter> converter) {
  auto copy = std::make_shared<CustomKind>(static_cast<const CustomKind&>(kind));
  copy->origin = &kind;  // has the texts that the copy refers to
  copy->converter = std::move(converter);
  copy->self = copy;
  return copy.get();
}

schema::Box convert(const schema::Box& object, const schema::Kind& from, const schema::Kind& to) {
  const auto& own = as_custom(from)->converter;
  const auto& converter = own ? own : as_custom(to)->converter;
  if (from.version == to.version || (as_custom(to)->conversion && !converter))
    return object.clone();
  if (converter)
    if (const auto converted = converter->convert(object, from, to)) return converted->clone();
  return in_version(to, object);
}

const schema::Kind& unknown_kind(bool namespaced) {
  static const schema::Kind in_namespace = make_unknown(true), in_cluster = make_unknown(false);
  return namespaced ? in_namespace : in_cluster;
}

schema::Box in_version(const schema::Kind& kind, const schema::Box& object) {
  schema::Box copy = object.clone();
  std::vector<std::string> removed;
  custom_behaviour().prune(kind, copy, removed);
  return copy;
}

schema::Box as_read(const schema::Kind& kind, schema::Box object) {
  if (!as_custom(kind) || is_converted_by_webhook(kind)) return object;
  const schema::Kind& form = storage_form(*as_custom(kind));
  if (form.version == kind.version) return object;
  schema::Box stored = in_version(form, object);
  custom_behaviour().apply_defaults(form, stored);
  return in_version(kind, stored);
}

void restore(const schema::Kind& kind, schema::Box& object) {
  const CustomKind* custom = as_custom(kind);
  if (!custom || custom->never_changed) return;
  std::vector<std::string> removed;
  custom_behaviour().prune(kind, object, removed);
  custom_behaviour().apply_defaults(kind, object);
}

}  // namespace shoal::custom
