#include "actors/routing/route.hpp"

#include <algorithm>
#include <charconv>

namespace shoal::routing {
namespace {

// Removes one character or escape from the start of the text, and returns its value.
char take_character(std::string_view& text) {
  const char first = text[0];
  uint8_t value = 0;
  const bool escaped = first == '%' && text.size() >= 3 &&
                       std::from_chars(&text[1], &text[1] + 2, value, 16).ptr == &text[1] + 2;
  text.remove_prefix(escaped ? 3 : 1);
  return escaped ? char(value) : first;
}

// Like take_character(), but several slashes count as one, as they do for many backends. Otherwise,
// a request for //admin would bypass the rule for /admin.
char take_path_character(std::string_view& text) {
  const char taken = take_character(text);
  for (auto rest = text; taken == '/' && !rest.empty() && take_character(rest) == '/';) text = rest;
  return taken;
}

// If a field is repeated, only its first value is used.
bool has_all(std::span<const Field> given, const std::vector<FieldMatch>& wanted) {
  return std::ranges::all_of(wanted, [&](const FieldMatch& field) {
    const auto found = std::ranges::find(given, field.name, &Field::first);
    return found != given.end() && (!field.value || found->second == *field.value) &&
           (!field.pattern || field.pattern.matches(found->second));
  });
}

}  // namespace

bool Match::accepts(const Request& request, std::string_view given) const {
  const bool same_path =
      pattern ? pattern.matches(given)
              : given == path ||
                    (type != Type::exact && given.starts_with(path) && given[path.size()] == '/');
  return same_path && (method.empty() || method == request.method) &&
         has_all(request.headers, headers) && has_all(request.query, query);
}

bool Match::precedes(const Match& other) const {
  const auto rank = [](const Match& m) {
    return std::tuple(m.type, m.path.size(), !m.method.empty(), m.headers.size(), m.query.size());
  };
  return rank(*this) > rank(other);
}

std::string decoded_path(std::string_view target) {
  std::string path;
  for (auto rest = target.substr(0, target.find('?')); !rest.empty();)
    path += take_path_character(rest);
  return path;
}

}  // namespace shoal::routing
