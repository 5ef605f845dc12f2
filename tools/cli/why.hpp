#pragma once
// Lists the objects that a diagnosis needs, for `shoal why` and `shoal ui`.

#include "tools/cli/api_session.hpp"
#include "tools/operations/advice/why.hpp"

namespace shoal::cli {

// Sets `warning` if the user may not list some of the related kinds.
Result<advice::Diagnosis> ask_why(const GetBody& get, const schema::Kind& kind,
                                  const std::string& namespace_, const std::string& name,
                                  std::string& warning);

}  // namespace shoal::cli
