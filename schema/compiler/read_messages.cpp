#include "schema/compiler/read.hpp"

#include <algorithm>

#include "schema/compiler/message_types.hpp"
#include "schema/compiler/names.hpp"

namespace shoal::schema::compiler {
namespace {

class MessageFileReader {
 public:
  using Node = capnp::schema::Node::Reader;
  MessageFileReader(const Index& index, Node node) : index_(index), node_(node) {}

  Result<MessageFile> run() {
    const Annotations annotations = index_.annotations(node_.getId());
    file_.path = node_.getDisplayName().cStr();
    file_.output = output_of(index_, node_);
    if (file_.output.empty()) return error("", "add $Mail.folder(…) with the folder of its module");
    file_.namespace_ = annotations.text("namespace");
    for (const auto& header : annotations.texts("includes")) file_.includes.insert(header);
    for (auto nested : node_.getNestedNodes()) {
      const Node node = index_.nodes.at(nested.getId());
      if (node.isEnum()) read_enum(node);
      if (node.isStruct()) SHOAL_TRY(read_struct(node));
    }
    return std::move(file_);
  }

 private:
  Status error(const std::string& place, const std::string& what) const {
    return {Code::invalid, file_.path + ": " + (place.empty() ? "" : place + ": ") + what};
  }

  void read_enum(Node node) {
    MessageEnum model{"", index_.annotations(node.getId()).text("cpp")};
    if (model.cpp.empty()) model = {short_name(node), types_.generated_name(node.getId())};
    for (auto each : node.getEnum().getEnumerants())
      model.enumerants.emplace_back(each.getName().cStr());
    file_.enums.push_back(std::move(model));
  }

  // Also reads the structs of this file that it contains, and puts them before it.
  Status read_struct(Node node) {
    if (node.getScopeId() != node_.getId() || !seen_.insert(node.getId()).second) return {};
    const Annotations annotations = index_.annotations(node.getId());
    const auto source = node.getStruct();
    if (annotations.has("handle") || annotations.has("boxed")) {
      if (source.getFields().size() == 1 && source.getDataWordCount() == 1) return {};
      return error(short_name(node), "a handle or a boxed number has one field, a number");
    }
    if (node.getIsGeneric() || annotations.has("coded")) return {};
    MessageStruct model = read_head(node);
    if (model.choice &&
        source.getFields().size() != std::max<uint16_t>(source.getDiscriminantCount(), 1))
      return error(short_name(node), "all its fields must be in one union without a name");
    // The members of a union are in the order of their ordinals, and others as they are written.
    model.fields.resize(source.getFields().size());
    for (uint32_t i = 0; i < model.fields.size(); ++i) {
      const size_t place = model.choice ? i : source.getFields()[i].getCodeOrder();
      SHOAL_ASSIGN(model.fields[place], read_field(node, i, model));
    }
    if (model.mailbox) SHOAL_TRY(check_arms_differ(model));
    file_.structs.push_back(std::move(model));
    return {};
  }

  MessageStruct read_head(Node node) const {
    const Annotations annotations = index_.annotations(node.getId());
    MessageStruct model;
    model.cpp = annotations.text("cpp");
    if (model.cpp.empty()) {
      model.cpp = types_.generated_name(node.getId());
      model.name = model.cpp.substr(model.cpp.rfind(':') + 1);
    }
    model.converts = annotations.text("converts");
    model.check = annotations.text("check");
    model.mailbox = annotations.has("mailbox");
    model.choice = model.mailbox || node.getStruct().getDiscriminantCount() > 0;
    model.data_words = node.getStruct().getDataWordCount();
    model.pointers = node.getStruct().getPointerCount();
    model.discriminant = node.getStruct().getDiscriminantOffset() * 16;
    return model;
  }

  Result<MessageField> read_field(Node owner, uint32_t position, const MessageStruct& model) {
    const auto source = owner.getStruct().getFields()[position];
    const Annotations annotations(source.getAnnotations(), index_.names);
    MessageField field{source.getName().cStr(), annotations.text("member")};
    const std::string place = short_name(owner) + "." + field.name;
    if (source.isGroup()) return error(place, "use a struct instead of a group or a named union");
    if (source.getSlot().getHadExplicitDefault())
      return error(place, "use $Mail.initial instead of a default value");
    if (index_.member_doc(owner.getId(), position).empty())
      return error(place, "describe it in a comment after the semicolon");
    const auto type = source.getSlot().getType();
    auto use = type.isVoid() && model.choice ? empty_arm(field.name, model) : types_.use(type);
    if (!use.ok()) return error(place, use.status().message());
    for (uint64_t id : use->contained) SHOAL_TRY(read_struct(index_.nodes.at(id)));

    if (field.member.empty()) field.member = member_name(snake_case(field.name));
    field.cpp = annotations.has("type") ? annotations.text("type") : use->cpp;
    if (annotations.has("optional")) field.cpp = "std::optional<" + field.cpp + ">";
    if (annotations.has("shared")) field.cpp = "std::shared_ptr<const " + field.cpp + ">";
    field.as = use->as;
    field.initial = annotations.has("initial") ? " = " + annotations.text("initial")
                    : use->needs_zero          ? "{}"
                                               : "";
    field.slot = source.getSlot().getOffset() * std::max(use->bits, 1u);
    field.max = static_cast<uint32_t>(annotations.number("max"));
    field.secret = annotations.has("secret");
    return field;
  }

  // The member `checkDisks :Void` of a generated union is the empty struct CheckDisks.
  Result<TypeUse> empty_arm(std::string name, const MessageStruct& owner) {
    name[0] = static_cast<char>(toupper(name[0]));
    const std::string cpp = qualify(file_.namespace_, name);
    if (!owner.name.empty() && empty_arms_.insert(name).second)
      file_.structs.push_back({name, cpp});
    return TypeUse{cpp, "as::Void"};
  }

  Status check_arms_differ(const MessageStruct& mailbox) const {
    std::set<std::string> types;
    for (const MessageField& arm : mailbox.fields)
      if (!types.insert(arm.cpp).second)
        return error(mailbox.name + "." + arm.name,
                     "another message has the same type; give it a struct of its own");
    return {};
  }

  const Index& index_;
  Node node_;
  MessageFile file_;
  MessageTypes types_{index_, file_};
  std::set<uint64_t> seen_;
  std::set<std::string> empty_arms_;
};

}  // namespace

Result<std::vector<MessageFile>> read_messages(
    capnp::schema::CodeGeneratorRequest::Reader request) {
  const Index index = index_of(request);
  std::vector<MessageFile> files;
  for (auto file : request.getRequestedFiles()) {
    SHOAL_ASSIGN(files.emplace_back(),
                 MessageFileReader(index, index.nodes.at(file.getId())).run());
  }
  return files;
}

}  // namespace shoal::schema::compiler
