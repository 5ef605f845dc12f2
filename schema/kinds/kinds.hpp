#pragma once
// The built-in kinds. They are listed in kinds.cpp, in the order of discovery. Lookups search the
// list linearly; frequent callers should keep the pointer, which is always valid. The kinds that
// the API serves also include those that CustomResourceDefinitions define: see KindTable. Pure;
// thread safe.

#include <span>
#include <string_view>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal {

std::span<const schema::Kind> kinds();
// Whether objects of the kind are stored in its own form. False for kinds that are only a request,
// and for further versions of a kind. Code that visits all objects must visit only stored kinds, so
// that it sees each object once.
bool is_stored(const schema::Kind& kind);
// Return nullptr if there is no such kind. The name of the core group is empty.
const schema::Kind* find_kind(std::string_view group, std::string_view version,
                              std::string_view plural);
const schema::Kind* find_kind_by_name(std::string_view group, std::string_view version,
                                      std::string_view kind);
// Returns the type of a subresource's content, for example Scale, Binding or Eviction. It need not
// be a served kind. nullptr for subresources that are streams.
const schema::Struct* subresource_type(const schema::Subresource& subresource);

}  // namespace shoal
