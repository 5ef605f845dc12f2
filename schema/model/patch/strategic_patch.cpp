#include <set>

#include "schema/base/json/extent.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/element_order.hpp"
#include "schema/model/patch/member_editor.hpp"
#include "schema/model/patch/patch.hpp"

namespace shoal::patch {
namespace {

using json::Array;
using json::Member;
using json::Value;
using schema::Field;
using schema::Shape;
using schema::Struct;
using schema::Type;

constexpr std::string_view directive = "$patch", retain_keys = "$retainKeys",
                           delete_prefix = "$deleteFromPrimitiveList/",
                           order_prefix = "$setElementOrder/";

bool is_directive(std::string_view key) {
  return key == directive || key == retain_keys || key.starts_with(delete_prefix) ||
         key.starts_with(order_prefix);
}

// Returns the struct of a field's objects, or null if it is unknown.
const Struct* inside(const Field* field) {
  return field && field->type == Type::structure ? field->structure : nullptr;
}

bool is_for_existing(const Value& value) {
  return value.find(directive) != nullptr;
}

// The value for a member that does not exist yet: without nulls, and without the objects that are
// directives.
Value as_new(Value value) {
  if (value.is_array()) {
    std::erase_if(value.elements(), is_for_existing);
    for (Value& element : value.elements()) element = as_new(std::move(element));
  } else if (value.is_object()) {
    std::erase_if(value.members(), [](const Member& member) {
      return member.value.is_null() || is_for_existing(member.value);
    });
    for (Member& member : value.members()) member.value = as_new(std::move(member.value));
  }
  return value;
}

class Merger {
 public:
  Status error;

  // Merges a patch into an object of this type. If `type` is null, the members are unknown.
  Value merge_object(Value old, const Value& patch, const Struct* type) {
    if (const Value* order = patch.find(directive))
      return whole_object(order->text_or_empty(), patch);
    if (!old.is_object()) old = Value::object();
    if (!keep_only(old, patch)) return old;
    order_lists(old, patch, type);
    const json::MemberIndex directives(&patch);
    MemberEditor members(std::move(old), patch.members().size());
    for (const Member& change : patch.members()) {
      if (!error.ok()) break;
      if (change.key.starts_with(delete_prefix)) delete_primitives(members, change);
      if (is_directive(change.key) || directives.find(std::string(order_prefix) + change.key))
        continue;
      merge_member(members, change, type ? type->find(change.key) : nullptr, nullptr);
    }
    return members.take();
  }

 private:
  // A list of a patch may name the same item many times. Each merge can take as long as the whole
  // item is large, so the sum of these sizes is limited.
  static constexpr size_t merged_again_max_bytes = 16u << 20;
  size_t merged_again_bytes_ = 0;

  Value fail(Code code, std::string message) {
    if (error.ok()) error = Status(code, std::move(message));
    return {};
  }
  Value bad_directive(std::string_view order, const Value& patch) {
    return fail(Code::bad_request,
                "unknown patch type: " + std::string(order) + " in map: " + go_text(patch));
  }
  void no_merge_key(const Value& element, std::string_view key) {
    fail(Code::internal,
         "map: " + go_text(element) + " does not contain declared merge key: " + std::string(key));
  }

  Value whole_object(std::string_view order, const Value& patch) {
    if (order == "delete") return Value::object();
    if (order != "replace") return bad_directive(order, patch);
    Value replaced = patch;
    replaced.erase(directive);
    return replaced;
  }

  // $retainKeys: removes all members that it does not list. The patch must not contain others.
  bool keep_only(Value& old, const Value& patch) {
    const Value* keys = patch.find(retain_keys);
    if (!keys) return true;
    if (!keys->is_array()) {
      fail(Code::bad_request, "invalid patch format of retainKeys");
      return false;
    }
    const ListPositions kept(keys->elements(), "");
    const auto dropped = [&](const Member& member) {
      return !kept.holds(json::print(Value(member.key)));
    };
    for (const Member& member : patch.members()) {
      if (is_directive(member.key) || member.value.is_null() || !dropped(member)) continue;
      fail(Code::bad_request, "invalid patch format of retainKeys");
      return false;
    }
    std::erase_if(old.members(), dropped);
    return true;
  }

  void delete_primitives(MemberEditor& old, const Member& change) {
    Value* list = old.find(std::string_view(change.key).substr(delete_prefix.size()));
    if (!list || !list->is_array()) return;
    if (!change.value.is_array()) {
      fail(Code::bad_request, "invalid patch format of primitive list");
      return;
    }
    const ListPositions gone(change.value.elements(), "");
    std::erase_if(list->elements(),
                  [&](const Value& element) { return gone.holds(json::print(element)); });
  }

  // Sorts the lists for which the patch contains $setElementOrder, whether it changes them or not.
  void order_lists(Value& old, const Value& patch, const Struct* type) {
    for (const Member& change : patch.members()) {
      if (!error.ok()) return;
      if (change.key.starts_with(order_prefix)) order_list(old, patch, change, type);
    }
  }

  // `order` is the member of `patch` with $setElementOrder for this list.
  void order_list(Value& old, const Value& patch, const Member& order, const Struct* type) {
    const std::string name = order.key.substr(order_prefix.size());
    const Field* field = type ? type->find(name) : nullptr;
    if (!order.value.is_array() || !field || field->shape != Shape::list) {
      fail(Code::bad_request, "invalid patch format of setElementOrder list");
      return;
    }

    const Value* before = old.find(name);
    const Value* list = patch.find(name);
    if (before && !before->is_array()) before = nullptr;
    if (list && !list->is_array()) list = nullptr;
    if (!before && !list) return;

    const ListPositions places(before ? before->elements() : Array(), field->merge_key);
    Array merged = before ? before->elements() : Array();
    if (list && !in_asked_order(*list, order.value.elements(), *field)) return;
    if (list) merged = merge_list(std::move(merged), *list, *field);
    if (!error.ok()) return;
    old.set(name, in_order(std::move(merged), order.value.elements(), places, field->merge_key));
  }

  // $setElementOrder must contain all elements that the patch changes, in the same order.
  bool in_asked_order(const Value& list, const Array& asked, const Field& field) {
    if (asked.empty()) return true;
    auto next = asked.begin();
    for (const Value& element : list.elements()) {
      if (is_for_existing(element)) continue;
      const std::string wanted = identity(element, field.merge_key);
      while (next != asked.end() && identity(*next, field.merge_key) != wanted) ++next;
      if (next != asked.end()) {
        ++next;
        continue;
      }
      fail(Code::bad_request, "the order in patch list:\n" + go_text(list) +
                                  "\n doesn't match $setElementOrder list:\n" +
                                  go_text(Value(asked)));
      return false;
    }
    return true;
  }

  // Merges one member, which is described by its field or, for a map's entry, by `entry_of`.
  void merge_member(MemberEditor& old, const Member& change, const Field* field,
                    const Field* entry_of) {
    if (change.value.is_null()) {
      old.erase(change.key);
      return;
    }
    const Value* before = old.find(change.key);
    if (!before || before->kind() != change.value.kind()) {
      if (is_for_existing(change.value))
        old.erase(change.key);
      else
        old.set(change.key, as_new(change.value));
    } else if (change.value.is_object() && !(field && field->patch_replace)) {
      Value base = std::move(*old.find(change.key));
      old.set(change.key, merge_content(std::move(base), change.value, field, entry_of));
    } else if (change.value.is_array() && field && field->shape == Shape::list &&
               field->patch_merge) {
      Array base = before->elements();
      const ListPositions places(base, field->merge_key);
      Array merged = merge_list(std::move(base), change.value, *field);
      if (!error.ok()) return;
      const bool replaced = replaces(change.value);
      old.set(change.key, replaced ? std::move(merged)
                                   : in_order(std::move(merged), change.value.elements(), places,
                                              field->merge_key));
    } else {
      old.set(change.key, change.value);
    }
  }

  Value merge_content(Value base, const Value& patch, const Field* field, const Field* entry_of) {
    const bool map = !entry_of && field && field->shape == Shape::map;
    if (!map || patch.find(directive))
      return merge_object(std::move(base), patch, inside(entry_of ? entry_of : field));
    if (!keep_only(base, patch)) return base;
    MemberEditor entries(std::move(base), patch.members().size());
    for (const Member& entry : patch.members()) {
      if (!is_directive(entry.key)) merge_member(entries, entry, nullptr, field);
    }
    return entries.take();
  }

  static bool replaces(const Value& list) {
    for (const Value& element : list.elements()) {
      const Value* order = element.find(directive);
      if (order && order->text_or_empty() == "replace") return true;
    }
    return false;
  }

  Array merge_list(Array old, const Value& patch, const Field& field) {
    if (field.type != Type::structure || field.merge_key.empty())
      return merge_primitives(std::move(old), patch.elements());
    Array changes;
    std::set<std::string> deleted;
    for (const Value& element : patch.elements()) {
      const Value* order = element.find(directive);
      if (!element.is_object()) {
        fail(Code::bad_request, "invalid patch: a list of maps holds another value");
        return old;
      }
      if (!order) {
        changes.push_back(element);
      } else if (order->text_or_empty() == "delete") {
        if (!element.find(field.merge_key)) {
          no_merge_key(element, field.merge_key);
          return old;
        }
        deleted.insert(identity(element, field.merge_key));
      } else if (order->text_or_empty() == "merge") {
        fail(Code::bad_request, "merging lists cannot yet be specified in the patch");
        return old;
      } else if (order->text_or_empty() != "replace") {
        bad_directive(order->text_or_empty(), element);
        return old;
      }
    }
    if (replaces(patch)) return changes;
    if (!deleted.empty())
      std::erase_if(old, [&](const Value& item) {
        return deleted.contains(identity(item, field.merge_key));
      });
    return merge_elements(std::move(old), changes, field);
  }

  static Array merge_primitives(Array old, const Array& changes) {
    Array merged;
    std::set<std::string> seen;
    const auto add = [&](const Value& value) {
      if (seen.insert(json::print(value)).second) merged.push_back(value);
    };
    for (const Value& value : old) add(value);
    for (const Value& value : changes) add(value);
    return merged;
  }

  Array merge_elements(Array old, const Array& changes, const Field& field) {
    std::map<std::string, size_t> places;
    std::set<size_t> merged;
    for (size_t i = 0; i < old.size(); ++i) places.emplace(identity(old[i], field.merge_key), i);
    for (const Value& change : changes) {
      if (!change.find(field.merge_key)) {
        no_merge_key(change, field.merge_key);
        return old;
      }
      const auto [at, added] = places.emplace(identity(change, field.merge_key), old.size());
      if (added) {
        old.push_back(change);
        continue;
      }
      if (!merged.insert(at->second).second)
        merged_again_bytes_ += json::weight_of(old[at->second]);
      if (merged_again_bytes_ > merged_again_max_bytes) {
        fail(Code::too_large,
             "Request entity too large: the patch names the same list items too often");
        return old;
      }
      old[at->second] = merge_object(std::move(old[at->second]), change, inside(&field));
      if (!error.ok()) return old;
    }
    return old;
  }
};

}  // namespace

Result<Value> apply_strategic_patch(Value document, const Value& patch, const Struct& type) {
  if (!patch.is_object())
    return Status(Code::bad_request, "json: cannot unmarshal " +
                                         std::string(patch.is_array() ? "array" : "string") +
                                         " into Go value of type map[string]interface {}");
  Merger merger;
  Value merged = merger.merge_object(std::move(document), patch, &type);
  if (!merger.error.ok()) return merger.error;
  return merged;
}

}  // namespace shoal::patch
