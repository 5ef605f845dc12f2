#pragma once
// Admits one drafted write with the code of the API server. Pure. Not for other modules.

#include "actors/controllers/decision/draft_builder.hpp"

namespace shoal::decision {

// Also checks the permissions for changed owner references; `primary_uid` needs none. The caller of
// `context` is the controller's.
Result<api::PlannedWrite> admit_draft(const Access& access, api::WriteContext context,
                                      const Draft& draft, const std::string& primary_uid);

}  // namespace shoal::decision
