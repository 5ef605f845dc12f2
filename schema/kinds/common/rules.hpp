#pragma once
// The rules of the API's types: those of types that several kinds share, which rule_table.cpp
// lists, and those that the behaviours of the kinds add. Pure.

#include <span>

#include "schema/model/descriptor/rules.hpp"

namespace shoal {

// Sorted by type.
std::span<const schema::Rules> rules();

}  // namespace shoal
