#include <algorithm>

#include "schema/apply/comparer.hpp"
#include "schema/apply/type_rules.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::apply {
namespace {

using schema::Emit;
using schema::Field;
using schema::Shape;
using schema::Struct;

// Whether a field appears in JSON, and whether with a value.
enum class Presence : uint8_t { absent, null, present };

Presence presence(const Field& field, const void* held) {
  if (!schema::is_unset(field, held)) return Presence::present;
  switch (field.emit) {
    case Emit::present:
    case Emit::nonzero:
      return Presence::absent;
    case Emit::always_null:
      return Presence::null;
    case Emit::always_zero:
    case Emit::always_struct:
      return Presence::present;
  }
  return Presence::absent;
}

// Writes the key fields of an item. Their names are sorted; most lists have one.
std::string key_of(const Field& list, const void* item) {
  json::Writer out(64);
  out.begin_object();
  std::vector<std::string_view> keys(list.list_keys.begin(), list.list_keys.end());
  std::ranges::sort(keys);
  for (const std::string_view key : keys) {
    const Field* field = list.structure->find(key);
    if (!field) continue;
    const void* held = schema::member(*field, item);
    if (presence(*field, held) == Presence::present && schema::count(*field, held) != 0) {
      out.plain_key(key);
      schema::encode_json_element(*field, schema::element_at(*field, held, 0), out);
    } else if (!field->default_json.empty()) {
      out.plain_key(key);
      out.raw(field->default_json);
    }
  }
  out.end_object();
  return "k:" + out.take();
}

class ValueNode {
 public:
  ValueNode() = default;
  // A whole object or an item of a list or map.
  static ValueNode element(const Struct* type, const Field* field, const void* value) {
    ValueNode node;
    node.presence_ = Presence::present;
    node.field_ = field;
    node.value_ = value;
    node.form_ = field ? form_of_element(*field) : Form::record;
    node.type_ = type;
    return node;
  }
  static ValueNode member(const Field& field, const void* owner) {
    if (!owner) return {};
    ValueNode node;
    const void* held = schema::member(field, owner);
    node.presence_ = presence(field, held);
    if (node.presence_ == Presence::absent) return {};
    node.field_ = &field;
    node.whole_ = true;
    node.value_ = held;
    node.form_ = form_of(field);
    node.type_ = field.structure;
    return node;
  }

  bool exists() const { return presence_ != Presence::absent; }
  Form form() const { return form_; }

  bool same(const ValueNode& other) const {
    if (presence_ != other.presence_) return false;
    if (!whole_) return schema::equal_element(*field_, value_, other.value_);
    const size_t size = schema::count(*field_, value_);
    if (size != schema::count(*field_, other.value_)) return false;
    for (size_t i = 0; i < size; ++i) {
      if (schema::key_at(*field_, value_, i) != schema::key_at(*field_, other.value_, i))
        return false;
      if (!schema::equal_element(*field_, schema::element_at(*field_, value_, i),
                                 schema::element_at(*field_, other.value_, i)))
        return false;
    }
    return true;
  }

  bool is_empty() const {
    if (presence_ != Presence::present) return true;
    if (form_ != Form::record) return schema::count(*field_, value_) == 0;
    const void* value = record();
    return !value || std::ranges::none_of(type_->fields, [&](const Field& field) {
      return presence(field, schema::member(field, value)) != Presence::absent;
    });
  }

  std::vector<std::pair<std::string, ValueNode>> items() const {
    std::vector<std::pair<std::string, ValueNode>> items;
    if (presence_ != Presence::present) return items;
    const size_t size = schema::count(*field_, value_);
    items.reserve(size);
    for (size_t i = 0; i < size; ++i) {
      const void* item = schema::element_at(*field_, value_, i);
      items.emplace_back(form_ == Form::set ? scalar_key(item) : key_of(*field_, item),
                         element(type_, field_, item));
    }
    return items;
  }

  template <class Visit>
  static void zip(const ValueNode& a, const ValueNode& b, Visit&& visit) {
    const ValueNode& known = a.exists() ? a : b;
    if (known.form_ == Form::map) return zip_maps(a, b, visit);
    const void* before = a.record();
    const void* after = b.record();
    for (const Field& field : known.type_->fields) {
      if (before && after && schema::equal_field(field, before, after)) continue;
      visit(field.name, member(field, before), member(field, after));
    }
  }

 private:
  // The struct that holds the fields; nullptr if it is unset.
  const void* record() const {
    if (presence_ != Presence::present) return nullptr;
    if (!whole_) return value_;
    return schema::count(*field_, value_) == 0 ? nullptr : schema::element_at(*field_, value_, 0);
  }

  std::string scalar_key(const void* item) const {
    json::Writer out(64);
    schema::encode_json_element(*field_, item, out);
    return "v:" + out.take();
  }

  template <class Visit>
  static void zip_maps(const ValueNode& a, const ValueNode& b, Visit&& visit) {
    const Field& field = a.exists() ? *a.field_ : *b.field_;
    const size_t left_size = a.presence_ == Presence::present ? schema::count(field, a.value_) : 0;
    const size_t right_size = b.presence_ == Presence::present ? schema::count(field, b.value_) : 0;
    for (size_t left = 0, right = 0; left < left_size || right < right_size;) {
      const auto before = left < left_size ? schema::key_at(field, a.value_, left) : "";
      const auto after = right < right_size ? schema::key_at(field, b.value_, right) : "";
      const int order = left == left_size ? 1 : right == right_size ? -1 : before.compare(after);
      const ValueNode entry_before = order <= 0 ? a.entry(left++) : ValueNode();
      const ValueNode entry_after = order >= 0 ? b.entry(right++) : ValueNode();
      visit(order <= 0 ? before : after, entry_before, entry_after);
    }
  }

  ValueNode entry(size_t i) const {
    return element(type_, field_, schema::element_at(*field_, value_, i));
  }

  Presence presence_ = Presence::absent;
  bool whole_ = false;  // the value of a field, not one of its elements
  Form form_ = Form::leaf;
  const Struct* type_ = nullptr;
  const Field* field_ = nullptr;  // nullptr for the whole object
  const void* value_ = nullptr;
};

}  // namespace

Changes compare(const Struct& type, const void* before, const void* after) {
  return Comparer<ValueNode>::changes(ValueNode::element(&type, nullptr, before),
                                      ValueNode::element(&type, nullptr, after));
}

}  // namespace shoal::apply
