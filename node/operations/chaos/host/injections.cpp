#include "node/operations/chaos/host/injections.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <sstream>

#include "node/guard/page.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::chaos {
namespace {

// Returns null without a guard.
guard::FaultTable* shared_table() {
  static guard::FaultTable* const table = [] {
    const char* file = getenv(guard::faults_variable);
    return file && getenv(guard::page_variable) ? guard::map_faults(file) : nullptr;
  }();
  return table;
}

Status overlap_error() {
  return {Code::conflict,
          "another fault has already stopped or frozen this target; wait for its end or delete it"};
}

}  // namespace

Result<guard::Injection> injection_for(const ActiveFault& fault, const std::string& frozen) {
  guard::Injection injection;
  injection.fault = fault.id;
  injection.deadline_ns = fault.ends.time_since_epoch().count();
  if (frozen.copy(injection.frozen, sizeof injection.frozen - 1) < frozen.size())
    return Status(Code::invalid, "the name of the cgroup " + frozen + " is too long");
  return injection;
}

Status check_injection(const guard::Injection& injection) {
  if (!shared_table())
    return refuse_field("spec.type",
                        "this fault needs shoal-guard, which ends it if shoald cannot; restart the "
                        "node without --no-guard");
  return shared_table()->overlaps(injection) ? overlap_error() : Status();
}

// Serializes the check for overlaps and the addition. The table itself is shared with the guard.
static Mutex adding_injection;

Result<InjectionEntry*> start_injection(guard::Injection injection) EXCLUDES(adding_injection) {
  const Lock lock(adding_injection);
  SHOAL_TRY(check_injection(injection));
  injection.began_ns = guard::boot_now_ns();
  InjectionEntry* entry = shared_table()->add(injection);
  if (!entry)
    return Status(Code::too_many_requests,
                  fmt::format("{} faults hold processes or pods of this node; delete some",
                              guard::injections_max));
  if (injection.frozen[0] != 0 && !guard::set_frozen(injection.frozen, true))
    return Status(Code::internal,
                  shim::with_errno(std::string("cannot freeze ") + injection.frozen));
  return entry;
}

InjectionEntry* find_injection(ActiveFault& fault) {
  if (!shared_table()) return nullptr;
  InjectionEntry* entry = shared_table()->find(fault.id, fault.ends.time_since_epoch().count());
  if (entry) fault.evidence.triggered = MonoTime(Duration(entry->injection.began_ns));
  return entry;
}

// The guard may have undone the entry before its effects were caused, so this repeats it.
Status undo_injection(ActiveFault& fault) {
  InjectionEntry* entry = find_injection(fault);
  if (!entry || shared_table()->undo(*entry, guard::boot_now_ns())) return {};
  return {Code::internal, std::string("cannot thaw the cgroup ") + entry->injection.frozen};
}

int64_t millis_in_effect(const InjectionEntry& entry) {
  const int64_t undone_ns = entry.undone_ns;
  return ((undone_ns ? undone_ns : guard::boot_now_ns()) - entry.injection.began_ns) / 1'000'000;
}

std::string to_memo(const guard::ProcessId& process) {
  return fmt::format("{} {}", process.pid, process.start_ticks);
}

guard::ProcessId process_in_memo(std::string_view text) {
  guard::ProcessId process;
  std::istringstream words{std::string(text)};
  return words >> process.pid >> process.start_ticks ? process : guard::ProcessId();
}

}  // namespace shoal::chaos
