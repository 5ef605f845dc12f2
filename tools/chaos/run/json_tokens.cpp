#include "tools/chaos/run/json_tokens.hpp"

#include <fmt/format.h>

#include "schema/base/json/parse.hpp"

namespace shoal::chaos {
namespace {

inline bool is_word_character(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || c == '-' || c == '+' || c == '.' ||
         c == 'E';
}

// Returns whether a character of a string is ASCII and stands for itself.
bool is_literal(char c) {
  return static_cast<signed char>(c) >= ' ' && c != '"' && c != '\\';
}

}  // namespace

void JsonTokens::fail(const std::string& message) {
  if (!failed()) status_ = Status(Code::bad_request, fmt::format("line {}: {}", line_, message));
  next_ = end_;
  ended_ = true;
}

bool JsonTokens::refill() {
  if (next_ != end_) return true;
  if (ended_) return false;
  const std::string_view piece = source_();
  next_ = piece.data();
  end_ = next_ + piece.size();
  ended_ = piece.empty();
  return !ended_;
}

int JsonTokens::peek_after_space() {
  for (; refill(); ++next_) {
    if (*next_ == '\n')
      ++line_;
    else if (*next_ != ' ' && *next_ != '\t' && *next_ != '\r')
      return static_cast<unsigned char>(*next_);
  }
  return -1;
}

void JsonTokens::unexpected(const std::string& expected) {
  const int found = peek();
  if (found < 0) return fail("the text ends too early");
  fail(found > ' ' && found < 0x7f
           ? fmt::format("expected {}, but found '{}'", expected, static_cast<char>(found))
           : fmt::format("expected {}, but found the byte 0x{:02x}", expected, found));
}

void JsonTokens::missing(char expected) {
  unexpected(std::string{'\'', expected, '\''});
}

bool JsonTokens::keep_character() {
  if (token_.size() == token_bytes_max) fail("a value is longer than 4 MiB");
  if (!refill()) {
    fail("the text ends too early");
    return false;
  }
  line_ += *next_ == '\n';
  token_ += *next_++;
  return true;
}

// Appends a string with its quotes to the token.
void JsonTokens::keep_string() {
  keep_character();
  while (keep_character() && token_.back() != '"') {
    if (token_.back() == '\\') keep_character();
    if (token_.back() == '\n') return fail("a string has no closing quote");
  }
}

std::string_view JsonTokens::text() {
  if (peek() != '"') {
    unexpected("a string");
    return {};
  }
  const char* last = next_ + 1;
  while (last != end_ && is_literal(*last)) ++last;
  if (last != end_ && *last == '"') {
    const std::string_view found(next_ + 1, last);
    next_ = last + 1;
    return found;
  }
  token_.clear();
  keep_string();
  auto parsed = json::parse(token_);
  if (!parsed.ok()) fail(parsed.status().message());
  if (failed()) return {};
  return token_ = parsed->text_or_empty();
}

std::string_view JsonTokens::word() {
  if (peek() < 0 || !is_word_character(*next_)) {
    unexpected("a number, true or false");
    return {};
  }
  const char* first = next_;
  while (next_ != end_ && is_word_character(*next_)) ++next_;
  if (next_ != end_) return {first, next_};
  token_.assign(first, next_);
  while (refill() && is_word_character(*next_) && keep_character()) continue;
  return token_;
}

std::string_view JsonTokens::any_value() {
  if (const int first = peek(); first != '{' && first != '[' && first != '"') return word();
  token_.clear();
  size_t depth = 0;
  do {
    if (refill() && *next_ == '"') {
      keep_string();
    } else if (keep_character()) {
      depth += token_.back() == '{' || token_.back() == '[';
      depth -= token_.back() == '}' || token_.back() == ']';
    }
  } while (depth && !failed());
  return token_;
}

}  // namespace shoal::chaos
