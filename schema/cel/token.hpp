#pragma once
// Splits an expression into tokens. Internal to this module. Pure.

#include <string>
#include <string_view>

#include "schema/cel/value.hpp"

namespace shoal::cel {

struct Token {
  enum class Kind : uint8_t { end, name, literal, symbol, error };
  Kind kind = Kind::end;
  std::string_view text;  // as written
  uint32_t position = 0;  // in characters
  Value literal;
  std::string error;  // what is wrong

  bool is(std::string_view symbol) const { return kind == Kind::symbol && text == symbol; }
};

class Lexer {
 public:
  explicit Lexer(std::string_view text) : text_(text) {}
  // Returns a token of kind `error` at the first error, and `end` after the last token.
  Token next();

 private:
  void skip_space();
  Token number();
  Token name();
  Token quoted(size_t prefix);
  Token finish(Token token, size_t size);

  std::string_view text_;
  size_t at_ = 0;
  uint32_t position_ = 0;
};

}  // namespace shoal::cel
