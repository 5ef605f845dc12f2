#pragma once
// Random secrets, and comparison in constant time. Thread safe.

#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::tls {

std::string random_bytes(size_t count);
// Returns lower-case letters and digits, as required for bootstrap tokens. Each carries about 5.17
// bits.
std::string random_token(size_t length);
// Takes the same time regardless of where two texts of equal length differ.
bool constant_time_equal(std::string_view a, std::string_view b);

}  // namespace shoal::tls
