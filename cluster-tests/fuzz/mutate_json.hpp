#pragma once
// Most changes of bytes make JSON malformed, so the code behind the JSON parser would see few of
// them. This mutation keeps JSON well-formed.

#include <optional>
#include <string>
#include <string_view>

#include "schema/base/random.hpp"

namespace shoal::fuzz {

// Replaces the value of one member by an extreme value or by that of another member, or repeats the
// elements of a list. The JSON may be a part of `text`. Returns nothing if there is no member.
std::optional<std::string> mutate_json(std::string_view text, Random& random);

}  // namespace shoal::fuzz
