#pragma once
// The names of time zones, such as Europe/Berlin. Pure.

#include <string_view>

namespace shoal::api {

bool is_time_zone(std::string_view name);

}  // namespace shoal::api
