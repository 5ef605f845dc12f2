#include <algorithm>

#include "schema/model/walk/names.hpp"
#include "schema/model/walk/select.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::schema {
namespace {

using Operator = LabelRequirement::Operator;

// Parses a label selector in a query parameter. Tokens are words and special characters.
class Parser {
 public:
  explicit Parser(std::string_view text) : rest_(text) { advance(); }

  Result<std::vector<LabelRequirement>> run() {
    std::vector<LabelRequirement> requirements;
    if (token_.empty()) return requirements;
    for (;;) {
      if (token_ != "!" && !is_word())
        return error("found '" + token_ + "', expected: !, identifier, or 'end of string'");
      LabelRequirement requirement;
      if (!one(requirement)) return error("unable to parse requirement: " + error_);
      requirements.push_back(std::move(requirement));
      if (requirements.size() > query_requirements_max)
        return error("a label selector may have at most " + std::to_string(query_requirements_max) +
                     " requirements");
      if (token_.empty()) return requirements;
      if (token_ != ",") return error("found '" + token_ + "', expected: ',' or 'end of string'");
      advance();
      if (token_ != "!" && !is_word())
        return error("found '" + token_ + "', expected: identifier after ','");
    }
  }

 private:
  static constexpr std::string_view specials = "!=(),<>";

  static Status error(std::string message) { return {Code::bad_request, std::move(message)}; }
  bool expected(std::string_view what) {
    error_ = "found '" + token_ + "', expected: " + std::string(what);
    return false;
  }
  bool refuse(std::string why) {
    error_ = std::move(why);
    return false;
  }
  bool is_word() const {
    return !token_.empty() && specials.find(token_[0]) == std::string_view::npos;
  }

  // Reads the next token into token_; empty at the end.
  void advance() {
    const size_t begin = std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size());
    rest_.remove_prefix(begin);
    size_t size = std::min<size_t>(rest_.size(), 1);
    if (size != 0 && specials.find(rest_[0]) == std::string_view::npos) {
      size = std::min(rest_.find_first_of("!=(),<> \t\r\n"), rest_.size());
    } else if (rest_.starts_with("!=") || rest_.starts_with("==")) {
      size = 2;
    }
    token_ = rest_.substr(0, size);
    rest_.remove_prefix(size);
  }

  bool one(LabelRequirement& out) {
    const bool absent = token_ == "!";
    if (absent) advance();
    if (!is_word()) return expected("identifier");
    out.key = token_;
    if (const FieldErrors errors = check_label_key(out.key); !errors.empty())
      return refuse("<nil>: " + invalid("", schema::quoted(out.key), errors[0]).message);
    advance();
    out.op = absent ? Operator::absent : Operator::exists;
    if (absent || token_.empty() || token_ == ",") return true;
    return operator_and_values(out) && check_values(out);
  }

  bool operator_and_values(LabelRequirement& out) {
    const std::string op = token_;
    if (op == "in" || op == "notin") {
      out.op = op == "in" ? Operator::in : Operator::not_in;
      advance();
      return list(out.values);
    }
    if (op == "=" || op == "==")
      out.op = Operator::in;
    else if (op == "!=")
      out.op = Operator::not_in;
    else if (op == ">")
      out.op = Operator::greater;
    else if (op == "<")
      out.op = Operator::less;
    else
      return expected("in, notin, =, ==, !=, gt, lt");
    advance();
    if (!is_word() && !token_.empty() && token_ != ",") return expected("identifier");
    out.values = {is_word() ? token_ : ""};
    if (is_word()) advance();
    return true;
  }

  // Reads a list such as (a,b,). An empty position is an empty value.
  bool list(std::vector<std::string>& values) {
    if (token_ != "(") return refuse("found '" + token_ + "' expected: '('");
    advance();

    for (;;) {
      values.push_back(is_word() ? token_ : "");
      const char* wanted = is_word()            ? "',' or ')'"
                           : values.size() == 1 ? "',', ')' or identifier"
                                                : "',', or identifier";
      if (is_word()) advance();
      if (token_ == ")") break;
      if (token_ != ",") return expected(wanted);
      advance();
    }
    advance();
    std::sort(values.begin(), values.end());
    values.erase(std::unique(values.begin(), values.end()), values.end());
    return true;
  }

  bool check_values(const LabelRequirement& requirement) {
    const bool ordered = requirement.op == Operator::greater || requirement.op == Operator::less;
    for (size_t i = 0; i < requirement.values.size(); ++i) {
      const std::string& value = requirement.values[i];
      const std::string place = "values[" + std::to_string(i) + "][" + requirement.key + "]: ";
      const bool integer = !value.empty() && value.size() < 19 &&
                           value.find_first_not_of("0123456789", value[0] == '-') == value.npos;
      if (ordered && !integer)
        return refuse("values[" + std::to_string(i) + "]: " +
                      invalid("", schema::quoted(value),
                              "for 'Gt', 'Lt' operators, the value must be an integer")
                          .message);
      if (const FieldErrors errors = check_label_value(value); !errors.empty())
        return refuse(place + invalid("", schema::quoted(value), errors[0]).message);
    }
    return true;
  }

  std::string_view rest_;
  std::string token_;
  std::string error_;
};

}  // namespace

Result<LabelSelector> LabelSelector::parse(std::string_view text) {
  LabelSelector selector;
  SHOAL_ASSIGN(selector.requirements_, Parser(text).run());
  return selector;
}

}  // namespace shoal::schema
