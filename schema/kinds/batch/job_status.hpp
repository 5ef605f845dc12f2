#pragma once
// Rules for the status of a Job, which other controllers write if the Job has managedBy. Pure.

#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

// Reports only the violations that the old status did not have.
void validate_job_status(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors);

}  // namespace shoal
