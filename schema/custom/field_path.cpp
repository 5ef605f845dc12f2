#include "schema/custom/field_path.hpp"

#include <algorithm>
#include <optional>

namespace shoal::custom {
namespace {

// Splits a path at dots and brackets. Text in single quotes stays together.
class PathScanner {
 public:
  explicit PathScanner(std::string_view rest) : rest_(rest) {}

  std::optional<std::string_view> next() {
    if (rest_.empty()) return {};
    size_t end = 1;
    if (rest_[0] == '\'') {
      while (end < rest_.size() && (rest_[end] != '\'' || rest_[end - 1] == '\\')) ++end;
      end = std::min(end + 1, rest_.size());
    } else if (!is_delimiter(rest_[0])) {
      while (end < rest_.size() && !is_delimiter(rest_[end])) ++end;
    }
    const std::string_view token = rest_.substr(0, end);
    rest_.remove_prefix(end);
    return token;
  }

 private:
  static bool is_delimiter(char c) { return c == '.' || c == '[' || c == ']'; }
  std::string_view rest_;
};

std::string unescape(std::string_view quoted) {
  std::string text;
  for (size_t i = 0; i < quoted.size(); ++i) {
    if (quoted[i] == '\\' && i + 1 < quoted.size()) ++i;
    text += quoted[i];
  }
  return text;
}

// Descends into a field. Returns whether it exists.
bool enter(const std::string& name, FieldPath& found) {
  const Node& node = *found.node;
  if (!node.fields.empty()) {
    found.text += (found.text.empty() ? "" : ".") + name;
    found.node = node.field(name);
  } else {
    found.text += "[" + name + "]";
    found.node = node.additional.get();
  }
  return found.node != nullptr;
}

}  // namespace

FieldPath find_field(const Node& root, std::string_view path, bool allow_brackets) {
  FieldPath found{.node = &root};
  const auto fail = [](std::string words) { return FieldPath{.error = std::move(words)}; };
  PathScanner scanner(path);
  while (const auto token = scanner.next()) {
    const bool bracket = *token == "[";
    if (bracket && !allow_brackets) return fail("array notation is not allowed");
    if (!bracket && *token != ".") return fail("expected [ or . but got: " + std::string(*token));
    const auto name = scanner.next();
    if (!name) return fail("unexpected end of JSON path");
    const bool quoted = name->size() >= 2 && name->front() == '\'' && name->back() == '\'';
    if (bracket && !quoted)
      return fail("expected single quoted string but got " + std::string(*name));
    if (!enter(bracket ? unescape(name->substr(1, name->size() - 2)) : std::string(*name), found))
      return fail("does not refer to a valid field");
    if (!bracket) continue;
    const auto end = scanner.next();
    if (!end) return fail("unexpected end of JSON path");
    if (*end != "]") return fail("expected ] but got " + std::string(*end));
  }
  return found;
}

}  // namespace shoal::custom
