#include "schema/cel/expression.hpp"

namespace shoal::cel {

std::string field_name(std::string_view escaped) {
  struct Escape {
    std::string_view name, text;
  };
  constexpr Escape escapes[] = {
      {"__underscores__", "__"}, {"__dot__", "."}, {"__dash__", "-"}, {"__slash__", "/"}};
  if (escaped.find("__") == std::string_view::npos) return std::string(escaped);
  std::string name;
  bool found = false;
  for (size_t i = 0; i < escaped.size();) {
    size_t length = 0;
    for (const Escape& escape : escapes)
      if (escaped.substr(i).starts_with(escape.name)) {
        name += escape.text;
        length = escape.name.size();
      }
    found |= length > 0;
    if (length == 0) name += escaped[i];
    i += length > 0 ? length : 1;
  }
  // The rest is a reserved word, such as __namespace__.
  const bool word =
      !found && escaped.size() > 4 && escaped.starts_with("__") && escaped.ends_with("__");
  return word ? std::string(escaped.substr(2, escaped.size() - 4)) : name;
}

}  // namespace shoal::cel
