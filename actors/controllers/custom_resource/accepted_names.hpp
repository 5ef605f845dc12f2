#pragma once
// Decides which names a CustomResourceDefinition may use. Two definitions of one group cannot have
// the same names. Pure.

#include <string>
#include <vector>

#include "schema/kinds/apiextensions/apiextensions.hpp"

namespace shoal::controllers {

// The names that the other definitions of the group use.
struct NamesInUse {
  std::vector<std::string> resources;  // plural, singular and short names
  std::vector<std::string> kinds;      // kinds and kinds of lists
};

struct NamesDecision {
  apiextensions::CustomResourceDefinitionNames accepted;
  // The last conflict: for example KindConflict and `"Widget" is already in use`. Empty if all
  // names are accepted.
  std::string reason, message;
  bool all_accepted() const { return reason.empty(); }
};

// Names that were accepted before stay accepted.
NamesDecision decide_names(const apiextensions::CustomResourceDefinition& definition,
                           const NamesInUse& in_use);

}  // namespace shoal::controllers
