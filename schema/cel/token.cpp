#include "schema/cel/token.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "schema/cel/chars.hpp"

namespace shoal::cel {
namespace {

Token error(std::string words) {
  Token token;
  token.kind = Token::Kind::error;
  token.error = std::move(words);
  return token;
}

Token literal(Value value) {
  Token token;
  token.kind = Token::Kind::literal;
  token.literal = std::move(value);
  return token;
}

void append_utf8(uint32_t rune, std::string& out) {
  if (rune < 0x80) {
    out += static_cast<char>(rune);
  } else if (rune < 0x800) {
    out += static_cast<char>(0xc0 | rune >> 6);
    out += static_cast<char>(0x80 | (rune & 0x3f));
  } else if (rune < 0x10000) {
    out += static_cast<char>(0xe0 | rune >> 12);
    out += static_cast<char>(0x80 | (rune >> 6 & 0x3f));
    out += static_cast<char>(0x80 | (rune & 0x3f));
  } else {
    out += static_cast<char>(0xf0 | rune >> 18);
    out += static_cast<char>(0x80 | (rune >> 12 & 0x3f));
    out += static_cast<char>(0x80 | (rune >> 6 & 0x3f));
    out += static_cast<char>(0x80 | (rune & 0x3f));
  }
}

// Replaces the escape sequence at the beginning of `rest`, which follows a backslash, and removes
// it.
bool unescape(std::string_view& rest, bool bytes, std::string& out) {
  if (rest.empty()) return false;
  constexpr std::string_view names = "abfnrtv\\?\"'`", values = "\a\b\f\n\r\t\v\\?\"'`";
  const char c = rest[0];
  if (const size_t known = names.find(c); known != std::string_view::npos) {
    out += values[known];
    rest.remove_prefix(1);
    return true;
  }
  const bool octal = c >= '0' && c <= '3';
  const size_t skipped = octal ? 0 : 1;
  const size_t width = octal ? 3 : c == 'x' || c == 'X' ? 2 : c == 'u' ? 4 : c == 'U' ? 8 : 0;
  if (width == 0 || rest.size() < skipped + width || (bytes && width > 3)) return false;
  uint32_t rune = 0;
  const char* end = rest.data() + skipped + width;
  const auto parsed = std::from_chars(rest.data() + skipped, end, rune, octal ? 8 : 16);
  if (parsed.ptr != end || parsed.ec != std::errc()) return false;
  if (rune > 0x10ffff || (rune >= 0xd800 && rune < 0xe000)) return false;
  bytes ? void(out += static_cast<char>(rune)) : append_utf8(rune, out);
  rest.remove_prefix(skipped + width);
  return true;
}

std::optional<std::string> content_of(std::string_view rest, bool raw, bool bytes) {
  std::string content;
  while (!rest.empty()) {
    const char c = rest[0];
    rest.remove_prefix(1);
    if (c != '\\' || raw)
      content += c;
    else if (!unescape(rest, bytes, content))
      return {};
  }
  return content;
}

}  // namespace

void Lexer::skip_space() {
  while (at_ < text_.size()) {
    size_t size = 0;
    if (std::string_view(" \t\n\r\f").find(text_[at_]) != std::string_view::npos) size = 1;
    if (text_.substr(at_).starts_with("//"))
      size = std::min(text_.find('\n', at_), text_.size()) - at_;
    if (size == 0) return;
    position_ += static_cast<uint32_t>(count_characters(text_.substr(at_, size)));
    at_ += size;
  }
}

// Completes a token that has `size` bytes.
Token Lexer::finish(Token token, size_t size) {
  token.text = text_.substr(at_, size);
  token.position = position_;
  position_ += static_cast<uint32_t>(count_characters(token.text));
  at_ += size;
  return token;
}

Token Lexer::next() {
  skip_space();
  const std::string_view rest = text_.substr(at_);
  if (rest.empty()) return finish({}, 0);
  const char c = rest[0];
  if (is_digit(c) || (c == '.' && rest.size() > 1 && is_digit(rest[1]))) return number();
  // Prefixes of text: r (raw), b (bytes), in any order and case.
  size_t prefix = 0;
  while (prefix < 2 && prefix < rest.size() &&
         std::string_view("rRbB").find(rest[prefix]) != std::string_view::npos)
    ++prefix;
  if (prefix < rest.size() && (rest[prefix] == '"' || rest[prefix] == '\'')) return quoted(prefix);
  if (is_letter(c) || c == '_') return name();
  Token symbol;
  symbol.kind = Token::Kind::symbol;
  for (std::string_view two : {"==", "!=", "<=", ">=", "&&", "||"})
    if (rest.starts_with(two)) return finish(std::move(symbol), 2);
  if (std::string_view("+-*/%<>!?:.,()[]{}").find(c) != std::string_view::npos)
    return finish(std::move(symbol), 1);
  return finish(error("Syntax error: token recognition error at: '" + std::string(1, c) + "'"), 1);
}

Token Lexer::number() {
  const std::string_view rest = text_.substr(at_);
  const auto after = [&](size_t from, auto accepted) {
    while (from < rest.size() && accepted(rest[from])) ++from;
    return from;
  };
  const bool hex = rest.starts_with("0x") || rest.starts_with("0X");
  size_t end = hex ? after(2, is_hex) : after(0, is_digit);
  bool whole = true;
  if (!hex && end + 1 < rest.size() && rest[end] == '.' && is_digit(rest[end + 1])) {
    end = after(end + 1, is_digit);
    whole = false;
  }
  if (!hex && end < rest.size() && (rest[end] == 'e' || rest[end] == 'E')) {
    const size_t sign = end + 1 < rest.size() && (rest[end + 1] == '+' || rest[end + 1] == '-');
    const size_t last = after(end + 1 + sign, is_digit);
    if (last > end + 1 + sign) {
      end = last;
      whole = false;
    }
  }
  const char* begin = rest.data() + (hex ? 2 : 0);
  if (!whole) {
    double value = 0;
    std::from_chars(begin, rest.data() + end, value);
    return finish(literal(value), end);
  }
  uint64_t value = 0;
  const auto parsed = std::from_chars(begin, rest.data() + end, value, hex ? 16 : 10);
  const bool is_unsigned = end < rest.size() && (rest[end] == 'u' || rest[end] == 'U');
  // The parser accepts 2^63 after a minus sign only.
  if (parsed.ec != std::errc() || (!is_unsigned && value > uint64_t{1} << 63))
    return finish(error(is_unsigned ? "invalid uint literal" : "invalid int literal"), end);
  if (is_unsigned) return finish(literal(value), end + 1);
  return finish(literal(static_cast<int64_t>(value)), end);
}

Token Lexer::name() {
  const std::string_view rest = text_.substr(at_);
  size_t end = 1;
  while (end < rest.size() && (is_letter(rest[end]) || is_digit(rest[end]) || rest[end] == '_'))
    ++end;
  const std::string_view name = rest.substr(0, end);
  if (name == "true" || name == "false") return finish(literal(name == "true"), end);
  if (name == "null") return finish(literal(Value()), end);
  Token token;
  token.kind = name == "in" ? Token::Kind::symbol : Token::Kind::name;
  return finish(std::move(token), end);
}

Token Lexer::quoted(size_t prefix) {
  const std::string_view rest = text_.substr(at_);
  const std::string_view letters = rest.substr(0, prefix);
  const bool raw = letters.find_first_of("rR") != std::string_view::npos;
  const bool bytes = letters.find_first_of("bB") != std::string_view::npos;
  const std::string one(1, rest[prefix]), three(3, rest[prefix]);
  const bool long_form = rest.substr(prefix).starts_with(three);
  const std::string& mark = long_form ? three : one;
  const size_t begin = prefix + mark.size();
  size_t end = begin;
  while (end < rest.size() && !rest.substr(end).starts_with(mark)) {
    if (!long_form && (rest[end] == '\n' || rest[end] == '\r')) break;
    end += rest[end] == '\\' && !raw ? 2 : 1;
  }
  if (end >= rest.size() || !rest.substr(end).starts_with(mark))
    return finish(error("Syntax error: token recognition error at: '" +
                        std::string(rest.substr(0, std::min(end, rest.size()))) + "'"),
                  std::min(end, rest.size()));
  auto content = content_of(rest.substr(begin, end - begin), raw, bytes);
  const size_t size = end + mark.size();
  if (!content) return finish(error("invalid escape sequence in a string"), size);
  Text text(std::move(*content));
  return finish(literal(bytes ? Value(Bytes{std::move(text)}) : Value(std::move(text))), size);
}

}  // namespace shoal::cel
