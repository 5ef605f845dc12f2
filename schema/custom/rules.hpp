#pragma once
// The rules of a schema in the Common Expression Language (x-kubernetes-validations). Internal to
// this module.

#include <optional>
#include <string>
#include <vector>

#include "schema/cel/expression.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::custom {

struct Rule {
  std::string text;                          // as written, without outer white space
  std::optional<cel::Expression> condition;  // missing if the text is invalid
  std::string error;                         // why it is invalid
  std::string message;
  std::string message_text;  // the expression for the message
  std::optional<cel::Expression> message_expression;
  std::string reason;
  std::string field_path;       // relative to the value, for example a.b
  bool uses_old = false;        // refers to oldSelf
  bool accepts_no_old = false;  // optionalOldSelf: also evaluated without an old value
};

// Compiles x-kubernetes-validations. `node` is the compiled rest of the schema.
std::vector<Rule> compile_rules(const json::Value& schema, const Node& node);

}  // namespace shoal::custom
