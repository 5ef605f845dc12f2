// Parses CEL by recursive descent, and recognizes macros.

#include <algorithm>
#include <array>
#include <limits>

#include "schema/cel/expression.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/token.hpp"

namespace shoal::cel {
namespace {

using PartKind = Part::Kind;

// A macro with one receiver. It has `variables` variables, and between `least`
// and `most` further arguments.
struct Macro {
  std::string_view name;
  PartKind kind;
  size_t variables, least, most;
};
constexpr Macro macros[] = {{"all", PartKind::all, 1, 1, 1},
                            {"exists", PartKind::exists, 1, 1, 1},
                            {"exists_one", PartKind::exists_one, 1, 1, 1},
                            {"existsOne", PartKind::exists_one, 1, 1, 1},
                            {"filter", PartKind::filter, 1, 1, 1},
                            {"map", PartKind::transform_list, 1, 1, 2},
                            {"sortBy", PartKind::sort_by, 1, 1, 1},
                            {"optMap", PartKind::opt_map, 1, 1, 1},
                            {"optFlatMap", PartKind::opt_flat_map, 1, 1, 1},
                            {"all", PartKind::all, 2, 1, 1},
                            {"exists", PartKind::exists, 2, 1, 1},
                            {"existsOne", PartKind::exists_one, 2, 1, 1},
                            {"transformList", PartKind::transform_list, 2, 1, 2},
                            {"transformMap", PartKind::transform_map, 2, 1, 2},
                            {"transformMapEntry", PartKind::transform_map_entry, 2, 1, 2}};

constexpr std::string_view reserved[] = {
    "as",  "break", "const",     "continue", "else",   "for", "function", "if",   "import",
    "let", "loop",  "namespace", "package",  "return", "var", "void",     "while"};

// The lowest 64-bit integer can only be written with a minus sign.
constexpr int64_t lowest = std::numeric_limits<int64_t>::min();

class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text), lexer_(text) { advance(); }

  Result<Part> parse() {
    Part part = conditional();
    if (!failed() && token_.kind != Token::Kind::end) unexpected("<EOF>");
    if (!failed()) return part;
    return {Code::invalid, error_at(text_, fault_position_, error_)};
  }

 private:
  // Nesting is limited because each level needs stack, here and during
  // evaluation.
  class NestingGuard {
   public:
    explicit NestingGuard(Parser& parser) : parser_(parser) {
      if (++parser.depth_ > nesting_max)
        parser.fail("expression recursion limit exceeded: " + std::to_string(nesting_max));
    }
    ~NestingGuard() { --parser_.depth_; }

   private:
    Parser& parser_;
  };

  bool failed() const { return !error_.empty(); }
  void fail(std::string words) { fail(std::move(words), token_.position); }
  void fail(std::string words, uint32_t position) {
    if (failed()) return;
    error_ = std::move(words);
    fault_position_ = position;
    token_ = {};  // parsing stops at the first error
  }
  // Reports the next token in the words of cel-go's parser. `expected` is a list of symbols. The
  // token is extraneous if the one after it is among them.
  void unexpected(std::string_view expected) {
    const bool end = token_.kind == Token::Kind::end;
    if (end && expected == "')'") return fail("Syntax error: missing ')' at '<EOF>'");
    const bool extraneous = !end && is_among(Lexer(lexer_).next(), expected);
    fail(std::string("Syntax error: ") + (extraneous ? "extraneous" : "mismatched") + " input '" +
         std::string(end ? "<EOF>" : token_.text) + "' expecting " + std::string(expected));
  }
  static bool is_among(const Token& token, std::string_view symbols) {
    const std::string symbol = token.kind == Token::Kind::end    ? "<EOF>"
                               : token.kind == Token::Kind::name ? "IDENTIFIER"
                               : token.kind == Token::Kind::literal
                                   ? "STRING"
                                   : "'" + std::string(token.text) + "'";
    return symbols.find(symbol) != std::string_view::npos;
  }
  void advance() {
    if (failed()) return;
    token_ = lexer_.next();
    if (token_.kind == Token::Kind::error) fail(token_.error);
  }
  bool accept(std::string_view symbol) {
    if (!token_.is(symbol)) return false;
    advance();
    return true;
  }
  void expect(std::string_view symbol) {
    if (accept(symbol)) return;
    const std::string quoted = "'" + std::string(symbol) + "'";
    unexpected(symbol == "]" || symbol == "}" ? "{" + quoted + ", ','}" : quoted);
  }
  std::string expect_name() {
    std::string name(token_.text);
    if (token_.kind != Token::Kind::name) unexpected("IDENTIFIER");
    advance();
    return name;
  }

  // Completes a part that has arguments. Trees of limited depth cannot overflow
  // the stack.
  Part finish(Part part) {
    for (const Part& arg : part.args) part.depth = std::max(part.depth, arg.depth + 1);
    if (part.depth > depth_max)
      fail("expression recursion limit exceeded: " + std::to_string(depth_max), part.position);
    return part;
  }

  Part call(std::string_view function, uint32_t position, std::vector<Part> args) {
    Part part;
    part.kind = PartKind::call;
    part.name = function;
    part.position = position;
    part.args = std::move(args);
    return finish(std::move(part));
  }

  Part conditional() {
    const NestingGuard level(*this);
    if (failed()) return {};
    Part condition = binary(0);
    const uint32_t position = token_.position;
    if (!accept("?")) return condition;
    Part yes = binary(0);
    expect(":");
    Part no = conditional();
    std::vector<Part> args;
    args.push_back(std::move(condition));
    args.push_back(std::move(yes));
    args.push_back(std::move(no));
    return call("?:", position, std::move(args));
  }

  static int precedence(const Token& token) {
    constexpr std::array<std::array<std::string_view, 7>, 5> levels = {
        {{"||"}, {"&&"}, {"<", "<=", ">", ">=", "==", "!=", "in"}, {"+", "-"}, {"*", "/", "%"}}};
    for (size_t level = 0; level < levels.size(); ++level)
      for (std::string_view symbol : levels[level])
        if (!symbol.empty() && token.is(symbol)) return static_cast<int>(level);
    return -1;
  }

  // Chains of || and && become one part, so that long ones need no nesting.
  static bool continues_chain(const Part& left, std::string_view symbol) {
    return left.kind == PartKind::call && !left.member && left.name == symbol &&
           (symbol == "||" || symbol == "&&");
  }

  Part binary(int lowest_level) {
    Part left = unary();
    bool chained = false;  // whether `left` was built here, not in parentheses
    while (!failed()) {
      const int level = precedence(token_);
      if (level < lowest_level) return left;
      const std::string symbol(token_.text);
      const uint32_t position = token_.position;
      advance();
      Part right = binary(level + 1);
      if (chained && continues_chain(left, symbol)) {
        left.args.push_back(std::move(right));
        continue;
      }
      std::vector<Part> args;
      args.push_back(std::move(left));
      args.push_back(std::move(right));
      left = call(symbol, position, std::move(args));
      chained = true;
    }
    return left;
  }

  Part unary() {
    const NestingGuard level(*this);
    if (failed()) return {};
    const uint32_t position = token_.position;
    if (accept("!")) return negated("!", position);
    if (!accept("-")) return check_integer(member());
    if (token_.kind == Token::Kind::literal) {
      Part number = member();
      Part* base = &number;
      while (!base->args.empty() && base->kind != PartKind::literal) base = &base->args[0];
      if (base->literal.is(Value::Kind::integer)) {
        if (base->literal.integer() != lowest) base->literal = -base->literal.integer();
        return number;
      }
      if (base->literal.is(Value::Kind::number)) {
        base->literal = -base->literal.number();
        return number;
      }
      return negation("-", position, std::move(number));
    }
    return negated("-", position);
  }

  Part negated(std::string_view symbol, uint32_t position) {
    return negation(symbol, position, unary());
  }
  Part negation(std::string_view symbol, uint32_t position, Part operand) {
    std::vector<Part> args;
    args.push_back(std::move(operand));
    return call(symbol == "-" ? "-x" : "!", position, std::move(args));
  }

  Part check_integer(Part part) {
    const Part* base = &part;
    while (!base->args.empty() && base->kind != PartKind::literal) base = &base->args[0];
    if (base->kind == PartKind::literal && base->literal.is(Value::Kind::integer) &&
        base->literal.integer() == lowest && text_at(base->position) != '-')
      fail("invalid int literal", base->position);
    return part;
  }
  char text_at(uint32_t position) const {
    size_t at = 0;
    for (uint32_t i = 0; at < text_.size() && i < position; ++i) do
        ++at;
      while (at < text_.size() && (text_[at] & 0xc0) == 0x80);
    return at < text_.size() ? text_[at] : '\0';
  }

  Part member() {
    Part part = primary();
    while (!failed()) {
      const uint32_t position = token_.position;
      if (accept(".")) {
        const bool optional = accept("?");
        const uint32_t name_position = token_.position;
        if (token_.kind != Token::Kind::name)
          fail("Syntax error: no viable alternative at input '." +
               std::string(optional ? "?" : "") + std::string(token_.text) + "'");
        std::string name = expect_name();
        if (!optional && token_.is("("))
          part = method(std::move(part), std::move(name), token_.position);
        else
          part = field(std::move(part), std::move(name), optional, name_position - 1);
      } else if (accept("[")) {
        const bool optional = accept("?");
        std::vector<Part> args;
        args.push_back(std::move(part));
        args.push_back(conditional());
        expect("]");
        part = call(optional ? "[?]" : "[]", position, std::move(args));
      } else if (const std::string type = type_of_object(part); !type.empty()) {
        part = object(type, part.position);
      } else {
        return part;
      }
    }
    return part;
  }

  Part field(Part target, std::string name, bool optional, uint32_t position) {
    Part part;
    part.kind = PartKind::field;
    part.position = position;
    part.optional = optional;
    part.name = std::move(name);
    // Names of types contain dots, for example google.protobuf.Duration.
    const std::string full = qualified(target, part.name);
    if (const std::string_view type = full.empty() ? "" : type_named(full); !type.empty()) {
      part.kind = PartKind::literal;
      part.literal = TypeName{type};
      return part;
    }
    part.args.push_back(std::move(target));
    return finish(std::move(part));
  }

  // Returns "a.b" for the variable a, or "" if the target is not a name.
  static std::string qualified(const Part& target, const std::string& name) {
    if (target.kind == PartKind::variable) return target.name + "." + name;
    if (target.kind != PartKind::field || target.optional) return {};
    const std::string parent = qualified(target.args[0], target.name);
    return parent.empty() ? parent : parent + "." + name;
  }

  // Returns the name before the braces of Object.spec{replicas: 3}, or "".
  std::string type_of_object(const Part& part) const {
    if (!token_.is("{")) return {};
    if (part.kind == PartKind::variable) return part.name;
    return part.kind == PartKind::field && !part.optional ? qualified(part.args[0], part.name)
                                                          : std::string();
  }

  // An object is a map whose keys are names of fields. `name` is its type.
  Part object(const std::string& type, uint32_t position) {
    Part part;
    part.kind = PartKind::map;
    part.position = position;
    part.name = type;
    advance();
    while (!failed() && !token_.is("}")) {
      part.optional_args.push_back(accept("?"));
      Part key;
      key.position = token_.position;
      key.literal = Value(field_name(expect_name()));
      part.args.push_back(std::move(key));
      expect(":");
      part.args.push_back(conditional());
      if (!accept(",")) break;
    }
    expect("}");
    return finish(std::move(part));
  }

  std::vector<Part> arguments(std::string_view end) {
    std::vector<Part> args;
    while (!failed() && !token_.is(end)) {
      args.push_back(conditional());
      if (!accept(",")) break;
    }
    expect(end);
    return args;
  }

  Part method(Part target, std::string name, uint32_t position) {
    advance();
    std::vector<Part> args = arguments(")");
    if (failed()) return {};
    if (const std::string full = qualified(target, name); !full.empty() && is_function(full))
      return call(full, position, std::move(args));
    if (qualified(target, name) == "cel.bind" && args.size() == 3)
      return bind(std::move(args), position);
    for (const Macro& macro : macros)
      if (macro.name == name && args.size() >= macro.variables + macro.least &&
          args.size() <= macro.variables + macro.most && is_macro(macro, args))
        return expand(macro, std::move(target), std::move(args), position);
    args.insert(args.begin(), std::move(target));
    Part part = call(name, position, std::move(args));
    part.member = true;
    return part;
  }

  // cel.bind(x, a, b) becomes optional.of(a).optMap(x, b).value().
  Part bind(std::vector<Part> args, uint32_t position) {
    const auto only = [](Part argument) {
      std::vector<Part> list;
      list.push_back(std::move(argument));
      return list;
    };
    Part value = call("optional.of", position, only(std::move(args[1])));
    args.erase(args.begin() + 1);
    Part mapped =
        expand({"", PartKind::opt_map, 1, 1, 1}, std::move(value), std::move(args), position);
    Part part = call("value", position, only(std::move(mapped)));
    part.member = true;
    return part;
  }

  // Distinguishes forms with one and two variables that have the same number of
  // arguments.
  static bool is_macro(const Macro& macro, const std::vector<Part>& args) {
    return macro.variables == 1 || args[1].kind == PartKind::variable;
  }

  Part expand(const Macro& macro, Part target, std::vector<Part> args, uint32_t position) {
    Part part;
    part.kind = macro.kind;
    part.position = position;
    for (size_t i = 0; i < macro.variables; ++i)
      if (args[i].kind != PartKind::variable) {
        fail("argument must be a simple name", args[i].position);
        return {};
      }
    part.name = args[0].name;
    if (macro.variables == 2) part.second_name = args[1].name;
    part.args.push_back(std::move(target));
    for (size_t i = macro.variables; i < args.size(); ++i) part.args.push_back(std::move(args[i]));
    return finish(std::move(part));
  }

  Part primary() {
    const NestingGuard level(*this);
    if (failed()) return {};
    Part part;
    part.position = token_.position;
    if (token_.kind == Token::Kind::literal) {
      part.literal = token_.literal;
      advance();
      return part;
    }
    if (accept("(")) {
      part = conditional();
      expect(")");
      return part;
    }
    if (accept("[")) return list(part.position);
    if (accept("{")) return map(part.position);
    accept(".");
    return named();
  }

  Part named() {
    Part part;
    part.kind = PartKind::variable;
    part.position = token_.position;
    if (std::ranges::find(reserved, token_.text) != std::end(reserved)) {
      fail("reserved identifier: " + std::string(token_.text));
      return part;
    }
    if (token_.kind != Token::Kind::name)
      unexpected(
          "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', "
          "NUM_FLOAT, NUM_INT, NUM_UINT, "
          "STRING, BYTES, IDENTIFIER}");
    part.name = expect_name();
    const uint32_t position = token_.position;
    if (accept("(")) {
      std::vector<Part> args = arguments(")");
      if (part.name == "has" && !failed()) return presence(std::move(args), position);
      return call(part.name, position, std::move(args));
    }
    if (const std::string_view type = type_named(part.name); !type.empty()) {
      part.kind = PartKind::literal;
      part.literal = TypeName{type};
    }
    return part;
  }

  Part presence(std::vector<Part> args, uint32_t position) {
    if (args.size() != 1 || args[0].kind != PartKind::field) {
      fail("invalid argument to has() macro", args.empty() ? position : args[0].position);
      return {};
    }
    args[0].kind = PartKind::has;
    return std::move(args[0]);
  }

  Part list(uint32_t position) {
    Part part;
    part.kind = PartKind::list;
    part.position = position;
    while (!failed() && !token_.is("]")) {
      part.optional_args.push_back(accept("?"));
      part.args.push_back(conditional());
      if (!accept(",")) break;
    }
    expect("]");
    return finish(std::move(part));
  }

  Part map(uint32_t position) {
    Part part;
    part.kind = PartKind::map;
    part.position = position;
    while (!failed() && !token_.is("}")) {
      part.optional_args.push_back(accept("?"));
      part.args.push_back(conditional());
      expect(":");
      part.args.push_back(conditional());
      if (!accept(",")) break;
    }
    expect("}");
    return finish(std::move(part));
  }

  std::string_view text_;
  Lexer lexer_;
  Token token_;
  std::string error_;
  uint32_t fault_position_ = 0;
  int depth_ = 0;
};

bool refers_to(const Part& part, std::string_view variable) {
  if (part.kind == PartKind::variable && part.name == variable) return true;
  return std::ranges::any_of(part.args, [&](const Part& arg) { return refers_to(arg, variable); });
}

}  // namespace

std::string error_at(std::string_view text, uint32_t position, std::string_view message) {
  size_t line_begin = 0;
  int line = 1;
  uint32_t column = 0;
  size_t at = 0;
  for (uint32_t i = 0; i < position && at < text.size(); ++i) {
    const bool new_line = text[at] == '\n';
    do ++at;
    while (at < text.size() && (text[at] & 0xc0) == 0x80);
    ++column;
    if (new_line) {
      ++line;
      column = 0;
      line_begin = at;
    }
  }
  const std::string_view shown = text.substr(line_begin, text.find('\n', line_begin) - line_begin);
  return "ERROR: <input>:" + std::to_string(line) + ":" + std::to_string(column + 1) + ": " +
         std::string(message) + "\n | " + std::string(shown) + "\n | " + std::string(column, '.') +
         "^";
}

Result<Expression> Expression::parse(std::string_view text) {
  if (text.size() > expression_max)
    return {Code::invalid,
            "expression is longer than " + std::to_string(expression_max) + " bytes"};
  SHOAL_ASSIGN(Part root, Parser(text).parse());
  Expression expression;
  expression.text_ = text;
  expression.root_ = std::make_shared<const Part>(std::move(root));
  return expression;
}

bool Expression::uses(std::string_view variable) const {
  return refers_to(*root_, variable);
}

}  // namespace shoal::cel
