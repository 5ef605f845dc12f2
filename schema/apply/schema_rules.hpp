#pragma once
// The rules for apply that the schemas of custom resources contain. Pure.

#include "schema/apply/rule.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::apply {

// Returns the rule for a whole custom resource. The schema must outlive the rule.
Rule rule_of(const custom::Schema& schema);

}  // namespace shoal::apply
