#include "schema/cel/static_type.hpp"

namespace shoal::cel {

StaticType StaticType::with(char letter, StaticType content, StaticType key) {
  StaticType type(letter);
  type.of = std::make_shared<const StaticType>(std::move(content));
  if (letter == 'm') type.key = std::make_shared<const StaticType>(std::move(key));
  return type;
}

StaticType StaticType::of_json(const JsonType* type) {
  if (!type) return {};
  switch (type->cel_kind()) {
    case JsonType::Kind::dynamic:
      return {};
    case JsonType::Kind::boolean:
      return 'b';
    case JsonType::Kind::integer:
      return 'i';
    case JsonType::Kind::number:
      return 'd';
    case JsonType::Kind::text:
      return 's';
    case JsonType::Kind::bytes:
      return 'y';
    case JsonType::Kind::date:
    case JsonType::Kind::date_time:
      return 't';
    case JsonType::Kind::duration:
      return 'D';
    case JsonType::Kind::list:
      return with('l', of_json(type->cel_element()));
    case JsonType::Kind::map:
      return with('m', of_json(type->cel_member("")));
    case JsonType::Kind::object:
      break;
  }
  StaticType object('O');
  object.json = type;
  return object;
}

StaticType StaticType::of_value(const Value& value) {
  constexpr std::string_view letters = "nbiudsylmtDTo**";
  return letters[static_cast<size_t>(value.kind())];
}

std::string StaticType::to_string() const {
  struct Row {
    char kind;
    std::string_view name;
  };
  constexpr Row rows[] = {{'*', "dyn"},
                          {'n', "null"},
                          {'b', "bool"},
                          {'i', "int"},
                          {'u', "uint"},
                          {'d', "double"},
                          {'s', "string"},
                          {'y', "bytes"},
                          {'t', "timestamp"},
                          {'D', "duration"},
                          {'T', "type"},
                          {'O', "object"},
                          {'q', "kubernetes.Quantity"},
                          {'I', "net.IP"},
                          {'C', "net.CIDR"},
                          {'U', "kubernetes.URL"},
                          {'V', "kubernetes.Semver"},
                          {'F', "kubernetes.NamedFormat"},
                          {'A', "kubernetes.authorization.Authorizer"},
                          {'P', "kubernetes.authorization.PathCheck"},
                          {'G', "kubernetes.authorization.GroupCheck"},
                          {'R', "kubernetes.authorization.ResourceCheck"},
                          {'Z', "kubernetes.authorization.Decision"}};
  if (kind == 'l') return "list(" + content().to_string() + ")";
  if (kind == 'o') return "optional_type(" + content().to_string() + ")";
  if (kind == 'm')
    return "map(" + (key ? key->to_string() : "dyn") + ", " + content().to_string() + ")";
  for (const Row& row : rows)
    if (row.kind == kind) return std::string(row.name);
  return "dyn";
}

bool overlap(const StaticType& a, const StaticType& b) {
  if (a.is_any() || b.is_any()) return true;
  // null can stand for objects, timestamps and durations.
  const auto has_null = [](const StaticType& type) {
    return std::string_view("nOtD").find(type.kind) != std::string_view::npos;
  };
  if (a.kind == 'n' || b.kind == 'n') return has_null(a) && has_null(b);
  return a.kind == b.kind && a.json == b.json && overlap(a.content(), b.content());
}

StaticType result_type(std::string_view description, const std::vector<StaticType>& args) {
  if (description.empty()) return {};
  const StaticType first = args.empty() ? StaticType() : args[0];
  if (description[0] == 'e') return first.content();
  if (description[0] == '0') return first;
  if (description[0] == 'l' || description[0] == 'o')
    return StaticType::with(description[0], result_type(description.substr(1), args));
  return description[0];
}

}  // namespace shoal::cel
