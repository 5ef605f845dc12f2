#include "schema/cel/check.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "schema/cel/expression.hpp"
#include "schema/cel/function_cost.hpp"
#include "schema/cel/static_type.hpp"

namespace shoal::cel {
namespace {

constexpr CostRange one = CostRange::fixed(1);
constexpr CostRange new_list = CostRange::fixed(10), new_map = CostRange::fixed(30);

// What is known about the size of a value.
struct Extent {
  std::optional<CostRange> size;
  std::optional<CostRange> content;  // the size of an element, or of a value in a map
  std::optional<CostRange> key;      // the size of a key
  const JsonType* place = nullptr;   // the schema of the value, if it comes from the document
  bool has_path = false;             // a variable, or a field or element of another value
};

struct Estimated {
  CostRange cost;
  Extent extent;
};

CostRange or_unknown(const std::optional<CostRange>& size) {
  return size.value_or(CostRange::unknown());
}

std::optional<CostRange> either(const std::optional<CostRange>& a,
                                const std::optional<CostRange>& b) {
  return a && b ? std::optional(*a | *b) : std::nullopt;
}

Extent extent_at(const JsonType* place) {
  if (!place) return {.has_path = true};
  return {CostRange{0, place->cel_max_elements()}, {}, {}, place, true};
}

// The metadata of a resource, which schemas need not describe. Rules can use only its names.
class NameType final : public JsonType {
 public:
  Kind cel_kind() const override { return Kind::text; }
  const JsonType* cel_member(std::string_view) const override { return nullptr; }
  const JsonType* cel_element() const override { return nullptr; }
  uint64_t cel_max_elements() const override { return request_max_bytes; }
};
class MetadataType final : public JsonType {
 public:
  Kind cel_kind() const override { return Kind::object; }
  const JsonType* cel_member(std::string_view) const override {
    static const NameType name;
    return &name;
  }
  const JsonType* cel_element() const override { return nullptr; }
};

const JsonType* member_of(const JsonType& type, const std::string& name) {
  static const MetadataType metadata;
  if (type.cel_kind() == JsonType::Kind::dynamic) return nullptr;
  const JsonType* member = type.cel_member(name);
  if (!type.cel_is_resource()) return member;
  // Most schemas declare the metadata without its fields.
  if (name == "metadata") return member && member->cel_member("name") ? member : &metadata;
  return member ? member : metadata.cel_member(name);
}

class CostEstimate {
 public:
  CostEstimate(const PartTypes& types, std::span<const Declaration> variables)
      : types_(types), root_(variables.empty() ? nullptr : variables.front().type) {
    for (const Declaration& variable : variables)
      scope_.push_back({variable.name, extent_at(variable.type)});
  }

  Estimated estimate(const Part& part) {
    Estimated result = estimate_part(part);
    const StaticType& type = type_of(part);
    const bool scalar = std::string_view("biudtD").find(type.kind) != std::string_view::npos;
    if (!result.extent.size && scalar) result.extent.size = one;
    return result;
  }

 private:
  struct Known {
    std::string_view name;
    Extent extent;
  };

  const StaticType& type_of(const Part& part) const {
    static const StaticType any;
    const auto found = types_.find(&part);
    return found == types_.end() ? any : found->second;
  }

  Estimated estimate_part(const Part& part) {
    switch (part.kind) {
      case Part::Kind::literal:
        return {{}, {literal_size(part.literal), {}, {}, nullptr}};
      case Part::Kind::variable:
        return {one, variable(part.name)};
      case Part::Kind::field:
        return field(part);
      case Part::Kind::has:
        return {estimate(part.args[0]).cost, {}};
      case Part::Kind::call:
        return call(part);
      case Part::Kind::list:
      case Part::Kind::map:
        return collection(part);
      case Part::Kind::opt_map:
      case Part::Kind::opt_flat_map:
        return with_optional(part);
      default:
        return macro(part);
    }
  }

  static std::optional<CostRange> literal_size(const Value& value) {
    if (value.is(Value::Kind::text)) return CostRange::fixed(characters(value.text()));
    if (value.is(Value::Kind::bytes)) return CostRange::fixed(value.bytes().size());
    return one;
  }

  static uint64_t characters(std::string_view text) {
    return static_cast<uint64_t>(
        std::ranges::count_if(text, [](char c) { return (c & 0xC0) != 0x80; }));
  }

  Extent variable(std::string_view name) const {
    const auto at = std::find_if(scope_.rbegin(), scope_.rend(),
                                 [&](const Known& known) { return known.name == name; });
    return at == scope_.rend() ? Extent() : at->extent;
  }

  Estimated field(const Part& part) {
    Estimated target = estimate(part.args[0]);
    const char kind = type_of(part.args[0]).kind;
    const bool optional = part.optional || kind == 'o';
    const CostRange cost = optional || kind == 'O' || kind == 'm' ? one : CostRange();
    // Kubernetes does not look up the sizes of values in maps that are selected by name.
    const JsonType* place = kind == 'm' ? nullptr : target.extent.place;
    return {target.cost + cost,
            part_of(target.extent, place ? member_of(*place, field_name(part.name)) : nullptr)};
  }

  // Returns the extent of a field or an element with the schema `place`. For a part of a computed
  // value, Kubernetes uses the schema of `self`. Many published rules, such as those that iterate
  // over the result of split(), fit the budget only because of that.
  Extent part_of(const Extent& whole, const JsonType* place) const {
    return extent_at(whole.has_path ? place : root_);
  }

  static CostArgument argument(const Estimated& estimated, const StaticType& type,
                               const Part& part) {
    CostArgument arg{or_unknown(estimated.extent.size), or_unknown(content_of(estimated.extent)),
                     type, std::nullopt};
    if (part.kind == Part::Kind::literal && part.literal.is(Value::Kind::integer))
      arg.number = part.literal.integer();
    return arg;
  }

  // The size of the elements of a list, or of the values of a map.
  static std::optional<CostRange> content_of(const Extent& extent) {
    if (extent.content) return extent.content;
    const JsonType* place = content_place(extent);
    return place ? std::optional(CostRange{0, place->cel_max_elements()}) : std::nullopt;
  }

  static const JsonType* content_place(const Extent& extent) {
    if (!extent.place) return nullptr;
    const bool is_list = extent.place->cel_kind() == JsonType::Kind::list;
    return is_list ? extent.place->cel_element() : extent.place->cel_member("");
  }

  Estimated call(const Part& part) {
    const bool logical = !part.member && (part.name == "&&" || part.name == "||");
    std::vector<Estimated> estimates;
    std::vector<CostArgument> args;
    CostRange sum;
    for (const Part& arg : part.args) {
      estimates.push_back(estimate(arg));
      args.push_back(argument(estimates.back(), type_of(arg), arg));
      sum = sum + estimates.back().cost;
    }
    if (logical) return {{estimates[0].cost.min, sum.max}, {}};
    if (!part.member && part.name == "?:") return conditional(estimates);
    if (!part.member && (part.name == "[]" || part.name == "[?]")) {
      const Extent& range = estimates[0].extent;
      Extent element = part_of(range, content_place(range));
      if (range.content) element.size = range.content;
      return {sum + one, element};
    }
    if (!part.member && part.name == "dyn") return {sum + one, estimates[0].extent};
    const bool is_operator =
        !part.member && args.size() == 2 &&
        (part.name == "in" || part.name.find_first_of("=!<>+-*/%") != std::string::npos);
    const FunctionCost own = is_operator ? operator_cost(part.name, args[0], args[1])
                                         : function_cost(part.name, part.member, args);
    Extent extent{own.size, {}, {}, nullptr};
    if (is_operator && part.name == "+")
      extent.content = either(estimates[0].extent.content, estimates[1].extent.content);
    return {sum + own.cost, extent};
  }

  static Estimated conditional(const std::vector<Estimated>& parts) {
    const Extent &a = parts[1].extent, &b = parts[2].extent;
    return {parts[0].cost + (parts[1].cost | parts[2].cost),
            {or_unknown(a.size) | or_unknown(b.size), either(a.content, b.content),
             either(a.key, b.key), nullptr}};
  }

  Estimated collection(const Part& part) {
    const bool is_list = part.kind == Part::Kind::list;
    CostRange cost = is_list ? new_list : new_map;
    std::optional<CostRange> key, content;
    for (size_t i = 0; i < part.args.size(); ++i) {
      const Estimated entry = estimate(part.args[i]);
      cost = cost + entry.cost;
      auto& size = is_list || i % 2 == 1 ? content : key;
      size = size ? *size | or_unknown(entry.extent.size) : or_unknown(entry.extent.size);
    }
    const size_t count = is_list ? part.args.size() : part.args.size() / 2;
    return {cost, {CostRange::fixed(count), content.value_or(CostRange()), key, nullptr}};
  }

  // optional.optMap(x, f) tests the optional, and binds its value to the variable.
  Estimated with_optional(const Part& part) {
    const Estimated target = estimate(part.args[0]);
    scope_.push_back({part.name, target.extent});
    const Estimated result = estimate(part.args[1]);
    scope_.pop_back();
    CostRange bound = new_list + target.cost + one + result.cost;
    if (part.kind == Part::Kind::opt_map) bound = bound + one;
    return {target.cost + one + (bound | one), result.extent};
  }

  static constexpr CostRange append = CostRange::fixed(12);  // accumulator + [element]

  // The cost of one step of a macro, and that before and after the loop. Macros are loops with an
  // accumulator, whose reading costs 1.
  struct Loop {
    CostRange step, around;
  };
  static Loop loop_of(const Part& part, const std::vector<Estimated>& parts, bool by_variable) {
    const CostRange first = parts[0].cost, last = parts.back().cost;
    const CostRange kept = parts.size() == 2 ? first : CostRange();
    const CostRange copied = append + (by_variable ? one : last);
    switch (part.kind) {
      case Part::Kind::all:
        return {first + CostRange::fixed(3), one};
      case Part::Kind::exists:
        return {first + CostRange::fixed(4), one};
      case Part::Kind::exists_one:
        return {first + CostRange{1, 2}, CostRange::fixed(2)};
      case Part::Kind::filter:
        return {first + (copied | one), new_list + one};
      case Part::Kind::transform_map:
      case Part::Kind::transform_map_entry:
        return {kept + (last + CostRange::fixed(3)), new_map + one};
      default:
        return {parts.size() == 2 ? kept + (copied | one) : copied, new_list + one};
    }
  }

  Estimated macro(const Part& part) {
    const Estimated range = estimate(part.args[0]);
    const bool is_list = type_of(part.args[0]).kind == 'l';
    const bool pairs = !part.second_name.empty();
    Extent key = part_of(range.extent, nullptr);
    if (!key.size) key.size = range.extent.place && !is_list ? CostRange() : range.extent.key;
    Extent content = part_of(range.extent, content_place(range.extent));
    if (!content.size) content.size = range.extent.content;
    scope_.push_back({part.name, pairs || !is_list ? key : content});
    if (pairs) scope_.push_back({part.second_name, content});
    std::vector<Estimated> parts;
    for (size_t i = 1; i < part.args.size(); ++i) parts.push_back(estimate(part.args[i]));
    scope_.resize(scope_.size() - 1 - pairs);

    const CostRange count = or_unknown(range.extent.size);
    const Loop loop = loop_of(part, parts, part.kind == Part::Kind::filter);
    const CostRange cost = range.cost + loop.around + count * loop.step;
    if (part.kind <= Part::Kind::exists_one) return {cost, {}};
    if (part.kind == Part::Kind::sort_by) {  // binds the list to a variable, and sorts by the keys
      const FunctionCost sort = sort_cost(count, type_of(part.args.back()));
      return {cost + new_list + one + one + sort.cost, {sort.size, {}, {}, nullptr}};
    }
    const bool same = part.kind == Part::Kind::filter;
    const std::optional<CostRange> kept = is_list ? content.size : key.size;
    return {cost, {count, same ? kept : parts.back().extent.size, key.size, nullptr}};
  }

  const PartTypes& types_;
  const JsonType* const root_;  // the schema of `self`
  std::vector<Known> scope_;
};

}  // namespace

uint64_t estimated_cost(const Expression& expression, std::span<const Declaration> variables) {
  const PartTypes types = types_of(expression, variables);
  return CostEstimate(types, variables).estimate(expression.root()).cost.max;
}

}  // namespace shoal::cel
