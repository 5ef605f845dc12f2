#include "tools/sdk/cpp/generator/schema.hpp"

#include <capnp/serialize.h>

#include <cmath>
#include <map>
#include <set>

#include "schema/base/bytes.hpp"
#include "schema/base/text.hpp"
#include "schema/compiler/index.hpp"
#include "schema/compiler/names.hpp"
#include "tools/sdk/shoal.capnp.h"

namespace shoal::sdk::generator {
namespace {

namespace compiler = schema::compiler;
using CapnpField = capnp::schema::Field;
using CapnpType = capnp::schema::Type;
using schema::Shape;
using schema::Type;

constexpr uint64_t shoal_file_id = 0xd3b1f6a4c2e89751;  // tools/sdk/shoal.capnp

std::string plural_of(std::string name) {
  for (const std::string_view ending : {"s", "x", "z", "ch", "sh"})
    if (name.ends_with(ending)) return name + "es";
  const bool after_consonant =
      name.size() > 1 && std::string_view("aeiou").find(name[name.size() - 2]) == std::string::npos;
  if (name.ends_with('y') && after_consonant) return name.substr(0, name.size() - 1) + "ies";
  return name + "s";
}

Resource resource_of(::Resource::Reader given, const std::string& kind) {
  Resource out{given.getGroup().cStr(), given.getVersion().cStr(), given.getPlural().cStr()};
  out.kind = given.getKind().size() > 0 ? given.getKind().cStr() : kind;
  if (out.plural.empty()) out.plural = plural_of(to_lower(out.kind));
  for (auto name : given.getShortNames()) out.short_names.emplace_back(name.cStr());
  for (auto name : given.getCategories()) out.categories.emplace_back(name.cStr());
  out.namespaced = !given.getClusterScoped();
  out.foreign = given.getForeign();
  return out;
}

json::Members scale_of(::Scale::Reader given) {
  json::Members paths = {{"specReplicasPath", given.getSpec().cStr()},
                         {"statusReplicasPath", given.getStatus().cStr()}};
  if (given.getSelector().size() > 0)
    paths.push_back({"labelSelectorPath", given.getSelector().cStr()});
  return paths;
}

class SchemaReader {
 public:
  explicit SchemaReader(capnp::schema::CodeGeneratorRequest::Reader request)
      : index_(compiler::index_of(request)) {}

  // Reads the structs that are declared in a file or a struct.
  Status read_nested(uint64_t id) {
    for (auto nested : index_.nodes.at(id).getNestedNodes()) {
      const auto node = index_.nodes.find(nested.getId());
      if (node == index_.nodes.end() || !node->second.isStruct()) continue;
      SHOAL_TRY(read_struct(nested.getId()));
      SHOAL_TRY(read_nested(nested.getId()));
    }
    return {};
  }
  Schema take() { return std::move(schema_); }

 private:
  // Joins the names of a node and of the structs around it.
  std::string full_name(uint64_t id, char separator) const {
    const auto node = index_.nodes.at(id);
    if (node.isFile()) return "";
    const std::string outer = full_name(node.getScopeId(), separator);
    return (outer.empty() ? "" : outer + separator) + compiler::short_name(node);
  }

  Result<json::Array> read_rules(compiler::Annotations::List annotations,
                                 const std::string& where) const {
    json::Array rules;
    for (auto each : annotations) {
      const auto name = index_.names.find(each.getId());
      if (name == index_.names.end() || name->second != "rule") continue;
      const auto given = each.getValue().getStruct().getAs<::Rule>();
      if (given.getCel().size() == 0)
        return refusal(where, "$Shoal.rule needs an expression in `cel`");
      auto& rule = rules.emplace_back(json::Members{{"rule", given.getCel().cStr()}});
      if (given.getMessage().size() > 0) rule.set("message", given.getMessage().cStr());
    }
    return rules;
  }

  Result<size_t> read_struct(uint64_t id) {
    if (const auto known = places_.find(id); known != places_.end()) return known->second;
    const auto node = index_.nodes.at(id);
    const std::string where = full_name(id, '.');
    if (node.getIsGeneric())
      return refusal(where, "a CRD has no generic types; use a plain struct");
    open_.insert(id);
    Struct made{full_name(id, '_'), compiler::short_name(node), full_name(node.getScopeId(), '_'),
                index_.doc(id)};
    const auto annotations = index_.annotations(id);
    if (annotations.has("resource"))
      made.resource = resource_of(annotations.structure<::Resource>("resource"), made.alias);
    if (annotations.has("scale")) {
      if (!made.resource) return refusal(where, "$Shoal.scale is for a resource");
      made.resource->scale = scale_of(annotations.structure<::Scale>("scale"));
    }
    SHOAL_ASSIGN(made.rules, read_rules(node.getAnnotations(), where));
    const auto fields = node.getStruct().getFields();
    for (uint32_t i = 0; i < fields.size(); ++i) {
      Field& field = made.fields.emplace_back();
      field.doc = trim(index_.member_doc(id, i));
      SHOAL_TRY(read_field(fields[i], where + "." + fields[i].getName().cStr(), field));
    }
    SHOAL_TRY(check_struct(made, schema_, where));
    open_.erase(id);
    schema_.structs.push_back(std::move(made));
    return places_[id] = schema_.structs.size() - 1;
  }

  Status read_field(CapnpField::Reader source, const std::string& where, Field& field) {
    if (source.isGroup() || source.getDiscriminantValue() != CapnpField::NO_DISCRIMINANT)
      return refusal(where, "a CRD has no unions or groups; use a struct with optional fields");
    const compiler::Annotations annotations(source.getAnnotations(), index_.names);
    field.name = annotations.has("json") ? annotations.text("json") : source.getName().cStr();
    field.member = compiler::member_name(source.getName().cStr());
    SHOAL_TRY(read_type(source.getSlot().getType(), where, field));
    if (source.getSlot().getHadExplicitDefault())
      SHOAL_TRY(read_default(source.getSlot().getDefaultValue(), where, field));
    field.required = annotations.has("required");
    field.immutable = annotations.has("immutable");
    if (annotations.has("min")) field.min = annotations.number("min");
    if (annotations.has("max")) field.max = annotations.number("max");
    if (annotations.has("enum")) {
      if (field.type != Type::text || !field.enumeration.empty() || field.shape != Shape::single)
        return refusal(where, "$Shoal.enum is for Text");
      field.enumeration = annotations.texts("enum");
    }
    field.list_keys = annotations.texts("listMap");
    field.pattern = annotations.text("pattern");
    field.column = annotations.text("column");
    SHOAL_ASSIGN(field.rules, read_rules(source.getAnnotations(), where));
    return check_field(field, schema_, where);
  }

  static Status read_default(capnp::schema::Value::Reader value, const std::string& where,
                             Field& field) {
    if (value.isBool()) field.initial = value.getBool();
    if (value.isInt32()) field.initial = value.getInt32();
    if (value.isInt64()) field.initial = value.getInt64();
    if (value.isFloat64() && std::isfinite(value.getFloat64())) field.initial = value.getFloat64();
    if (value.isText()) field.initial = value.getText().cStr();
    if (value.isEnum()) field.initial = field.enumeration.at(value.getEnum());
    if (!field.initial.is_null()) return {};
    return refusal(where, "only a finite number, Bool, Text or an enum can have a default");
  }

  Status read_type(CapnpType::Reader type, const std::string& where, Field& field) {
    static const std::map<CapnpType::Which, Type> scalars = {
        {CapnpType::BOOL, Type::boolean}, {CapnpType::INT32, Type::int32},
        {CapnpType::INT64, Type::int64},  {CapnpType::FLOAT64, Type::float64},
        {CapnpType::TEXT, Type::text},    {CapnpType::DATA, Type::data},
        {CapnpType::ENUM, Type::text}};
    if (type.isList())
      return read_elements(Shape::list, type.getList().getElementType(), where, field);
    if (type.isStruct()) return read_struct_type(type.getStruct(), where, field);
    const auto scalar = scalars.find(type.which());
    if (scalar == scalars.end())
      return refusal(where,
                     "a CRD cannot express this type; use Bool, Int32, Int64, Float64, Text, Data, "
                     "an enum, a list, a struct or Shoal.Json");
    field.type = scalar->second;
    if (type.isEnum())
      for (auto each : index_.nodes.at(type.getEnum().getTypeId()).getEnum().getEnumerants())
        field.enumeration.emplace_back(each.getName().cStr());
    return {};
  }

  Status read_elements(Shape shape, CapnpType::Reader element, const std::string& where,
                       Field& field) {
    if (field.shape != Shape::single)
      return refusal(where, "a list or map cannot contain another; put the inner one in a struct");
    field.shape = shape;
    return read_type(element, where, field);
  }

  Status read_struct_type(CapnpType::Struct::Reader type, const std::string& where, Field& field) {
    const uint64_t id = type.getTypeId();
    if (index_.nodes.at(id).getScopeId() == shoal_file_id)
      return read_value_type(type, where, field);
    if (index_.annotations(id).has("resource"))
      return refusal(where, "a resource cannot be a field; refer to it by its name");
    if (open_.contains(id))
      return refusal(where, "a CRD cannot express a struct that contains itself; use Shoal.Json");
    field.type = Type::structure;
    SHOAL_ASSIGN(field.structure, read_struct(id));
    return {};
  }

  Status read_value_type(CapnpType::Struct::Reader type, const std::string& where, Field& field) {
    static const std::map<std::string, Type> values = {{"Time", Type::time},
                                                       {"Quantity", Type::quantity},
                                                       {"IntOrString", Type::int_or_string},
                                                       {"Json", Type::json},
                                                       {"Condition", Type::structure}};
    const std::string name = compiler::short_name(index_.nodes.at(type.getTypeId()));
    if (const auto value = values.find(name); value != values.end()) {
      field.type = value->second;
      return {};
    }
    if (name == "PodSpec" || name == "PodTemplateSpec" || name == "Container" ||
        name == "ResourceRequirements") {
      field.type = Type::structure;
      field.built_in = name;
      return {};
    }
    if (name != "Map") return refusal(where, "Shoal." + name + " is not a type for fields");
    for (auto scope : type.getBrand().getScopes())
      if (scope.isBind() && scope.getBind().size() == 1 && scope.getBind()[0].isType())
        return read_elements(Shape::map, scope.getBind()[0].getType(), where, field);
    return refusal(where, "say what the map holds, for example Shoal.Map(Text)");
  }

  const compiler::Index index_;
  Schema schema_;
  std::map<uint64_t, size_t> places_;  // in schema_.structs
  std::set<uint64_t> open_;            // the structs that are being read
};

}  // namespace

Result<Schema> read_schema(std::string_view request) {
  try {
    const Bytes aligned = Bytes::copy(request);
    capnp::FlatArrayMessageReader message({reinterpret_cast<const capnp::word*>(aligned.data()),
                                           aligned.size() / sizeof(capnp::word)});
    const auto root = message.getRoot<capnp::schema::CodeGeneratorRequest>();
    SchemaReader reader(root);
    for (auto file : root.getRequestedFiles()) SHOAL_TRY(reader.read_nested(file.getId()));
    return reader.take();
  } catch (const kj::Exception& error) {
    return Status(Code::bad_request, std::string("the output of capnp cannot be read: ") +
                                         error.getDescription().cStr());
  }
}

}  // namespace shoal::sdk::generator
