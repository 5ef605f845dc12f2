#pragma once
// Validates a value against its schema: required fields, enumerations, limits, name formats, fields
// that exclude each other, repeated keys in lists, and immutable fields. Rules that involve several
// fields are passed as `rules` and add to the same result. Causes have the same reasons, messages
// and paths as in Kubernetes, in the order of the fields. Pure.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/model/descriptor/descriptor.hpp"
#include "schema/model/descriptor/rules.hpp"

namespace shoal::schema {

// Validation stops after this many errors.
inline constexpr size_t causes_max = 100;

// `old` is the object before an update, or null when an object is created. The rules of a type are
// called for each struct of this type, after the checks of the schema.
std::vector<Cause> validate(const Struct& type, const void* value, const void* old = nullptr,
                            std::span<const Rules> rules = {});

// These functions create the causes for the most frequent errors. Rules use them, too.
Cause required(std::string field, std::string_view detail = {});
// `shown` is the value as JSON. If it is empty, the message leaves it out.
Cause invalid(std::string field, std::string_view shown, std::string_view detail);
Cause forbidden(std::string field, std::string_view detail);
Cause duplicate(std::string field, std::string_view shown);
// `supported` is listed in this order.
Cause not_supported(std::string field, std::string_view shown,
                    const std::vector<std::string>& supported);
Cause not_found(std::string field, std::string_view shown);
Cause too_long(std::string field, size_t limit_bytes);
Cause too_many(std::string field, size_t count, size_t limit);

// Creates an error such as `Pod "a" is invalid: spec.x: Required value`. Several causes are listed
// in brackets. `group` is empty for the core group.
Status invalid_status(std::string_view group, std::string_view kind, std::string_view name,
                      std::vector<Cause> causes);

// Returns text in quotes, like Go's %q, for the parameter `shown`.
std::string quoted(std::string_view text);

// Like validate(), but does not look into the field `unchanged` of `type`. The rules of `type`
// itself still see the whole value.
std::vector<Cause> validate_rest(const Struct& type, const void* value, const void* old,
                                 std::span<const Rules> rules, const Field* unchanged);

}  // namespace shoal::schema
