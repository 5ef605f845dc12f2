// Removes fields that a schema does not know, and sets defaults.

#include <algorithm>
#include <iterator>

#include "schema/base/json/extent.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/custom/path.hpp"
#include "schema/custom/schema_checks.hpp"

namespace shoal::custom {
namespace {

bool is_meta(std::string_view key) {
  return key == "apiVersion" || key == "kind" || key == "metadata";
}

// The fields of ObjectMeta. This module cannot use its descriptor, because the kinds depend on it.
bool is_metadata_field(std::string_view key) {
  constexpr std::string_view fields[] = {"annotations",
                                         "creationTimestamp",
                                         "deletionGracePeriodSeconds",
                                         "deletionTimestamp",
                                         "finalizers",
                                         "generateName",
                                         "generation",
                                         "labels",
                                         "managedFields",
                                         "name",
                                         "namespace",
                                         "ownerReferences",
                                         "resourceVersion",
                                         "selfLink",
                                         "uid"};
  return std::ranges::find(fields, key) != std::end(fields);
}

// ObjectMeta omits its empty fields.
bool is_empty(const json::Value& value) {
  if (value.is_array()) return value.elements().empty();
  if (value.is_object()) return value.members().empty();
  return value.is_null() || value == json::Value("");
}

class Pruner {
 public:
  explicit Pruner(std::vector<std::string>* unknown) : unknown_(unknown) {}

  // `node` is nullptr if the schema does not describe the value. Then no field of it is known.
  void prune(json::Value& value, const Node* node, bool embedded, const Path& path) {
    if (value.is_array()) {
      const Node* items = node ? node->items.get() : nullptr;
      // Fields that were kept in a list are kept in the objects inside it, too.
      const bool keeps = node && node->preserves_unknown;
      if (keeps && !items) return;
      for (size_t i = 0; i < value.elements().size(); ++i)
        keeps ? prune_known(value.elements()[i], *items, path.index(i))
              : prune(value.elements()[i], items, items && items->embedded, path.index(i));
    } else if (value.is_object()) {
      prune_members(value.members(), node, embedded, path);
    }
  }

 private:
  // Like prune(), but for an element of a list that keeps unknown fields.
  void prune_known(json::Value& value, const Node& node, const Path& path) {
    if (value.is_array() && node.items) {
      for (size_t i = 0; i < value.elements().size(); ++i)
        prune_known(value.elements()[i], *node.items, path.index(i));
    } else if (value.is_object()) {
      for (json::Member& member : value.members()) prune_member(member, node, node.embedded, path);
    }
  }

  // Returns whether the schema knows the field.
  bool prune_member(json::Member& member, const Node& node, bool embedded, const Path& path) {
    // The metadata of the object itself is decoded as ObjectMeta, which reports unknown fields.
    if (embedded && member.key == "metadata" && !path.is_root())
      prune_metadata(member.value, path.field(member.key));
    if (embedded && is_meta(member.key)) return true;
    const Node* known = node.member(member.key);
    if (!known && !node.allows_any) return false;
    prune(member.value, known, known && known->embedded, path.field(member.key));
    return true;
  }

  void prune_members(json::Members& members, const Node* node, bool embedded, const Path& path) {
    const bool keeps = node && node->preserves_unknown;
    std::erase_if(members, [&](json::Member& member) {
      const bool known = node && prune_member(member, *node, embedded, path);
      if (known || keeps) return false;
      report(path.field(member.key));
      return true;
    });
  }

  void prune_metadata(json::Value& metadata, const Path& path) {
    if (metadata.is_null()) metadata = json::Value::object();
    if (!metadata.is_object()) return;
    std::erase_if(metadata.members(), [&](const json::Member& member) {
      if (is_metadata_field(member.key)) return is_empty(member.value);
      report(path.field(member.key));
      return true;
    });
  }

  void report(const Path& field) {
    if (!unknown_ || unknown_->size() >= unknown_max || unknown_bytes_ >= texts_max_bytes) return;
    unknown_->push_back("unknown field \"" + field.in_body() + "\"");
    unknown_bytes_ += unknown_->back().size();
  }

  std::vector<std::string>* unknown_;
  size_t unknown_bytes_ = 0;
};

bool is_forbidden_null(const json::Value& value, const Node* node) {
  return value.is_null() && node && !node->nullable;
}

void remove_nulls(json::Value& value, const Node* node) {
  if (!node) return;
  if (value.is_array()) {
    for (json::Value& element : value.elements()) remove_nulls(element, node->items.get());
  } else if (value.is_object()) {
    std::erase_if(value.members(), [&](json::Member& member) {
      const Node* known = node->member(member.key);
      if (is_forbidden_null(member.value, known) && !known->default_value) return true;
      remove_nulls(member.value, known);
      return false;
    });
  }
}

// A default is copied into each element of a list, so a small object can become huge. The limit is
// far above the size limits of objects, which refuse the result if defaults had to be left out.
class Defaulter {
 public:
  void fill(json::Value& value, const Node* node) {
    if (!node || !node->has_defaults) return;
    if (is_forbidden_null(value, node) && affords(*node, 0)) value = *node->default_value;
    if (value.is_array())
      for (json::Value& element : value.elements()) fill(element, node->items.get());
    if (!value.is_object()) return;
    json::Members missing;
    const json::MemberIndex present(&value);
    for (size_t i = 0; i < node->fields.size() && weight_ <= weight_max; ++i) {
      const auto& [name, field] = node->fields[i];
      if (field.default_value && !present.find(name) && affords(field, name.size()))
        missing.push_back({name, *field.default_value});
    }
    std::ranges::move(missing, std::back_inserter(value.members()));
    for (json::Member& member : value.members()) fill(member.value, node->member(member.key));
  }

 private:
  bool affords(const Node& node, size_t key_bytes) {
    if (!node.default_value || weight_ > weight_max) return false;
    weight_ += key_bytes + json::weight_of(*node.default_value);
    return true;
  }

  static constexpr size_t weight_max = 12u << 20;
  size_t weight_ = 0;
};

}  // namespace

void prune(json::Value& object, const Schema& schema, std::vector<std::string>* unknown) {
  std::vector<std::string> found;
  Pruner(unknown ? &found : nullptr).prune(object, &schema.root(), true, Path());
  remove_nulls(object, &schema.root());
  std::ranges::sort(found);
  if (unknown) unknown->insert(unknown->end(), found.begin(), found.end());
}

void prune_value(json::Value& value, const Node& node) {
  Pruner(nullptr).prune(value, &node, node.embedded, Path());
}

void apply_defaults(json::Value& object, const Schema& schema) {
  Defaulter().fill(object, &schema.root());
}

}  // namespace shoal::custom
