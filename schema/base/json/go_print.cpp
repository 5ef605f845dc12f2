#include "schema/base/json/writer.hpp"

#include <algorithm>

namespace shoal::json {
namespace {

void sort_members(Value& value) {
  if (value.is_array())
    for (Value& element : value.elements()) sort_members(element);
  if (!value.is_object()) return;
  std::ranges::sort(value.members(), {}, &Member::key);
  for (Member& member : value.members()) sort_members(member.value);
}

}  // namespace

std::string go_print(Value value) {
  sort_members(value);
  std::string text;
  for (const char c : print(value)) {
    if (c == '<')
      text += "\\u003c";
    else if (c == '>')
      text += "\\u003e";
    else if (c == '&')
      text += "\\u0026";
    else
      text += c;
  }
  return text;
}

}  // namespace shoal::json
