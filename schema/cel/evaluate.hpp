#pragma once
// Evaluates expressions. The cost is counted in units similar to those of Kubernetes: one for each
// step, and one for each ten bytes of text that a function reads. A unit takes at most about a
// microsecond, so that limits bound the time. Pure. Used by one thread.

#include <cstdint>
#include <map>
#include <span>
#include <string_view>

#include "schema/base/json/member_index.hpp"
#include "schema/cel/expression.hpp"
#include "schema/cel/functions.hpp"

namespace shoal::cel {

// The limits of Kubernetes for one expression, and for all expressions about one object.
inline constexpr int64_t expression_cost_max = 1'000'000;
inline constexpr int64_t object_cost_max = 10'000'000;

struct Variable {
  std::string_view name;
  Value value;
};

class Evaluation {
 public:
  // The JSON trees that variables refer to must not change while this object exists.
  Evaluation() = default;

  // Returns the result, or an error such as "no such key: a".
  Value run(const Expression& expression, std::span<const Variable> variables,
            int64_t cost_max = expression_cost_max);

  int64_t cost() const { return cost_; }  // of the last expression
  // Whether the last expression was cancelled because it reached `cost_max`.
  bool exhausted() const { return exhausted_; }

 private:
  // A variable that is visible in a part of an expression.
  struct Scope {
    std::string_view name;
    const Value* value;
    const Scope* outer;
  };
  friend class Fold;  // evaluates macros

  bool charge(int64_t units);
  Value evaluate(const Part& part, const Scope* scope);
  Value variable(const Part& part, const Scope* scope);
  Value field(const Part& part, const Scope* scope);
  Value has(const Part& part, const Scope* scope);
  Value call(const Part& part, const Scope* scope);
  Value logical(const Part& part, const Scope* scope);
  Value conditional(const Part& part, const Scope* scope);
  Value alternative(const Part& part, const Scope* scope);
  Value list(const Part& part, const Scope* scope);
  Value map(const Part& part, const Scope* scope);
  Value with_optional(const Part& part, const Scope* scope);
  Value sort_by(const Part& part, const Scope* scope);

  Value operate(std::string_view symbol, const Value& a, const Value& b);
  Value contains(const Value& element, const Value& range);
  // Returns the value for a key of a map, or an index of a list.
  Value look_up(const Value& range, const Value& key);
  Value look_up_optional(const Value& range, const Value& key);
  // Returns whether the map has the key, and its value.
  bool find(const Map& map, const Value& key, Value& found);

  RegexCache regexes_;
  std::map<const json::Value*, json::MemberIndex> indexes_;  // of large objects
  int64_t cost_ = 0, cost_max_ = 0;
  bool exhausted_ = false;
};

}  // namespace shoal::cel
