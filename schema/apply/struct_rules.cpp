#include "schema/apply/type_rules.hpp"

#include "schema/base/json/parse.hpp"

namespace shoal::apply {
namespace {

using schema::Field;
using schema::ListType;
using schema::Shape;
using schema::Struct;

// The type of a record is its Struct; that of a map or list is its Field.
class StructRules final : public RuleSource {
 public:
  std::optional<MemberRule> member(const Rule& object, std::string_view name) const override {
    if (object.form == Form::map) return MemberRule{item(object), false};
    const Field* field = static_cast<const Struct*>(object.type)->find(name);
    if (!field) return std::nullopt;
    return MemberRule{rule_of(*field), true};
  }

  // Also the rule for the values of a map.
  Rule item(const Rule& container) const override {
    const auto& field = *static_cast<const Field*>(container.type);
    if (form_of_element(field) == Form::leaf) return {};
    return {Form::record, {}, this, field.structure};
  }

  std::optional<json::Value> key_default(const Rule& list, std::string_view key) const override {
    const Field* field = static_cast<const Field*>(list.type)->structure->find(key);
    if (!field) return std::nullopt;
    // A field that is always printed has its zero as the default.
    if (field->default_json.empty() && field->emit == schema::Emit::always_zero)
      return field->type == schema::Type::text ? json::Value("") : json::Value(0);
    if (field->default_json.empty()) return std::nullopt;
    auto value = json::parse(field->default_json);
    if (!value) return std::nullopt;
    return std::move(*value);
  }

 private:
  Rule rule_of(const Field& field) const {
    const Form form = form_of(field);
    if (form == Form::leaf) return {};
    if (form == Form::record) return {form, {}, this, field.structure};
    return {form, field.list_keys, this, &field};
  }
};

constinit const StructRules struct_rules;

}  // namespace

Rule rule_of(const Struct& type) {
  return {Form::record, {}, &struct_rules, &type};
}

Form form_of_element(const Field& field) {
  const bool whole = !field.structure || field.structure->atomic || field.structure->untagged;
  return whole ? Form::leaf : Form::record;
}

Form form_of(const Field& field) {
  if (field.atomic) return Form::leaf;
  if (field.shape == Shape::map) return Form::map;
  const bool granular = field.shape != Shape::list && field.list_type == ListType::map;
  if (granular) return Form::record;
  if (field.shape != Shape::list) return form_of_element(field);
  if (field.list_type == ListType::set) return Form::set;
  return field.list_type == ListType::map ? Form::keyed_list : Form::leaf;
}

}  // namespace shoal::apply
