#include "actors/routing/route.hpp"

#include <algorithm>

#include "schema/base/escaping.hpp"

namespace shoal::routing {
namespace {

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
  std::string path = percent_decode_leniently(target.substr(0, target.find('?')));
  // Several slashes count as one, as they do for many backends. Otherwise, a request for //admin
  // would bypass the rule for /admin.
  const auto are_slashes = [](char a, char b) { return a == '/' && b == '/'; };
  path.erase(std::unique(path.begin(), path.end(), are_slashes), path.end());
  return path;
}

}  // namespace shoal::routing
