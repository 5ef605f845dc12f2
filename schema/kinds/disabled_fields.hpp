#pragma once
// Fields of features that are off by default in Kubernetes 1.37. As in Kubernetes, clients can send
// them, but the server drops them. Pure.

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal {

// Clears these fields at all levels of a value.
void drop_disabled_fields(const schema::Struct& type, void* value);

}  // namespace shoal
