#pragma once
// Label and field selectors. They are parsed from a query parameter or created from a
// LabelSelector, and matched against labels or fields. Errors have Code::bad_request and the same
// messages as in Kubernetes. Pure.

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/model/api/string_map.hpp"

namespace shoal::schema {

using Labels = api::StringMap<std::string>;

// A selector consists of requirements, which must all be met. Syntax: a=b, a==b, a!=b, a in (b,c),
// a notin (b,c), a, !a, a>1, a<1.
struct LabelRequirement {
  enum class Operator : uint8_t { in, not_in, exists, absent, greater, less };
  std::string key;
  Operator op = Operator::exists;
  std::vector<std::string> values;  // sorted
  bool operator==(const LabelRequirement&) const = default;
};

// Returns the operator with this name in matchExpressions or in a node selector: In, NotIn, Exists,
// DoesNotExist, Gt or Lt. Nothing for other names.
std::optional<LabelRequirement::Operator> label_operator(std::string_view name);
// Whether a label meets a requirement. `found` is its value, or null if the object does not have
// the label. Gt and Lt compare integers; nothing meets them if a value is not an integer, or if
// there is not exactly one of `values`.
bool meets(LabelRequirement::Operator op, const std::vector<std::string>& values,
           const std::string* found);

class LabelSelector {
 public:
  LabelSelector() = default;  // matches everything
  static Result<LabelSelector> parse(std::string_view text);
  // Creates a selector from a map of labels, as Services and ReplicationControllers contain it.
  static LabelSelector of(const Labels& match_labels);
  // Adds one of matchExpressions: In, NotIn, Exists or DoesNotExist. Code::invalid for other
  // operators.
  Status add(std::string key, std::string_view op, std::vector<std::string> values);

  // Returns a selector that matches nothing. This is the meaning of a missing LabelSelector.
  static LabelSelector nothing();

  bool matches(const Labels& labels) const;
  bool empty() const { return requirements_.empty() && !nothing_; }
  const std::vector<LabelRequirement>& requirements() const { return requirements_; }
  std::string to_string() const;  // as in status.selector of the scale subresource

 private:
  std::vector<LabelRequirement> requirements_;
  bool nothing_ = false;
};

// Converts any generated LabelSelector struct. It must have matchLabels (a map) and
// matchExpressions (a list of key, operator, values).
template <class T>
Result<LabelSelector> label_selector_of(const T& selector) {
  LabelSelector result = LabelSelector::of(selector.matchLabels);
  for (const auto& expression : selector.matchExpressions) {
    std::vector<std::string> values(expression.values.begin(), expression.values.end());
    SHOAL_TRY(result.add(expression.key, expression.operator_, std::move(values)));
  }
  return result;
}

// Syntax: metadata.name=a,status.phase!=Running. A backslash escapes a comma, an equals sign or a
// backslash.
struct FieldRequirement {
  std::string path;
  std::string value;
  bool equal = true;
  bool operator==(const FieldRequirement&) const = default;
};

class FieldSelector {
 public:
  FieldSelector() = default;  // matches everything
  static Result<FieldSelector> parse(std::string_view text);
  // Returns an error if a path is not in `supported`. The message lists the supported paths in the
  // given order.
  Status check(const std::vector<std::string>& supported) const;
  // field(path) must return the text of the field at this path.
  bool matches(const std::function<std::string(const std::string&)>& field) const;
  const std::vector<FieldRequirement>& requirements() const { return requirements_; }
  // Returns the value that the field at this path must have, or null. If metadata.name=x is
  // required, the caller can read one object instead of a list.
  const std::string* required_value(std::string_view path) const;

 private:
  std::vector<FieldRequirement> requirements_;
};

// The maximum number of requirements in a selector of a query. A list or a watch evaluates them for
// every object.
inline constexpr size_t query_requirements_max = 128;

}  // namespace shoal::schema
