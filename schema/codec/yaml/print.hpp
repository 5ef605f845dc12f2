#pragma once
// Prints a JSON tree as YAML in the style of Kubernetes: sorted keys, blocks, and quotes only where
// text would be read as something else. Pure.

#include <string>

#include "schema/base/json/value.hpp"

namespace shoal::yaml {

std::string print(const json::Value& document);

}  // namespace shoal::yaml
