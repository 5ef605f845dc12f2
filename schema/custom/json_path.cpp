#include "schema/custom/json_path.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/errors.hpp"

namespace shoal::custom {

class JsonPath::Parser {
 public:
  explicit Parser(std::string_view text) : rest_(text) {}

  // Reads steps until the end, or until a character that begins no step.
  bool steps(std::vector<Step>& steps) {
    while (!rest_.empty() && (rest_[0] == '.' || rest_[0] == '[')) {
      Step step;
      if (++steps_ > steps_max || !(rest_[0] == '.' ? dotted(step) : bracketed(step))) return false;
      // Each further search at any depth would multiply the time by the depth of the object.
      if (step.kind == Step::Kind::deep) {
        if (has_deep_step_) return false;
        has_deep_step_ = true;
      }
      if (step.kind != Step::Kind::field || !step.name.empty()) steps.push_back(std::move(step));
    }
    return true;
  }
  bool at_end() const { return rest_.empty(); }

 private:
  bool accept(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  void skip_space() {
    while (accept(" ")) {
    }
  }
  std::string name() {
    std::string name;
    while (!rest_.empty() &&
           std::string_view(".[]()=!<> ").find(rest_[0]) == std::string_view::npos) {
      if (rest_[0] == '\\' && rest_.size() > 1) rest_.remove_prefix(1);
      name += rest_[0];
      rest_.remove_prefix(1);
    }
    return name;
  }

  bool dotted(Step& step) {
    if (accept("..")) {
      step.kind = Step::Kind::deep;
    } else {
      accept(".");
      if (accept("*")) {
        step.kind = Step::Kind::each;
        return true;
      }
    }
    step.name = name();
    return step.kind == Step::Kind::field || !step.name.empty();
  }

  bool quoted(std::string& text) {
    const char mark = rest_.empty() ? '\0' : rest_[0];
    if (mark != '\'' && mark != '"') return false;
    rest_.remove_prefix(1);
    while (!rest_.empty() && rest_[0] != mark) {
      if (rest_[0] == '\\' && rest_.size() > 1) rest_.remove_prefix(1);
      text += rest_[0];
      rest_.remove_prefix(1);
    }
    return accept(std::string_view(&mark, 1));
  }

  bool number(int64_t& value) {
    const auto parsed = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    if (parsed.ec != std::errc()) return false;
    rest_.remove_prefix(static_cast<size_t>(parsed.ptr - rest_.data()));
    return true;
  }

  bool bracketed(Step& step) {
    accept("[");
    if (accept("*]")) {
      step.kind = Step::Kind::each;
      return true;
    }
    if (accept("?(")) return filter(step);
    if (quoted(step.name)) return accept("]");
    step.kind = Step::Kind::element;
    const bool begins = number(step.begin);
    if (!accept(":")) return begins && accept("]");
    step.kind = Step::Kind::slice;
    step.end = std::numeric_limits<int64_t>::max();
    number(step.end);
    return accept("]");
  }

  bool filter(Step& step) {
    step.kind = Step::Kind::filter;
    skip_space();
    if (!accept("@") || !steps(step.path)) return false;
    skip_space();
    if (accept(")]")) return true;
    struct Row {
      std::string_view text;
      Op op;
    };
    constexpr Row rows[] = {{"==", Op::equal},         {"!=", Op::unequal},
                            {"<=", Op::less_or_equal}, {">=", Op::greater_or_equal},
                            {"<", Op::less},           {">", Op::greater}};
    const auto row = std::ranges::find_if(rows, [&](const Row& r) { return accept(r.text); });
    if (row == std::end(rows)) return false;
    step.op = row->op;
    skip_space();
    if (!literal(step.value)) return false;
    skip_space();
    return accept(")]");
  }

  bool literal(json::Value& value) {
    std::string text;
    if (!rest_.empty() && (rest_[0] == '\'' || rest_[0] == '"')) {
      if (!quoted(text)) return false;
      value = json::Value(std::move(text));
      return true;
    }
    const size_t end = std::min(rest_.find_first_of(" )"), rest_.size());
    auto parsed = json::parse(rest_.substr(0, end));
    if (!parsed) return false;
    value = std::move(*parsed);
    rest_.remove_prefix(end);
    return true;
  }

  static constexpr size_t steps_max = 100;  // including those in filters
  std::string_view rest_;
  size_t steps_ = 0;
  bool has_deep_step_ = false;
};

JsonPath JsonPath::parse(std::string_view text) {
  JsonPath path;
  Parser parser(text);
  path.valid_ = parser.steps(path.steps_) && parser.at_end();
  return path;
}

const json::Value* JsonPath::find(const json::Value& object) const {
  return valid_ ? walk(object, steps_.data(), steps_.data() + steps_.size()) : nullptr;
}

const json::Value* JsonPath::walk(const json::Value& value, const Step* step, const Step* end) {
  if (step == end) return &value;
  if (step->kind == Step::Kind::deep) return walk_deep(value, step, end);
  if (step->kind == Step::Kind::field) {
    const json::Value* field = value.find(step->name);
    return field ? walk(*field, step + 1, end) : nullptr;
  }
  if (value.is_object() && step->kind == Step::Kind::each) {
    for (const json::Member& member : value.members())
      if (const json::Value* found = walk(member.value, step + 1, end)) return found;
    return nullptr;
  }
  return value.is_array() ? walk_elements(value.elements(), step, end) : nullptr;
}

// Returns the first result among the elements that `step` selects.
const json::Value* JsonPath::walk_elements(const json::Array& elements, const Step* step,
                                           const Step* end) {
  const auto size = static_cast<int64_t>(elements.size());
  const auto from_end = [&](int64_t i) {
    return std::clamp<int64_t>(i < 0 ? i + size : i, -1, size);
  };
  int64_t first = 0, last = size;  // `last` is excluded
  if (step->kind == Step::Kind::element) {
    first = from_end(step->begin);
    last = first + 1;
  } else if (step->kind == Step::Kind::slice) {
    first = from_end(step->begin);
    last = from_end(step->end);
  }

  for (int64_t i = first; i >= 0 && i < std::min(last, size); ++i) {
    const json::Value& element = elements[static_cast<size_t>(i)];
    if (step->kind == Step::Kind::filter && !matches(element, *step)) continue;
    if (const json::Value* found = walk(element, step + 1, end)) return found;
  }
  return nullptr;
}

const json::Value* JsonPath::walk_deep(const json::Value& value, const Step* step,
                                       const Step* end) {
  if (const json::Value* field = value.find(step->name))
    if (const json::Value* found = walk(*field, step + 1, end)) return found;
  if (value.is_object())
    for (const json::Member& member : value.members())
      if (const json::Value* found = walk_deep(member.value, step, end)) return found;
  if (value.is_array())
    for (const json::Value& element : value.elements())
      if (const json::Value* found = walk_deep(element, step, end)) return found;
  return nullptr;
}

bool JsonPath::matches(const json::Value& element, const Step& filter) {
  const json::Value* value =
      walk(element, filter.path.data(), filter.path.data() + filter.path.size());
  if (!value) return false;
  if (filter.op == Op::exists) return true;
  if (filter.op == Op::equal) return *value == filter.value;
  if (filter.op == Op::unequal) return *value != filter.value;
  const auto as_number = [](const json::Value& v) {
    if (v.is_integer()) return static_cast<double>(v.integer());
    return v.kind() == json::Kind::number ? v.number() : std::nan("");
  };
  const bool texts = value->is_text() && filter.value.is_text();
  const std::partial_ordering order =
      texts ? value->text() <=> filter.value.text() : as_number(*value) <=> as_number(filter.value);
  switch (filter.op) {
    case Op::less:
      return order < 0;
    case Op::less_or_equal:
      return order <= 0;
    case Op::greater:
      return order > 0;
    default:
      return order >= 0;
  }
}

json::Value printer_cell(const json::Value& object, const JsonPath& path, std::string_view type) {
  const json::Value* value = path.find(object);
  if (!value) return {};
  const bool number = value->kind() == json::Kind::number;
  if (type == "string") {
    if (value->is_text()) return *value;
    if (value->is_null()) return "<nil>";
    return number ? go_number(value->number()) : json::print(*value);
  }
  if (type == "integer" && number && std::abs(value->number()) < 9e18)
    return static_cast<int64_t>(value->number());
  const bool fits = type == "integer"   ? value->is_integer()
                    : type == "number"  ? number || value->is_integer()
                    : type == "boolean" ? value->kind() == json::Kind::boolean
                                        : type == "date" && value->is_text();
  return fits ? *value : json::Value();
}

}  // namespace shoal::custom
