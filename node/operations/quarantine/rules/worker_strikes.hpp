#pragma once
// The strikes of a worker are not trusted. They may stop only the work that this worker does for
// its own pods. Pure.

#include "schema/base/result.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::quarantine {

// Returns the transaction that records the strike, without a hold; it is empty if a record covers
// the strike. Code::forbidden: the component or the object concerns others too.
Result<log::Transaction> record_worker_strike(const objects::View& view,
                                              const objects::Charge& charge);

// Whether a worker has a strike in the record, and a pod of that name is now on another node.
bool has_left_worker(const objects::View& view, const objects::QuarantineRecord& record);

}  // namespace shoal::quarantine
