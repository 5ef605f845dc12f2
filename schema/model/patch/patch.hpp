#pragma once
// Implements the types of patches that clients may send, as functions on JSON trees: JSON Patch
// (RFC 6902), JSON merge patch (RFC 7386), and Kubernetes' strategic merge patch, which merges
// lists by the keys in their Struct. Errors have the same codes and texts as in Kubernetes. Pure.

#include <string>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::patch {

inline constexpr size_t operations_max = 10'000;
// The total size by which copy operations may enlarge a document.
inline constexpr size_t copied_max_bytes = 3u << 20;

// `operations` is the array in the request. Array indexes may be negative; they then count from the
// end. Code::bad_request: it is not a valid JSON Patch. Code::too_large: a limit above is exceeded.
// Code::invalid, with Kubernetes' generic message: an operation cannot be applied; then `failed`,
// unless it is null, gets that operation.
Result<json::Value> apply_json_patch(json::Value document, const json::Value& operations,
                                     const json::Value** failed = nullptr);

// null removes a member, objects are merged, and all other values are replaced.
json::Value apply_merge_patch(json::Value document, const json::Value& patch);

// Supports $patch, $deleteFromPrimitiveList, $setElementOrder and $retainKeys. Code::internal:
// "map: map[…] does not contain declared merge key: name". Code::bad_request: a directive is
// invalid.
Result<json::Value> apply_strategic_patch(json::Value document, const json::Value& patch,
                                          const schema::Struct& type);

// Prints a JSON tree like Go's %v, for example map[a:1 b:[x y]].
std::string go_text(const json::Value& value);

}  // namespace shoal::patch
