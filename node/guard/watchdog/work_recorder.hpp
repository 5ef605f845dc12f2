#pragma once
// Records the WorkMarks of this process in a WorkTable. A handler for fatal signals notes which
// thread has caused the signal; the guard then charges that thread's object. An exception that
// leaves a mark becomes a strike at once.

#include <string>
#include <string_view>
#include <vector>

#include "node/guard/work_table.hpp"
#include "schema/actor/notifier.hpp"

namespace shoal::guard {

// Simulates bugs that certain objects trigger, for tests of whole processes. A file on the node
// has one line for each fault:
//   crash|abort|overflow|spin|allocate|throw COMPONENT KEY-PREFIX
// It is read once. Work on matching objects then fails for as long as the file exists. Thread safe.
class WorkFaults {
 public:
  explicit WorkFaults(std::string file);  // empty: no faults
  void inject(std::string_view component, std::string_view key) const;

 private:
  struct Fault {
    std::string action, component, key_prefix;
  };
  const std::string file_;
  std::vector<Fault> faults_;
};

// Call this once, before the first thread starts. `fault_file` is for WorkFaults.
void record_work(WorkTable& table, const std::string& fault_file);

// Returns null before record_work().
WorkTable* recorded_work();

// `reviewer` is notified whenever an exception has become a strike. Thread safe.
void report_strikes_to(Notifier reviewer);

}  // namespace shoal::guard
