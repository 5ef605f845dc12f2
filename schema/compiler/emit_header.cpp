#include <set>

#include "schema/compiler/emit.hpp"
#include "schema/compiler/names.hpp"

namespace shoal::schema::compiler {
namespace {

std::string_view element_type(Type type) {
  switch (type) {
    case Type::boolean:
      return "bool";
    case Type::int32:
      return "int32_t";
    case Type::int64:
      return "int64_t";
    case Type::float64:
      return "double";
    case Type::text:
    case Type::data:
      return "std::string";
    case Type::int_or_string:
      return "api::IntOrString";
    case Type::quantity:
      return "api::Quantity";
    case Type::time:
      return "api::Time";
    case Type::micro_time:
      return "api::MicroTime";
    case Type::duration:
      return "api::Duration";
    case Type::json:
      return "api::Json";
    case Type::structure:
      return "";
  }
  return "";
}

std::string_view value_header(Type type) {
  switch (type) {
    case Type::int_or_string:
      return "schema/model/api/int_or_string.hpp";
    case Type::quantity:
      return "schema/model/api/quantity.hpp";
    case Type::time:
    case Type::micro_time:
    case Type::duration:
      return "schema/model/api/time.hpp";
    case Type::json:
      return "schema/model/api/json.hpp";
    default:
      return "";
  }
}

std::string local_name(const std::string& qualified, const std::string& namespace_) {
  return qualified.starts_with(namespace_ + "::") ? qualified.substr(namespace_.size() + 2)
                                                  : qualified;
}

std::string member_type(const FieldModel& field, const std::string& namespace_) {
  std::string element = field.type == Type::structure ? local_name(field.structure_name, namespace_)
                                                      : std::string(element_type(field.type));
  switch (field.shape) {
    case Shape::single:
      return element;
    case Shape::optional:
      return (is_boxed(field) ? "schema::Boxed<" : "std::optional<") + element + ">";
    case Shape::list:
      return "std::vector<" + (field.type == Type::boolean ? "api::Boolean" : element) + ">";
    case Shape::map:
      return "api::StringMap<" + element + ">";
  }
  return element;
}

bool plain_number(const FieldModel& field) {
  return field.shape == Shape::single &&
         (field.type == Type::boolean || field.type == Type::int32 || field.type == Type::int64 ||
          field.type == Type::float64);
}

std::string zero(const FieldModel& field) {
  if (!plain_number(field)) return "";
  return field.type == Type::boolean ? " = false" : " = 0";
}

std::string lifetimes_declared(const StructModel& type) {
  if (!has_out_of_line_members(type)) return "";
  const auto& n = type.name;
  return "\n  " + n + "();\n  ~" + n + "();\n  " + n + "(const " + n + "&);\n  " + n + "(" + n +
         "&&) noexcept;\n  " + n + "& operator=(const " + n + "&);\n  " + n + "& operator=(" + n +
         "&&) noexcept;\n";
}

std::string struct_text(const StructModel& type, const std::string& namespace_) {
  std::string out = "struct " + type.name + " {\n";
  for (const FieldModel& field : type.fields)
    out += "  " + member_type(field, namespace_) + " " + field.member + zero(field) + ";\n";
  out += lifetimes_declared(type);
  out += "\n  bool operator==(const " + type.name + "& other) const;\n";
  out += "  static constexpr const schema::Struct& descriptor() { return descriptor_; }\n";
  if (type.kind) out += "  static schema::Kind kind_row();\n";
  if (type.kind && type.kind->behaviour) out += "  static const Behaviour behaviour;\n";
  return out + "\n private:\n  static const schema::Struct descriptor_;\n};\n";
}

std::set<std::string> headers_of(const FileModel& file) {
  std::set<std::string> out(file.includes.begin(), file.includes.end());
  out.insert("schema/model/descriptor/descriptor.hpp");
  for (const StructModel& type : file.structs)
    for (const FieldModel& field : type.fields) {
      if (auto header = value_header(field.type); !header.empty()) out.emplace(header);
      if (field.shape == Shape::map) out.insert("schema/model/api/string_map.hpp");
      if (field.shape == Shape::list && field.type == Type::boolean)
        out.insert("schema/model/api/boolean.hpp");
      if (is_boxed(field)) out.insert("schema/model/descriptor/boxed.hpp");
    }
  return out;
}

}  // namespace

// The header omits descriptions, so that editing one does not recompile all users of the type.
std::string emit_header(const FileModel& file) {
  std::string out = "#pragma once\n// Made from " + file.path +
                    " by capnpc-shoal: edit that file, which also describes each field.\n";
  out += "\n#include <cstdint>\n#include <optional>\n#include <string>\n#include <vector>\n\n";
  for (const auto& header : headers_of(file)) out += "#include " + in_quotes(header) + "\n";
  out += "\nnamespace shoal::" + file.namespace_ + " {\n\n";
  for (const StructModel& type : file.structs) out += "struct " + type.name + ";\n";
  for (const StructModel& type : file.structs) out += "\n" + struct_text(type, file.namespace_);
  return out + "\n}  // namespace shoal::" + file.namespace_ + "\n";
}

}  // namespace shoal::schema::compiler
