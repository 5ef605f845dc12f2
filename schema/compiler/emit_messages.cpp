#include "schema/compiler/emit.hpp"

#include <fmt/format.h>

#include "schema/compiler/names.hpp"

namespace shoal::schema::compiler {
namespace {

template <class Range, class Print>
std::string comma_list(const Range& all, Print print) {
  std::string out;
  for (const auto& each : all) out += (out.empty() ? "" : ", ") + print(each);
  return out;
}

std::string include_lines(const std::set<std::string>& headers) {
  std::string out;
  for (const auto& header : headers) out += "#include " + in_quotes(header) + "\n";
  return out;
}

std::string enumerator(const std::string& enumerant) {
  return member_name(snake_case(enumerant));
}

// Moving and destroying a large variant is slow to compile, so only the tables define both.
std::string special_member_declarations(const std::string& name) {
  return fmt::format(
      "  {0}() = default;\n  {0}(const {0}&) = default;\n  {0}({0}&&) noexcept;\n"
      "  {0}& operator=(const {0}&) = default;\n  {0}& operator=({0}&&) = default;\n  ~{0}();\n",
      name);
}

std::string special_member_definitions(const MessageStruct& type) {
  return fmt::format("{0}::{1}({1}&&) noexcept = default;\n{0}::~{1}() = default;\n", type.cpp,
                     type.name);
}

std::string struct_definition(const MessageStruct& type) {
  if (type.choice)
    return "struct " + type.name + " : std::variant<" +
           comma_list(type.fields, [](const MessageField& arm) { return arm.cpp; }) +
           "> {\n  using variant::variant;\n" +
           (type.mailbox ? special_member_declarations(type.name) : "") + "};\n";
  std::string out = "struct " + type.name + " {\n";
  for (const MessageField& field : type.fields)
    out += "  " + field.cpp + " " + field.member + field.initial + ";\n";
  out += "};\n";
  if (type.converts.empty()) return out;
  return out + type.name + " to_fields(const " + type.converts + "& value);\nStatus from_fields(" +
         type.name + " fields, " + type.converts + "& value);\n";
}

std::string described(const std::string& cpp, bool mailbox = false) {
  return "template <> struct Described<" + cpp + "> { static const Type type; " +
         (mailbox ? "static constexpr bool mailbox = true; " : "") + "};\n";
}

std::string type_definition(const std::string& cpp, const std::string& value) {
  return "constinit const Type Described<" + cpp + ">::type =\n    " + value + ";\n";
}

std::string enum_table(const MessageEnum& type) {
  std::string out = "\ntemplate <> struct Fields<" + type.cpp + "> {\n  using T = " + type.cpp +
                    ";\n  static constexpr std::string_view all[] = {" +
                    comma_list(type.enumerants, in_quotes) + "};\n";
  if (type.name.empty()) {
    std::string cases;
    for (size_t i = 0; i < type.enumerants.size(); ++i) {
      const std::string name = "T::" + enumerator(type.enumerants[i]);
      out += "  static_assert(static_cast<int>(" + name + ") == " + std::to_string(i) + ");\n";
      cases += "case " + name + ": ";
    }
    out += "  static void schema_must_list_all_values(T value) { switch (value) { " + cases +
           "break; } }\n";
  }
  return out + "};\n" +
         type_definition(type.cpp, "enumeration<" + type.cpp + ">(Fields<" + type.cpp + ">::all)");
}

std::string field_rows(const MessageStruct& type) {
  std::string out;
  for (size_t i = 0; i < type.fields.size(); ++i) {
    const MessageField& field = type.fields[i];
    const std::string place =
        type.choice ? "Alternative<T, " + std::to_string(i) + ">>(), 0"
                    : "decltype(T::" + field.member + ")>(), offsetof(T, " + field.member + ")";
    out += "    {" + in_quotes(field.name) + ", type_of<" + field.as + ", " + place + ", " +
           std::to_string(field.slot) + ", " + std::to_string(field.max) + ", " +
           (field.secret ? "true" : "false") + "},\n";
  }
  return out;
}

std::string struct_table(const MessageStruct& type, const MessageFile& file) {
  std::string out = "\ntemplate <> struct Fields<" + type.cpp + "> {\n  using T = " + type.cpp +
                    ";\n  static constexpr Field all[] = {\n" + field_rows(type) + "  };\n";
  if (type.name.empty() && !type.choice)
    out += "  static void schema_must_list_all_members(T& each_) { [[maybe_unused]] auto& [" +
           comma_list(type.fields, [](const MessageField& field) { return field.member; }) +
           "] = each_; }  // add new members to " + file.path + "\n";
  std::string arguments = "{" + std::to_string(type.data_words) + ", " +
                          std::to_string(type.pointers) + ", " + std::to_string(type.discriminant) +
                          "}, Fields<" + type.cpp + ">::all";
  if (!type.check.empty()) arguments += ", checked<" + type.cpp + ", " + type.check + ">";
  out += "};\n" + type_definition(type.cpp, (type.choice ? "choice<" : "structure<") + type.cpp +
                                                ">(" + arguments + ")");
  if (type.converts.empty()) return out;
  const std::string scope = type.cpp.substr(0, type.cpp.size() - type.name.size());
  return out +
         type_definition(type.converts, "converted<" + type.converts + ", " + type.cpp + ", " +
                                            scope + "to_fields, " + scope + "from_fields>()");
}

std::string origin_line(const MessageFile& file) {
  return "// Made from " + file.path +
         " by capnpc-shoal: edit that file, which also describes each field.\n\n";
}

}  // namespace

std::string emit_message_header(const MessageFile& file) {
  auto includes = file.includes;
  includes.insert(
      {"schema/base/bytes.hpp", "schema/base/status.hpp", "schema/codec/mail/described.hpp"});
  std::string out = "#pragma once\n" + origin_line(file);
  for (const char* header : {"cstdint", "map", "memory", "optional", "string", "variant", "vector"})
    out += std::string("#include <") + header + ">\n";
  out += "\n" + include_lines(includes) + "\nnamespace shoal" +
         (file.namespace_.empty() ? "" : "::" + file.namespace_) + " {\n\n";
  std::string definitions, tables;
  for (const MessageEnum& type : file.enums) {
    tables += described(type.cpp);
    if (type.name.empty()) continue;
    out += "enum class " + type.name + " : uint16_t { " + comma_list(type.enumerants, enumerator) +
           " };\n";
  }
  for (const MessageStruct& type : file.structs) {
    if (!type.fields.empty()) tables += described(type.cpp, type.mailbox);
    if (!type.converts.empty()) tables += described(type.converts);
    if (type.name.empty()) continue;
    out += "struct " + type.name + ";\n";
    definitions += "\n" + struct_definition(type);
  }
  return out + definitions + "\n}\n\nnamespace shoal::mail {\n" + tables + "}\n";
}

std::string emit_message_tables(const MessageFile& file) {
  auto includes = file.table_includes;
  includes.insert({file.output + ".hpp", "schema/codec/mail/bind.hpp"});
  std::string out = origin_line(file) + "#pragma GCC diagnostic ignored \"-Winvalid-offsetof\"\n" +
                    include_lines(includes) + "\nnamespace shoal::mail {\n";
  for (const MessageEnum& type : file.enums) out += enum_table(type);
  for (const MessageStruct& type : file.structs)
    if (!type.fields.empty()) out += struct_table(type, file);
  out += "\n}\n\nnamespace shoal {\n";
  for (const MessageStruct& type : file.structs)
    if (type.mailbox && !type.name.empty()) out += special_member_definitions(type);
  return out + "}\n";
}

}  // namespace shoal::schema::compiler
