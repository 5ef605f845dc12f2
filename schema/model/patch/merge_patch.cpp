#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/model/patch/member_editor.hpp"
#include "schema/model/patch/patch.hpp"

namespace shoal::patch {

namespace {

void append_go_text(const json::Value& value, std::string& out) {
  const char* before = "";
  if (value.is_array()) {
    out += '[';
    for (const json::Value& element : value.elements())
      append_go_text(element, out += std::exchange(before, " "));
    out += ']';
  } else if (value.is_object()) {
    std::vector<const json::Member*> sorted;
    for (const json::Member& member : value.members()) sorted.push_back(&member);
    std::ranges::sort(sorted, {}, &json::Member::key);
    out += "map[";
    for (const json::Member* member : sorted)
      append_go_text(member->value, (out += std::exchange(before, " ")) += member->key + ":");
    out += ']';
  } else {
    out += value.is_null() ? "<nil>" : value.is_text() ? value.text() : json::print(value);
  }
}

// Unlike RFC 7386, Kubernetes also drops the null members of objects that are inside a list.
json::Value without_nulls(json::Value value) {
  if (value.is_array())
    for (json::Value& element : value.elements()) element = without_nulls(std::move(element));
  if (!value.is_object()) return value;
  std::erase_if(value.members(), [](const json::Member& member) { return member.value.is_null(); });
  for (json::Member& member : value.members())
    member.value = without_nulls(std::move(member.value));
  return value;
}

}  // namespace

json::Value apply_merge_patch(json::Value document, const json::Value& patch) {
  if (!patch.is_object()) return without_nulls(patch);
  if (!document.is_object()) document = json::Value::object();
  MemberEditor members(std::move(document), patch.members().size());
  for (const json::Member& change : patch.members()) {
    if (change.value.is_null()) {
      members.erase(change.key);
      continue;
    }
    json::Value* old = members.find(change.key);
    json::Value base = old ? std::move(*old) : json::Value();
    members.set(change.key, apply_merge_patch(std::move(base), change.value));
  }
  return members.take();
}

std::string go_text(const json::Value& value) {
  std::string text;
  append_go_text(value, text);
  return text;
}

}  // namespace shoal::patch
