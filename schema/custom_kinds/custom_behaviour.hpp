#pragma once
// The behaviour that all custom kinds share. It interprets the schema of the kind. Pure.

#include "schema/kinds/common/behaviour.hpp"

namespace shoal::custom {

const Behaviour& custom_behaviour();

}  // namespace shoal::custom
