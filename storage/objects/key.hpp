#pragma once
// The key of an object in the store: `group/resource/namespace/name`, or `group/resource/name` for
// cluster-scoped kinds (docs/internals/formats.md). Pure.

#include <string>
#include <string_view>

#include "schema/model/descriptor/descriptor.hpp"
#include "storage/store/key.hpp"

namespace shoal::objects {

// Returns the key of one object. `namespace_` is ignored for cluster-scoped kinds.
std::string key_of(const schema::Kind& kind, std::string_view namespace_, std::string_view name);

// Returns the prefix of all objects of a kind, in one namespace or, if `namespace_` is empty, in
// all.
std::string prefix_of(const schema::Kind& kind, std::string_view namespace_);

using store::KeyParts;
using store::split_key;

}  // namespace shoal::objects
