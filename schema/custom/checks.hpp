#pragma once
// Checks values against a compiled schema, with the errors of Kubernetes. Internal to this module;
// validate() combines them. Pure.

#include "schema/custom/errors.hpp"
#include "schema/custom/path.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::custom {

// Checks a value and everything in it: types, limits, formats, and alternatives such as anyOf.
// `old` is the value before an update, or nullptr. Errors are ignored if the value is the same as
// before.
CheckResult check_value(const json::Value& value, const json::Value* old, const Node& node,
                        const Path& path);

// The error for a value that does not have the type.
Cause wrong_type(const json::Value& value, std::string_view type, const Path& path);

// Checks minimum, maximum, multipleOf and the range of the format. `value` must be a number.
void check_number(const json::Value& value, const Node& node, const Path& path,
                  CheckResult& outcome);

// Whether the schema type `integer` accepts the number. Values that are almost integers count.
bool is_integral(double value);

// Finds elements of the list before an update by their x-kubernetes-list-map-keys.
class OldElements {
 public:
  // `old` may be null. It must outlive this object, and so must `list`.
  OldElements(const json::Value* old, const Node& list);
  // Returns the element with the same keys, or nullptr.
  const json::Value* find(const json::Value& element) const;

 private:
  const Node& list_;
  std::vector<std::pair<std::string, const json::Value*>> by_key_;  // sorted
};

// Checks that lists of the types set and map have no duplicates.
void check_lists(const json::Value& value, const Node& node, const Path& path,
                 CheckResult& outcome);

// Checks apiVersion, kind and metadata of embedded Kubernetes objects.
void check_embedded(const json::Value& value, const Node& node, const Path& path,
                    CheckResult& outcome);

// Evaluates the rules of the schema (x-kubernetes-validations), unless errors in `outcome` make
// that pointless. `earlier` are the errors of the metadata. The cost is limited.
void check_rules(const json::Value& object, const json::Value* old, const Node& root,
                 const std::vector<Cause>& earlier, CheckResult& outcome);

// Evaluates the rules for a part of an object, also if it equals `old`. Subtracts their cost from
// `budget`.
void evaluate_rules(const json::Value& value, const json::Value* old, const Node& node,
                    const Path& path, int64_t& budget, CheckResult& outcome);

}  // namespace shoal::custom
