#pragma once
// A Rule says whether server-side apply replaces a value as a whole or merges its fields or items.
// The rules of built-in kinds come from their descriptors (type_rules.hpp). Other descriptions of
// types, such as the schemas of custom resources, implement RuleSource. Pure.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "schema/base/json/value.hpp"

namespace shoal::apply {

enum class Form : uint8_t {
  leaf,        // a scalar, or a list, map or object that is replaced as a whole
  record,      // an object with the fields that its type declares
  map,         // an object with any keys
  set,         // a list of scalars that occur once
  keyed_list,  // a list of objects that are identified by key fields
  any,         // an object is treated like a record, and any other value as a whole
};

class RuleSource;
struct MemberRule;

struct Rule {
  Form form = Form::leaf;
  std::span<const std::string_view> keys = {};  // the key fields of a keyed_list
  // Answers questions about the fields and items. Must outlive the rule. nullptr for a leaf.
  const RuleSource* source = nullptr;
  const void* type = nullptr;  // only `source` knows its meaning

  // The rule for a member of an object; nothing if the type does not allow this member.
  inline std::optional<MemberRule> member(std::string_view name) const;
  // The rule for the items of a set or keyed list.
  inline Rule item() const;
  // The value of a key field that an item does not contain; nothing if the field has no default.
  inline std::optional<json::Value> key_default(std::string_view key) const;
};

struct MemberRule {
  Rule rule;
  bool declared;  // the type lists this member by its name
};

class RuleSource {
 public:
  virtual ~RuleSource() = default;
  virtual std::optional<MemberRule> member(const Rule& object, std::string_view name) const = 0;
  virtual Rule item(const Rule& list) const = 0;
  virtual std::optional<json::Value> key_default(const Rule& list, std::string_view key) const = 0;
};

inline std::optional<MemberRule> Rule::member(std::string_view name) const {
  return source->member(*this, name);
}
inline Rule Rule::item() const {
  return source->item(*this);
}
inline std::optional<json::Value> Rule::key_default(std::string_view key) const {
  return source->key_default(*this, key);
}

}  // namespace shoal::apply
