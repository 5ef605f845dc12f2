#pragma once
// Records the WorkMarks of this process in a WorkTable. A handler for fatal signals notes which
// thread has caused the signal; the guard then charges that thread's object. An exception that
// leaves a mark becomes a strike at once.

#include <string>

#include "node/guard/work_table.hpp"
#include "schema/actor/notifier.hpp"

namespace shoal::node {

// Call this once, before the first thread starts. `fault_file` is for WorkFaults.
void record_work(guard::WorkTable& table, const std::string& fault_file);

// Returns null before record_work().
guard::WorkTable* recorded_work();

// `reviewer` is notified whenever an exception has become a strike. Thread safe.
void report_strikes_to(Notifier reviewer);

}  // namespace shoal::node
