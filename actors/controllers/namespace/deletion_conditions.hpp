#pragma once
// The conditions of a namespace that is being deleted. Pure.

#include <string>
#include <vector>

#include "actors/controllers/namespace/namespace_controller.hpp"

namespace shoal::controllers {

// Returns the new conditions. Conditions that do not change keep their transition times. `failure`
// says why the last deletions were refused; it is empty if they were not.
std::vector<core::NamespaceCondition> deletion_conditions(
    const std::vector<core::NamespaceCondition>& now_there, const NamespaceContent& content,
    const std::string& failure, WallTime now);

// Whether the conditions differ in more than the number of remaining objects. Otherwise each
// deleted object would cause a write.
bool worth_writing(const std::vector<core::NamespaceCondition>& before,
                   const std::vector<core::NamespaceCondition>& after);

}  // namespace shoal::controllers
