#pragma once
// The meaning of the rules in Roles and ClusterRoles: which actions a rule allows, and whether some
// rules include all permissions of others. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/authorization/attributes.hpp"
#include "schema/kinds/rbac/rbac.hpp"

namespace shoal::api {

using PolicyRules = std::vector<rbac::PolicyRule>;

bool allows(const rbac::PolicyRule& rule, const Attributes& wanted);

// Returns the permissions of `wanted` that no rule of `held` includes, split into rules with one
// verb, one group and one resource each.
PolicyRules missing_rules(const PolicyRules& held, const PolicyRules& wanted);

// Whether missing_rules() stays within its limits for time and memory. A rule stands for every
// combination of its verbs, groups, resources and names, so a few kilobytes can expand to billions
// of permissions.
bool can_compare(const PolicyRules& held, const PolicyRules& wanted);

// Describes rules as in Kubernetes' messages, in alphabetical order. Rules that differ only by
// their verbs are combined.
std::vector<std::string> describe(const PolicyRules& rules);

// Returns texts in the form ["a" "b"].
std::string quoted_list(const std::vector<std::string>& texts);

}  // namespace shoal::api
