#pragma once
// Writes the structure of resources in the group shoal.dev/v1alpha1: lists, and items with a name
// and a status. Pure.

#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/json/writer.hpp"

namespace shoal::cluster {

// Write the items between these two calls.
void begin_list(json::Writer& out, std::string_view kind);
std::string end_list(json::Writer& out);

// Write the fields of the status between these two calls.
void begin_item(json::Writer& out, std::string_view kind, std::string_view name);
void end_item(json::Writer& out);

void member(json::Writer& out, std::string_view key, std::string_view value);
void member(json::Writer& out, std::string_view key, uint64_t value);
void member(json::Writer& out, std::string_view key, bool value);
// Without this overload, string literals would be converted to bool.
inline void member(json::Writer& out, std::string_view key, const char* value) {
  member(out, key, std::string_view(value));
}

}  // namespace shoal::cluster
