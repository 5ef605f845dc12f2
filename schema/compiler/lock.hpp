#pragma once
// The layout lock: a file with one line for each field. It prevents changes to the schema that
// would change the meaning of stored data. New fields add a line; removing or changing a line is
// refused. Pure. Example of a line:
//
//   core.Pod.spec @1 structure single pointer 1 proto 2 core::PodSpec

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/compiler/model.hpp"

namespace shoal::schema::compiler {

// Returns the lines of all fields, sorted.
std::string lock_text(const std::vector<FileModel>& files);

struct LockCheck {
  std::vector<std::string> errors;  // each names the field and says what to do
  bool grown = false;               // there are new fields, which are not yet in the lock
};
LockCheck check_lock(std::string_view locked, std::string_view current);

}  // namespace shoal::schema::compiler
