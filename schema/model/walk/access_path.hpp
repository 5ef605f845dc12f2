#pragma once
// Reads and writes one scalar of a value by its path, for scale subresources (".spec.replicas"),
// field selectors ("spec.nodeName", "status.phase") and printer columns. Members are given by their
// JSON names, list items as [2], and map keys as names or ['a.b'].
// A path can lead into a field that contains JSON, as in custom resources; there it consists of
// names only. Pure.

#include <optional>
#include <string>
#include <string_view>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// Returns the value at the path as JSON, or nullopt if it is unset or does not exist.
std::optional<json::Value> get_at(const Struct& type, const void* value, std::string_view path);

// Sets a single or optional scalar. Code::bad_request: the path does not refer to one, or the value
// has the wrong type.
Status set_at(const Struct& type, void* value, std::string_view path, const json::Value& content);

// Returns the value as field selectors compare it: text unchanged, numbers and booleans as text,
// and unset values as "".
std::string text_at(const Struct& type, const void* value, std::string_view path);

}  // namespace shoal::schema
