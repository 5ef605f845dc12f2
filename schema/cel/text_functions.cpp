// Functions of text. Positions count characters.

#include <re2/re2.h>

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/cel/chars.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/regex.hpp"

namespace shoal::cel {
namespace {

using Kind = Value::Kind;

// The results of replace() and join() are limited, because they can be much larger than their
// input.
constexpr size_t result_max_bytes = 16u << 20;

Value too_large() {
  return Value::error("result is too large");
}

Value out_of_range(int64_t index) {
  return Value::error("index out of range: " + std::to_string(index));
}

// Returns the offset of a character in bytes. `index` may be the number of characters.
size_t offset_of(std::string_view text, int64_t index) {
  size_t at = 0;
  for (; index > 0 && at < text.size(); --index) do
      ++at;
    while (at < text.size() && continues(text[at]));
  return at;
}

int64_t length_of(std::string_view text) {
  return static_cast<int64_t>(count_characters(text));
}

Value size(Args args) {
  const Value& value = args[0];
  switch (value.kind()) {
    case Kind::text:
      return length_of(value.text());
    case Kind::bytes:
      return static_cast<int64_t>(value.bytes().size());
    case Kind::list:
      return static_cast<int64_t>(value.list().size());
    default:
      return static_cast<int64_t>(value.map().size());
  }
}

Value contains_text(Args args) {
  return args[0].text().find(args[1].text()) != std::string_view::npos;
}
Value starts_with(Args args) {
  return args[0].text().starts_with(args[1].text());
}
Value ends_with(Args args) {
  return args[0].text().ends_with(args[1].text());
}

Value char_at(Args args) {
  const std::string_view text = args[0].text();
  const int64_t index = args[1].integer();
  if (index < 0 || index > length_of(text)) return out_of_range(index);
  const size_t begin = offset_of(text, index);
  return text.substr(begin, offset_of(text.substr(begin), 1));
}

Value position(std::string_view text, size_t at) {
  return at == std::string_view::npos ? Value(-1) : Value(length_of(text.substr(0, at)));
}
Value index_of(Args args) {
  const std::string_view text = args[0].text();
  const int64_t from = args.size() > 2 ? args[2].integer() : 0;
  if (args.size() > 2 && args[1].text().empty()) return from;
  if (from < 0 || from > length_of(text)) return out_of_range(from);
  return position(text, text.find(args[1].text(), offset_of(text, from)));
}
Value last_index_of(Args args) {
  const std::string_view text = args[0].text();
  const int64_t from = args.size() > 2 ? args[2].integer() : length_of(text);
  if (args[1].text().empty()) return from;
  if (from < 0 || from > length_of(text)) return out_of_range(from);
  return position(text, text.rfind(args[1].text(), offset_of(text, from)));
}

template <char First, char Last, int Offset>
Value with_case(Args args) {
  std::string text(args[0].text());
  for (char& c : text)
    if (c >= First && c <= Last) c = static_cast<char>(c + Offset);
  return text;
}

Value replace(Args args) {
  const std::string_view text = args[0].text(), old = args[1].text(), next = args[2].text();
  int64_t left = args.size() > 3 ? args[3].integer() : -1;
  std::string result;
  size_t at = 0;
  while (left != 0) {
    const size_t found = old.empty() ? at : text.find(old, at);
    if (found == std::string_view::npos) break;
    result.append(text.substr(at, found - at)).append(next);
    if (result.size() > result_max_bytes) return too_large();
    --left;
    at = found + old.size();
    if (!old.empty()) continue;
    if (at >= text.size()) return result;
    const size_t one = offset_of(text.substr(at), 1);
    result.append(text.substr(at, one));
    at += one;
  }
  return result.append(text.substr(std::min(at, text.size())));
}

Value split(Args args) {
  std::string_view rest = args[0].text();
  const std::string_view separator = args[1].text();
  const int64_t limit = args.size() > 2 ? args[2].integer() : -1;
  Values parts;
  if (limit == 0) return parts;
  while (limit < 0 || static_cast<int64_t>(parts.size()) + 1 < limit) {
    const size_t end = separator.empty() ? offset_of(rest, 1) : rest.find(separator);
    if (end == std::string_view::npos || (separator.empty() && end == rest.size())) break;
    parts.emplace_back(rest.substr(0, end));
    rest.remove_prefix(end + separator.size());
  }
  if (!separator.empty() || !rest.empty()) parts.emplace_back(rest);
  return parts;
}

Value substring(Args args) {
  const std::string_view text = args[0].text();
  const int64_t length = length_of(text), begin = args[1].integer();
  const int64_t end = args.size() > 2 ? args[2].integer() : length;
  if (args.size() > 2 && begin > end)
    return Value::error("invalid substring range. start: " + std::to_string(begin) +
                        ", end: " + std::to_string(end));
  if (begin < 0 || begin > length) return out_of_range(begin);
  if (end < 0 || end > length) return out_of_range(end);
  const size_t from = offset_of(text, begin);
  return text.substr(from, offset_of(text, end) - from);
}

Value trim_text(Args args) {
  std::string_view text = args[0].text();
  constexpr std::string_view wide[] = {"\u0085", "\u00a0", "\u1680", "\u2000", "\u2001",
                                       "\u2002", "\u2003", "\u2004", "\u2005", "\u2006",
                                       "\u2007", "\u2008", "\u2009", "\u200a", "\u2028",
                                       "\u2029", "\u202f", "\u205f", "\u3000"};
  const auto is_space = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  for (bool found = true; found && !text.empty();) {
    found = false;
    if (is_space(text.front())) {
      text.remove_prefix(1);
      found = true;
    }
    if (!text.empty() && is_space(text.back())) {
      text.remove_suffix(1);
      found = true;
    }
    for (std::string_view space : wide) {
      if (text.starts_with(space)) {
        text.remove_prefix(space.size());
        found = true;
      }
      if (text.ends_with(space)) {
        text.remove_suffix(space.size());
        found = true;
      }
    }
  }
  return text;
}

Value join(Args args) {
  const List& list = args[0].list();
  const std::string_view separator = args.size() > 1 ? args[1].text() : std::string_view();
  std::string text;
  for (size_t i = 0; i < list.size(); ++i) {
    const Value part = list.at(i);
    if (!part.is(Kind::text))
      return Value::error(args.size() > 1 ? "no such overload: join(list, string)"
                                          : "no such overload: join(list)");
    if (i > 0) text += separator;
    text += part.text();
    if (text.size() > result_max_bytes) return too_large();
  }
  return text;
}

Value format(Args args) {
  return format_text(args[0].text(), args[1].list());
}
Value quote(Args args) {
  return json::print(json::Value(args[0].text()));
}

re2::StringPiece piece(std::string_view text) {
  return {text.data(), text.size()};
}

Value matches(Args args, const Regex& regex) {
  return re2::RE2::PartialMatch(piece(args[0].text()), regex.get());
}

Value find_all(Args args, const Regex& regex) {
  const int64_t limit = args.size() > 2 ? args[2].integer() : -1;
  const re2::StringPiece text = piece(args[0].text());
  Values found;
  re2::StringPiece match;
  for (size_t at = 0; at <= text.size() && static_cast<int64_t>(found.size()) != limit;) {
    if (!regex.get().Match(text, at, text.size(), re2::RE2::UNANCHORED, &match, 1)) break;
    found.emplace_back(std::string(match.data(), match.size()));
    const auto end = static_cast<size_t>(match.data() - text.data()) + match.size();
    at = match.empty() ? end + offset_of(args[0].text().substr(end), 1) : end;
    if (match.empty() && end == text.size()) break;
  }
  return found;
}

Value find(Args args, const Regex& regex) {
  const Value one[] = {args[0], args[1], Value(1)};
  const Value found = find_all(one, regex);
  return found.list().size() == 0 ? Value("") : found.list().at(0);
}

// Escapes a key for the path of a JSON patch.
Value escape_key(Args args) {
  std::string escaped;
  for (const char c : args[0].text())
    if (c == '~')
      escaped += "~0";
    else if (c == '/')
      escaped += "~1";
    else
      escaped += c;
  return escaped;
}

constexpr Function text_table[] = {{"size", false, "s", size, "i"},
                                   {"size", false, "y", size, "i"},
                                   {"size", false, "l", size, "i"},
                                   {"size", false, "m", size, "i"},
                                   {"size", true, "s", size, "i"},
                                   {"size", true, "y", size, "i"},
                                   {"size", true, "l", size, "i"},
                                   {"size", true, "m", size, "i"},
                                   {"contains", true, "ss", contains_text, "b"},
                                   {"startsWith", true, "ss", starts_with, "b"},
                                   {"endsWith", true, "ss", ends_with, "b"},
                                   {"matches", true, "ss", nullptr, "b", matches},
                                   {"matches", false, "ss", nullptr, "b", matches},
                                   {"charAt", true, "si", char_at, "s"},
                                   {"indexOf", true, "ss", index_of, "i"},
                                   {"indexOf", true, "ssi", index_of, "i"},
                                   {"lastIndexOf", true, "ss", last_index_of, "i"},
                                   {"lastIndexOf", true, "ssi", last_index_of, "i"},
                                   {"lowerAscii", true, "s", with_case<'A', 'Z', 32>, "s"},
                                   {"upperAscii", true, "s", with_case<'a', 'z', -32>, "s"},
                                   {"replace", true, "sss", replace, "s"},
                                   {"replace", true, "sssi", replace, "s"},
                                   {"split", true, "ss", split, "ls"},
                                   {"split", true, "ssi", split, "ls"},
                                   {"substring", true, "si", substring, "s"},
                                   {"substring", true, "sii", substring, "s"},
                                   {"trim", true, "s", trim_text, "s"},
                                   {"join", true, "l", join, "s"},
                                   {"join", true, "ls", join, "s"},
                                   {"format", true, "sl", format, "s"},
                                   {"strings.quote", false, "s", quote, "s"},
                                   {"jsonpatch.escapeKey", false, "s", escape_key, "s"},
                                   {"find", true, "ss", nullptr, "s", find},
                                   {"findAll", true, "ss", nullptr, "ls", find_all},
                                   {"findAll", true, "ssi", nullptr, "ls", find_all}};

}  // namespace

std::span<const Function> text_functions() {
  return text_table;
}

}  // namespace shoal::cel
