// Rules for lists whose elements are identified by their value or by keys.

#include <algorithm>
#include <map>
#include <optional>

#include "schema/base/json/member_index.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

// Prints a value so that equal values have equal texts. The order of members does not matter.
void print_sorted(const json::Value& value, std::string& out) {
  if (value.is_array()) {
    out += '[';
    for (const json::Value& element : value.elements()) {
      print_sorted(element, out);
      out += ',';
    }
    out += ']';
  } else if (value.is_object()) {
    std::vector<const json::Member*> members;
    for (const json::Member& member : value.members()) members.push_back(&member);
    std::ranges::sort(members, {}, &json::Member::key);
    out += '{';
    for (const json::Member* member : members) {
      json::print(json::Value(member->key), out);
      out += ':';
      print_sorted(member->value, out);
      out += ',';
    }
    out += '}';
  } else {
    json::print(value, out);
  }
}

// The keys of an element of a list map, as an object. Missing keys are left out.
json::Value keys_of(const json::Value& element, const Node& list) {
  json::Value keys = json::Value::object();
  for (const std::string& name : list.list_keys)
    if (const json::Value* value = element.find(name)) keys.set(name, *value);
  return keys;
}

// Reports the second element of each group of equal ones.
void check_unique(const json::Array& elements, const Node& list, const Path& path,
                  CheckResult& outcome) {
  std::map<std::string, int> seen;
  for (size_t i = 0; i < elements.size() && !outcome.is_full(); ++i) {
    const bool keyed = list.list_type == Node::ListType::map;
    const json::Value keys = keyed ? keys_of(elements[i], list) : json::Value();
    const json::Value& identity = keyed ? keys : elements[i];
    std::string text;
    print_sorted(identity, text);
    if (++seen[text] == 2)
      outcome.add(schema::duplicate(path.index(i).in_brackets(), shown(identity)));
  }
}

void check_list(const json::Array& elements, const Node& node, const Path& path,
                CheckResult& outcome) {
  if (node.list_type == Node::ListType::atomic) return;
  if (node.list_type == Node::ListType::map) {
    const auto wrong = std::ranges::find_if_not(
        elements, [](const json::Value& e) { return e.is_null() || e.is_object(); });
    if (wrong != elements.end())
      return outcome.add(schema::invalid(path.index(wrong - elements.begin()).in_brackets(),
                                         shown(*wrong),
                                         "must be an object for an array of list-type map"));
  }
  check_unique(elements, node, path, outcome);
}

// The text of all keys, or nullopt if a key is missing or not a scalar.
std::optional<std::string> identity_of(const json::Value& element, const Node& list) {
  std::string identity;
  for (const std::string& name : list.list_keys) {
    const json::Value* value = element.find(name);
    if (!value || value->is_null() || value->is_array() || value->is_object()) return {};
    json::print(*value, identity);
    identity += ',';
  }
  return identity;
}

}  // namespace

OldElements::OldElements(const json::Value* old, const Node& list) : list_(list) {
  if (!old || !old->is_array() || list.list_type != Node::ListType::map || list.list_keys.empty())
    return;
  for (const json::Value& element : old->elements())
    if (auto identity = identity_of(element, list)) by_key_.emplace_back(*identity, &element);
  std::ranges::stable_sort(by_key_, {}, &std::pair<std::string, const json::Value*>::first);
}

const json::Value* OldElements::find(const json::Value& element) const {
  if (by_key_.empty()) return nullptr;
  const auto identity = identity_of(element, list_);
  if (!identity) return nullptr;
  const auto at = std::ranges::lower_bound(by_key_, *identity, {},
                                           &std::pair<std::string, const json::Value*>::first);
  return at != by_key_.end() && at->first == *identity ? at->second : nullptr;
}

void check_lists(const json::Value& value, const Node& node, const Path& path,
                 CheckResult& outcome) {
  if (outcome.is_full()) return;
  if (value.is_array()) {
    check_list(value.elements(), node, path, outcome);
    if (!node.items) return;
    for (size_t i = 0; i < value.elements().size(); ++i)
      check_lists(value.elements()[i], *node.items, path.index(i), outcome);
  } else if (value.is_object()) {
    for (const json::Member& member : value.members()) {
      const Node* known = node.member(member.key);
      if (!known) continue;
      const bool listed = known != node.additional.get();
      check_lists(member.value, *known, listed ? path.field(member.key) : path.key(member.key),
                  outcome);
    }
  }
}

}  // namespace shoal::custom
