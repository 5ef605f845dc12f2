#pragma once
// shoald's access to the table of injections that it shares with its guard
// (node/guard/fault_table.hpp). Thread safe.

#include "actors/chaos/faults/family.hpp"
#include "node/guard/fault_table.hpp"

namespace shoal::chaos {

using InjectionEntry = guard::FaultTable::Entry;

// `frozen` is the folder of a cgroup, or empty.
Result<guard::Injection> injection_for(const ActiveFault& fault, const std::string& frozen);
// Refuses an injection if there is no guard, or if another fault holds one of its targets.
Status check_injection(const guard::Injection& injection);
// Checks and records an injection, and freezes its cgroup. The caller sends the signals.
Result<InjectionEntry*> start_injection(guard::Injection injection);
// Returns null if the fault was never started. Otherwise, also sets when it was triggered.
InjectionEntry* find_injection(ActiveFault& fault);
Status undo_injection(ActiveFault& fault);
// Returns how long the injection has been in effect.
int64_t millis_in_effect(const InjectionEntry& entry);

// These convert a process to and from the text in the memo of a fault.
std::string to_memo(const guard::ProcessId& process);
guard::ProcessId process_in_memo(std::string_view text);

}  // namespace shoal::chaos
