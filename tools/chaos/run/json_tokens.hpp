#pragma once
// JsonTokens reads JSON that arrives in pieces, one token at a time. Our other parsers need the
// whole text in memory, and run.json can have hundreds of megabytes. After the first error, all
// functions return empty values, so callers check status() only at the end. Accepts any bytes.

#include <cstring>
#include <string>
#include <string_view>

#include "tools/chaos/run/run_file.hpp"

namespace shoal::chaos {

class JsonTokens {
 public:
  static constexpr size_t token_bytes_max = 4 << 20;

  explicit JsonTokens(const TextSource& source) : source_(source) {}

  // Skips white space and returns the next character without taking it; -1 at the end.
  [[gnu::always_inline]] int peek() {
    return next_ != end_ && *next_ > ' ' ? *next_ : peek_after_space();
  }
  // Takes the character if it is next.
  [[gnu::always_inline]] bool take(char c) {
    if (peek() != c) return false;
    ++next_;
    return true;
  }
  [[gnu::always_inline]] void expect(char c) {
    if (!take(c)) missing(c);
  }
  // Takes "name": if exactly these bytes are next in the current piece. This is only a shortcut.
  [[gnu::always_inline]] bool take_key(std::string_view name) {
    const size_t size = name.size();
    if (static_cast<size_t>(end_ - next_) < size + 3 || next_[size + 1] != '"' ||
        next_[size + 2] != ':' || *next_ != '"' || std::memcmp(next_ + 1, name.data(), size) != 0)
      return false;
    next_ += size + 3;
    return true;
  }

  // The results of these functions are valid until the next call of any function.
  std::string_view text();       // a string, without quotes and escapes
  std::string_view word();       // a number, true, false or null
  std::string_view any_value();  // the source text of a value, which is not validated

  void fail(const std::string& message);
  bool failed() const { return !status_.ok(); }
  const Status& status() const { return status_; }

 private:
  bool refill();
  int peek_after_space();
  void unexpected(const std::string& expected);
  void missing(char expected);
  bool keep_character();
  void keep_string();

  const TextSource& source_;
  const char* next_ = nullptr;
  const char* end_ = nullptr;
  bool ended_ = false;
  uint64_t line_ = 1;
  std::string token_;  // holds a token that is not in one piece
  Status status_;
};

}  // namespace shoal::chaos
