#pragma once
// Formats that Kubernetes checks with generated code. Their messages differ from those of the same
// formats in other fields. Pure.

#include <string>
#include <string_view>

#include "schema/kinds/common/rules_of.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal {

schema::FieldErrors check_short_name(std::string_view name);  // a DNS label
schema::FieldErrors check_long_name(std::string_view name);   // a DNS subdomain

// A required name of a driver, in which the case of letters does not matter.
void validate_caseless_name(const std::string& name, const std::string& path, FieldErrors& errors);

}  // namespace shoal
