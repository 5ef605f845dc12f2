#include "schema/cel/check.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "schema/cel/expression.hpp"
#include "schema/cel/functions.hpp"
#include "schema/cel/regex.hpp"
#include "schema/cel/static_type.hpp"

namespace shoal::cel {
namespace {

using Types = std::vector<StaticType>;

std::string joined(const Types& types, size_t from) {
  std::string text = "(";
  for (size_t i = from; i < types.size(); ++i) {
    text += i > from ? ", " : "";
    text += types[i].to_string();
  }
  return text + ")";
}

bool is_one_of(const StaticType& type, std::string_view letters) {
  return type.is_any() || letters.find(type.kind) != std::string_view::npos;
}

class TypeCheck {
 public:
  TypeCheck(std::string_view text, std::span<const Declaration> variables) : text_(text) {
    for (const Declaration& variable : variables) {
      StaticType type = StaticType::of_json(variable.type);
      known_.push_back({variable.name, variable.optional ? StaticType::with('o', type) : type});
    }
  }

  // Collects the types of all parts if `types` is given.
  StaticType infer(const Part& part) {
    StaticType type = infer_part(part);
    if (types) (*types)[&part] = type;
    return type;
  }
  PartTypes* types = nullptr;

  void expect(const StaticType& found, char wanted, uint32_t position) {
    if (!is_one_of(found, std::string_view(&wanted, 1)))
      report(position, "expected type '" + StaticType(wanted).to_string() + "' but found '" +
                           found.to_string() + "'");
  }

  // Returns the errors in the order of their places.
  std::string take() {
    std::string all;
    for (const auto& [position, error] : errors_) (all += all.empty() ? "" : "\n") += error;
    return all;
  }

 private:
  StaticType infer_part(const Part& part) {
    switch (part.kind) {
      case Part::Kind::literal:
        return StaticType::of_value(part.literal);
      case Part::Kind::variable:
        return variable(part);
      case Part::Kind::field:
        return field(part);
      case Part::Kind::has:
        field(part);
        return 'b';
      case Part::Kind::call:
        return call(part);
      case Part::Kind::list:
        return list(part);
      case Part::Kind::map:
        return map(part);
      default:
        return macro(part);
    }
  }

  struct Known {
    std::string_view name;
    StaticType type;
  };

  void report(uint32_t position, const std::string& words) {
    constexpr size_t faults_max_bytes = 10'000;
    if (error_bytes_ > faults_max_bytes) return;
    error_bytes_ += errors_.emplace(position, error_at(text_, position, words))->second.size();
  }

  StaticType variable(const Part& part) {
    const auto at = std::find_if(known_.rbegin(), known_.rend(),
                                 [&](const Known& known) { return known.name == part.name; });
    if (at != known_.rend()) return at->type;
    report(part.position, "undeclared reference to '" + part.name + "' (in container '')");
    return {};
  }

  StaticType field(const Part& part) {
    StaticType target = infer(part.args[0]);
    const bool optional = target.kind == 'o';
    if (optional) target = target.content();
    StaticType type;
    if (target.kind == 'O') {
      type = member(target, part);
    } else if (target.kind == 'm') {
      type = target.content();
    } else if (!target.is_any()) {
      report(part.position, "type '" + target.to_string() + "' does not support field selection");
    }
    return optional || part.optional ? StaticType::with('o', type) : type;
  }

  StaticType member(const StaticType& object, const Part& part) {
    const std::string name = field_name(part.name);
    // Resources have these fields, whether the schema describes them or not.
    if (object.json->cel_is_resource() && name == "metadata") return {};
    if (object.json->cel_is_resource() && (name == "apiVersion" || name == "kind")) return 's';
    if (const JsonType* type = object.json->cel_member(name)) return StaticType::of_json(type);
    report(part.position, "undefined field '" + part.name + "'");
    return {};
  }

  StaticType no_overload(const Part& part, std::string_view name, const Types& args) {
    const std::string target = part.member ? args[0].to_string() + "." : "";
    report(part.position, "found no matching overload for '" + std::string(name) +
                              "' applied to '" + target + joined(args, part.member) + "'");
    return {};
  }

  StaticType call(const Part& part) {
    Types args;
    const bool was_formatting = std::exchange(formatting_, formatting_ || part.name == "format");
    for (const Part& arg : part.args) args.push_back(infer(arg));
    formatting_ = was_formatting;
    const std::string& name = part.name;
    if (!has_function(name, part.member)) {
      report(part.position, "undeclared reference to '" + name + "' (in container '')");
      return {};
    }
    if (!part.member && (name == "&&" || name == "||")) {
      for (size_t i = 0; i < args.size(); ++i) expect(args[i], 'b', part.args[i].position);
      return 'b';
    }
    const bool is_operator =
        !part.member && (name == "in" || name.find_first_of("=!<>+-*/%[?") != std::string::npos);
    if (is_operator) return operate(part, args);
    if (part.member && (name == "or" || name == "orValue")) {
      const bool fits = args.size() == 2 && is_one_of(args[0], "o") &&
                        overlap(name == "or" ? args[0] : args[0].content(), args[1]);
      if (!fits) return no_overload(part, name, args);
      if (args[0].is_any()) return args[1];
      return name == "or" ? args[0] : args[0].content();
    }
    return call_table(part, args);
  }

  // Some functions accept only lists of certain elements.
  static bool accepts_elements(std::string_view name, const Types& args) {
    if (args.empty() || args[0].kind != 'l') return true;
    const StaticType element = args[0].content();
    if (name == "join") return is_one_of(element, "s");
    if (name == "sum") return is_one_of(element, "iudD");
    if (name == "isSorted" || name == "min" || name == "max" || name == "sort")
      return is_one_of(element, "biudsytD");
    if (name == "indexOf" || name == "lastIndexOf") return overlap(element, args[1]);
    return !name.starts_with("sets.") || overlap(args[0], args[1]);
  }

  // Reports patterns, timestamps and durations that are written wrongly in the
  // expression.
  void check_literal(const Part& part) {
    const bool pattern = part.name == "matches", timestamp = part.name == "timestamp";
    if (!pattern && !timestamp && part.name != "duration") return;
    const Part& last = part.args.back();
    if (last.kind != Part::Kind::literal || !last.literal.is(Value::Kind::text)) return;
    RegexCache regexes;
    if (pattern ? !Regex::seems_valid(last.literal.text())
                : call_function(part.name, false, Args(&last.literal, 1), regexes).is_error())
      report(last.position, "invalid " + part.name + " argument");
  }

  StaticType call_table(const Part& part, const Types& args) {
    std::string_view result;
    size_t matches = 0;
    for (std::span<const Function> table : function_tables())
      for (const Function& function : table) {
        if (function.name != part.name || function.member != part.member ||
            !accepts(function, args))
          continue;
        if (matches++ == 0) result = function.result;
        if (result != function.result) result = "*";
      }
    if (matches == 0 || !accepts_elements(part.name, args))
      return no_overload(part, part.name, args);
    check_literal(part);
    return result_type(result, args);
  }

  static bool accepts(const Function& function, const Types& args) {
    if (function.types.size() != args.size()) return false;
    for (size_t i = 0; i < args.size(); ++i)
      if (function.types[i] != '*' && !is_one_of(args[i], function.types.substr(i, 1)))
        return false;
    return true;
  }

  StaticType operate(const Part& part, const Types& args) {
    const std::string& symbol = part.name;
    const StaticType& a = args[0];
    if (symbol == "!") return is_one_of(a, "b") ? StaticType('b') : no_overload(part, "!_", args);
    if (symbol == "-x") return is_one_of(a, "id") ? a : no_overload(part, "-_", args);
    if (symbol == "?:") return conditional(part, args);
    if (symbol == "[]" || symbol == "[?]") return index(part, args);
    if (symbol == "in") return membership(part, args);
    if (symbol == "==" || symbol == "!=")
      return overlap(a, args[1]) ? StaticType('b') : no_overload(part, "_" + symbol + "_", args);
    if (symbol[0] == '<' || symbol[0] == '>') return ordering(part, args);
    return calculate(part, a, args[1], args);
  }

  StaticType conditional(const Part& part, const Types& args) {
    if (!is_one_of(args[0], "b") || !overlap(args[1], args[2]))
      return no_overload(part, "_?_:_", args);
    return args[1].is_any() || args[1].kind == 'n' ? args[2] : args[1];
  }

  StaticType membership(const Part& part, const Types& args) {
    const StaticType& range = args[1];
    const StaticType element = range.kind == 'm' && range.key ? *range.key : range.content();
    const bool fits = is_one_of(range, "lmO") && (range.kind == 'O' || overlap(args[0], element));
    return fits ? StaticType('b') : no_overload(part, "@in", args);
  }

  StaticType ordering(const Part& part, const Types& args) {
    const StaticType& a = args[0];
    const StaticType& b = args[1];
    const bool numbers = is_one_of(a, "iud") && is_one_of(b, "iud");
    const bool others = is_one_of(a, "bsytD") && is_one_of(b, "bsytD") && overlap(a, b);
    return numbers || others ? StaticType('b') : no_overload(part, "_" + part.name + "_", args);
  }

  StaticType calculate(const Part& part, const StaticType& a, const StaticType& b,
                       const Types& args) {
    const char symbol = part.name[0];
    const StaticType& known = a.is_any() ? b : a;
    if (is_one_of(a, "tD") && is_one_of(b, "tD") && (symbol == '+' || symbol == '-')) {
      if (a.is_any() || b.is_any()) return {};
      if (a.kind == 'D' && b.kind == 'D') return 'D';
      if (a.kind == 't' && b.kind == 't' && symbol == '-') return 'D';
      if (a.kind != b.kind && (symbol == '+' || a.kind == 't')) return 't';
      return no_overload(part, "_" + part.name + "_", args);
    }
    const std::string_view letters = symbol == '+' ? "iudsyl" : symbol == '%' ? "iu" : "iud";
    if (is_one_of(a, letters) && is_one_of(b, letters) && overlap(a, b)) return known;
    return no_overload(part, "_" + part.name + "_", args);
  }

  StaticType index(const Part& part, const Types& args) {
    const bool optional = args[0].kind == 'o' || part.name == "[?]";
    const StaticType range = args[0].kind == 'o' ? args[0].content() : args[0];
    const bool fits = range.kind == 'l'   ? is_one_of(args[1], "i")
                      : range.kind == 'm' ? !range.key || overlap(*range.key, args[1])
                                          : range.is_any();
    if (!fits) return no_overload(part, part.name == "[]" ? "_[_]" : "_[?_]", args);
    return optional ? StaticType::with('o', range.content()) : range.content();
  }

  // Literals of lists and maps have elements of one type, except in the arguments of format().
  void unify(StaticType& known, const StaticType& next, uint32_t position) {
    if (!formatting_ && !known.is_any() && !overlap(known, next))
      report(position,
             "expected type '" + known.to_string() + "' but found '" + next.to_string() + "'");
    if (known.is_any()) known = next;
  }

  StaticType entry(const Part& part, size_t i, size_t entry_number) {
    const StaticType type = infer(part.args[i]);
    return part.optional_args[entry_number] ? type.content() : type;
  }

  StaticType list(const Part& part) {
    StaticType element;
    for (size_t i = 0; i < part.args.size(); ++i)
      unify(element, entry(part, i, i), part.args[i].position);
    return StaticType::with('l', element);
  }

  // The fields of Object{…} have different types, which are not known here.
  StaticType object(const Part& part) {
    Part type;
    type.name = part.name.substr(0, part.name.find('.'));
    type.position = part.position;
    variable(type);
    for (size_t i = 0; i < part.args.size(); i += 2) entry(part, i + 1, i / 2);
    return {};
  }

  StaticType map(const Part& part) {
    if (!part.name.empty()) return object(part);
    StaticType key, value;
    for (size_t i = 0; i < part.args.size(); i += 2) {
      unify(key, infer(part.args[i]), part.args[i].position);
      unify(value, entry(part, i + 1, i / 2), part.args[i + 1].position);
    }
    return StaticType::with('m', value, key);
  }

  StaticType macro(const Part& part) {
    const StaticType range = infer(part.args[0]);
    const bool optional = part.kind == Part::Kind::opt_map || part.kind == Part::Kind::opt_flat_map;
    if (!is_one_of(range, optional ? "o" : "lmO"))
      report(part.args[0].position, "expression of type '" + range.to_string() +
                                        "' cannot be range of a comprehension "
                                        "(must be list, map, or dynamic)");
    const size_t outer = known_.size();
    const bool pairs = !part.second_name.empty();
    const StaticType key = range.kind == 'l' ? StaticType('i')
                           : range.key       ? *range.key
                                             : StaticType();
    const bool by_key = range.kind == 'm' || range.kind == 'O';
    known_.push_back({part.name, pairs || by_key ? key : range.content()});
    if (pairs) known_.push_back({part.second_name, range.content()});
    Types results;
    for (size_t i = 1; i < part.args.size(); ++i) results.push_back(infer(part.args[i]));
    known_.resize(outer);
    return macro_result(part, range, key, results);
  }

  StaticType macro_result(const Part& part, const StaticType& range, const StaticType& key,
                          const Types& results) {
    const bool tests = part.kind <= Part::Kind::filter;
    if (tests || results.size() == 2) expect(results[0], 'b', part.args[1].position);
    switch (part.kind) {
      case Part::Kind::filter:
        return range.kind == 'l' ? range : StaticType::with('l', key);
      case Part::Kind::transform_list:
        return StaticType::with('l', results.back());
      case Part::Kind::transform_map:
        return StaticType::with('m', results.back(), key);
      case Part::Kind::transform_map_entry:
        return results.back();
      case Part::Kind::sort_by:
        return range;
      case Part::Kind::opt_map:
        return StaticType::with('o', results.back());
      case Part::Kind::opt_flat_map:
        return results.back();
      default:
        return 'b';
    }
  }

  std::string_view text_;
  std::vector<Known> known_;
  std::multimap<uint32_t, std::string> errors_;  // by position
  size_t error_bytes_ = 0;
  bool formatting_ = false;  // inside a call of format()
};

}  // namespace

std::string type_of_result(const Expression& expression, std::span<const Declaration> variables) {
  const StaticType result = TypeCheck(expression.text(), variables).infer(expression.root());
  if (result.kind == 'n') return "null_type";
  const Part::Kind root = expression.root().kind;
  const bool is_declared = root == Part::Kind::variable || root == Part::Kind::field;
  return result.is_any() && !is_declared ? "" : result.to_string();
}

PartTypes types_of(const Expression& expression, std::span<const Declaration> variables) {
  PartTypes types;
  TypeCheck check(expression.text(), variables);
  check.types = &types;
  check.infer(expression.root());
  return types;
}

std::string check(const Expression& expression, std::span<const Declaration> variables,
                  ExpectedType wanted) {
  TypeCheck types(expression.text(), variables);
  const StaticType result = types.infer(expression.root());
  std::string errors = types.take();
  if (!errors.empty() || wanted == ExpectedType::anything) return errors;
  if (is_one_of(result, wanted == ExpectedType::boolean ? "b" : "s")) return {};
  return wanted == ExpectedType::boolean ? "cel expression must evaluate to a bool"
                                         : "messageExpression must evaluate to a string";
}

}  // namespace shoal::cel
