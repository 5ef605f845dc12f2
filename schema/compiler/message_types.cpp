#include "schema/compiler/message_types.hpp"

#include "schema/compiler/names.hpp"

namespace shoal::schema::compiler {
namespace {

using SchemaType = capnp::schema::Type;

struct NumberType {
  SchemaType::Which which;
  const char* cpp;
  uint32_t bits;
};
constexpr NumberType number_types[] = {
    {SchemaType::BOOL, "bool", 1},        {SchemaType::INT8, "int8_t", 8},
    {SchemaType::INT16, "int16_t", 16},   {SchemaType::INT32, "int32_t", 32},
    {SchemaType::INT64, "int64_t", 64},   {SchemaType::UINT8, "uint8_t", 8},
    {SchemaType::UINT16, "uint16_t", 16}, {SchemaType::UINT32, "uint32_t", 32},
    {SchemaType::UINT64, "uint64_t", 64}, {SchemaType::FLOAT64, "double", 64},
};

std::string with_layout(const std::string& cpp, capnp::schema::Node::Reader node) {
  return "<" + cpp + ", " + std::to_string(node.getStruct().getDataWordCount()) + ", " +
         std::to_string(node.getStruct().getPointerCount()) + ">";
}

}  // namespace

std::string qualify(const std::string& namespace_, const std::string& name) {
  return namespace_.empty() ? name : namespace_ + "::" + name;
}

std::string output_of(const Index& index, capnp::schema::Node::Reader file) {
  const std::string folder = index.annotations(file.getId()).text("folder");
  const std::string path = file.getDisplayName().cStr();
  return folder.empty() ? "" : folder + "/" + path.substr(path.rfind('/') + 1);
}

std::string MessageTypes::generated_name(uint64_t id) const {
  const auto node = index_.nodes.at(id);
  return qualify(index_.annotations(node.getScopeId()).text("namespace"),
                 short_name(node) + (index_.annotations(id).has("converts") ? "Fields" : ""));
}

Result<TypeUse> MessageTypes::use(SchemaType::Reader type) {
  for (const auto& [which, cpp, bits] : number_types)
    if (type.which() == which)
      return TypeUse{cpp, std::string("as::Number<") + cpp + ">", bits, true};
  if (type.isText()) return TypeUse{"std::string", "as::Text"};
  if (type.isData()) return TypeUse{"Bytes", "as::Blob"};
  if (type.isList()) return use_list(type.getList().getElementType());
  if (type.isEnum()) return use_named(type.getEnum().getTypeId());
  if (!type.isStruct())
    return Status(Code::invalid, "use a number, Bool, Text, Data, a list, an enum or a struct");
  const uint64_t id = type.getStruct().getTypeId();
  return index_.nodes.at(id).getIsGeneric() ? use_generic(type.getStruct()) : use_named(id);
}

Result<TypeUse> MessageTypes::use_list(SchemaType::Reader element) {
  if (element.isBool()) return Status(Code::invalid, "use List(UInt8) instead of List(Bool)");
  SHOAL_ASSIGN(TypeUse list, use(element));
  const std::string_view pair = "std::pair";
  list.cpp = list.cpp.starts_with(pair) ? "std::map" + list.cpp.substr(pair.size())
                                        : "std::vector<" + list.cpp + ">";
  return TypeUse{list.cpp, "as::List<" + list.as + ">", 0, false, list.contained};
}

Result<TypeUse> MessageTypes::use_generic(SchemaType::Struct::Reader type) {
  std::vector<TypeUse> of;
  for (auto scope : type.getBrand().getScopes()) {
    if (!scope.isBind()) continue;
    for (auto binding : scope.getBind()) {
      if (!binding.isType()) continue;
      SHOAL_ASSIGN(of.emplace_back(), use(binding.getType()));
    }
  }
  const std::string name = short_name(index_.nodes.at(type.getTypeId()));
  if (name == "Reply" && of.size() == 1) {
    file_.includes.insert("schema/actor/reply.hpp");
    file_.table_includes.insert("schema/actor/bind_reply.hpp");
    return TypeUse{"Reply<" + of[0].cpp + ">", "as::ReplyOf<" + of[0].as + ">"};
  }
  if (name == "Ref" && of.size() == 1) {
    file_.includes.insert("schema/actor/ref.hpp");
    file_.table_includes.insert("schema/actor/bind_ref.hpp");
    return TypeUse{"Ref<" + of[0].cpp + ">", "as::RefTo<" + of[0].cpp + ">"};
  }
  if (name == "Entry" && of.size() == 2)
    return TypeUse{"std::pair<" + of[0].cpp + ", " + of[1].cpp + ">",
                   "as::Entry<" + of[0].as + ", " + of[1].as + ">", 0, false, of[1].contained};
  return Status(Code::invalid,
                "the generic types are Mail.Reply(T), Mail.Ref(M), Mail.Entry(K, V)");
}

Result<TypeUse> MessageTypes::use_named(uint64_t id) {
  const auto node = index_.nodes.at(id);
  const auto home = index_.nodes.at(node.getScopeId());
  const Annotations annotations = index_.annotations(id);
  if (!home.isFile()) return Status(Code::invalid, "declare its type at the top level of a file");
  if (index_.packages.contains(home.getId())) {
    file_.includes.insert(stem(index_.file_of(id)) + ".hpp");
    file_.table_includes.insert("schema/codec/mail/bind_object.hpp");
    return TypeUse{index_.qualified(id), "as::Object" + with_layout(index_.qualified(id), node)};
  }
  for (const auto& header : annotations.texts("includes")) file_.includes.insert(header);
  if (const auto cpp = annotations.text("coded"); !cpp.empty())
    return TypeUse{cpp, "as::Coded" + with_layout(cpp, node)};
  const std::string output = output_of(index_, home);
  if (output.empty()) return Status(Code::invalid, "the file of its type needs $Mail.folder");
  if (output != file_.output) file_.includes.insert(output + ".hpp");
  if (const auto cpp = annotations.text("handle"); !cpp.empty())
    return TypeUse{cpp, "as::Handle<" + cpp + ">", 0, true};
  if (const auto cpp = annotations.text("boxed"); !cpp.empty()) {
    SHOAL_ASSIGN(TypeUse number, use(node.getStruct().getFields()[0].getSlot().getType()));
    return TypeUse{cpp, "as::Boxed<" + number.as + ">", 0, true};
  }
  std::string cpp = annotations.text("cpp") + annotations.text("converts");
  if (cpp.empty()) cpp = generated_name(id);
  if (node.isEnum()) return TypeUse{cpp, "as::Named<" + cpp + ">", 16, true};
  const bool empty = node.getStruct().getFields().size() == 0;
  return TypeUse{cpp, empty ? "as::Empty" : "as::Named<" + cpp + ">", 0, false, {id}};
}

}  // namespace shoal::schema::compiler
