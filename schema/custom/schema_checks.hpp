#pragma once
// The parts of validate_schema(). Internal to this module. Pure.

#include "schema/custom/errors.hpp"
#include "schema/custom/path.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::custom {

// A structural schema describes the type of each field outside of anyOf, oneOf, allOf and not.
// Causes are sorted by their text.
void check_structure(const json::Value& schema, const Path& path, CheckResult& outcome);

// Defaults must match their own schema and have no unknown fields.
void check_defaults(const json::Value& schema, const Node& node, const Path& path,
                    CheckResult& outcome);

// Checks the keywords of each part of the schema.
void check_keywords(const json::Value& schema, const Path& path, CheckResult& outcome);

// Checks the texts in x-kubernetes-validations of each part of the schema.
void check_rule_texts(const json::Value& schema, const Node& node, const Path& path,
                      CheckResult& outcome);

// Compiles the expressions in x-kubernetes-validations, and estimates their costs. Skips the parts
// of the schema for which `outcome` has errors.
void check_rule_expressions(const json::Value& schema, const Node& node, const Path& path,
                            CheckResult& outcome);

// Rules cannot see values without a type, or lists and maps of them.
inline bool has_cel_type(const Node& node) {
  const Node* inner = node.items ? node.items.get() : node.additional.get();
  return node.type != Node::Type::any && (!inner || has_cel_type(*inner));
}

// Returns why the condition of a rule cannot be used for values of the schema; empty if it can.
std::string compile_error(const json::Value& rule, const Node& node);

// Removes unknown fields from a part of an object.
void prune_value(json::Value& value, const Node& node);

}  // namespace shoal::custom
