#include "schema/apply/type_rules.hpp"

#include "schema/kinds/common/meta.hpp"

namespace shoal::apply {
namespace {

using SchemaNode = custom::Node;

// The type of a rule is its SchemaNode, or nullptr for a value that no schema describes.
class SchemaRules final : public RuleSource {
 public:
  explicit constexpr SchemaRules(bool allows_unknown) : allows_unknown_(allows_unknown) {}

  Rule rule(const SchemaNode& node) const;

  std::optional<MemberRule> member(const Rule& object, std::string_view name) const override {
    const auto* node = static_cast<const SchemaNode*>(object.type);
    if (!node) return MemberRule{anything(), false};
    if (node->is_resource) {
      if (name == "metadata") return MemberRule{rule_of(meta::ObjectMeta::descriptor()), true};
      if (name == "apiVersion" || name == "kind") return MemberRule{Rule(), true};
    }
    if (const SchemaNode* field = node->field(name)) return MemberRule{rule(*field), true};
    if (node->additional) return MemberRule{rule(*node->additional), false};
    // Without any field, the schema allows every object.
    const bool allows_any = node->fields.empty() && !node->is_resource;
    if (allows_unknown_ || node->allows_any || allows_any) return MemberRule{anything(), false};
    return std::nullopt;
  }

  Rule item(const Rule& list) const override {
    const SchemaNode* items = static_cast<const SchemaNode*>(list.type)->items.get();
    return items ? rule(*items) : Rule();
  }

  std::optional<json::Value> key_default(const Rule& list, std::string_view key) const override {
    const SchemaNode* items = static_cast<const SchemaNode*>(list.type)->items.get();
    const SchemaNode* field = items ? items->field(key) : nullptr;
    if (!field || !field->default_value) return std::nullopt;
    return *field->default_value;
  }

 private:
  Rule anything() const { return {Form::any, {}, this, nullptr}; }

  bool allows_unknown_;  // in this part of the schema and everything in it
};

constinit const SchemaRules strict(false), lenient(true);

Rule SchemaRules::rule(const SchemaNode& node) const {
  const SchemaRules* source = allows_unknown_ || node.preserves_unknown ? &lenient : this;
  switch (node.type) {
    case SchemaNode::Type::object:
      return node.atomic_map ? Rule() : Rule{Form::record, {}, source, &node};
    case SchemaNode::Type::any:
      return {Form::any, {}, source, &node};
    case SchemaNode::Type::array:
      if (node.list_type == SchemaNode::ListType::set) return {Form::set, {}, source, &node};
      if (node.list_type == SchemaNode::ListType::map)
        return {Form::keyed_list, node.key_names, source, &node};
      return {};
    default:
      return {};
  }
}

}  // namespace

Rule rule_of(const custom::Schema& schema) {
  const SchemaRules& source = schema.root().preserves_unknown ? lenient : strict;
  return {Form::record, {}, &source, &schema.root()};
}

}  // namespace shoal::apply
