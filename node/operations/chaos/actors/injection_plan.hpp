#pragma once
// Translates between the API of faults and the actor runtime. Pure.

#include "actors/chaos/faults/family.hpp"
#include "actors/runtime/supervision/injection.hpp"

namespace shoal::chaos {

// Refuses a fault that cannot have its effect. `target` is null if there is no such actor.
Status check_actor_fault(const live::FaultSpec& spec, const ActorView* target);

// The result has no on_trigger.
InjectionSpec plan_injection(const ActiveFault& fault, bool of_supervisor);

bool happens_once(Effect effect);

// `earlier` is the evidence that previous processes have collected for this fault.
Evidence evidence_of(const InjectionSpec& spec, const InjectionReport& report,
                     const Evidence& earlier);

// The evidence of a fault that happens once and was triggered in an earlier process. `actor` is the
// fault's target in this process, or null.
Evidence evidence_after_restart(Effect effect, const Trigger& trigger, const ActorView* actor,
                                const Evidence& earlier);

}  // namespace shoal::chaos
