#pragma once
// Converts what a node reports about a fault into the record of a run. Pure.

#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// Returns the record of a fault whose request is about to be sent.
FaultRecord new_fault_record(const std::string& name, const FaultTarget& target, Duration now);

// Returns when the fault was armed, on the run's clock. The node's wall clock gives an estimate,
// which is clamped to the time between the request and the first answer. The clocks of the two
// machines therefore need not agree.
Duration armed_time(const FaultRecord& record, const live::FaultStatus& status, Duration answered,
                    WallTime run_started);

// `armed` is the result of armed_time(), and `asked` is when the request for this status was sent.
void update_fault_record(FaultRecord& record, const live::FaultStatus& status, Duration armed,
                         Duration asked);

// Returns the evidence of a fault that is over, or why there is none.
std::string fault_result_text(const FaultRecord& record);

}  // namespace shoal::chaos
