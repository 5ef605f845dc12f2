#pragma once
// Fields that the schema marks with $Api.since belong to a feature level of the cluster. While a
// member of the cluster still runs a program without them, such a field must not be stored: this
// member would drop it whenever it writes the object. Pure.

#include <string>
#include <vector>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// Clears the fields that were introduced after the feature level `level`. Returns the paths of
// those that were set, each once and without list indexes, such as spec.containers.image.
std::vector<std::string> drop_newer_fields(const Struct& type, void* value, uint32_t level);

}  // namespace shoal::schema
