#pragma once
// Reads the schema of a controller from the output of `capnp compile -o-`. Pure.

#include <string_view>

#include "schema/base/result.hpp"
#include "tools/sdk/cpp/generator/schema.hpp"

namespace shoal::sdk::generator {

// Code::invalid: a CustomResourceDefinition cannot express the schema. The message names the field.
Result<Schema> read_schema(std::string_view request);

}  // namespace shoal::sdk::generator
