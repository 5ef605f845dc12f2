#pragma once
// Family is the interface between a node's actor "chaos" and the code that injects one family of
// faults. The actor keeps the ledger and the deadlines. For each fault, it calls
//
//   prepare, begin, observe (about every 100 ms), end
//
// and saves the ActiveFault in the ledger after each call. If shoald restarts, the new process
// calls adopt() in the place of prepare() and begin().
//
// Calls of one family run one at a time, outside of the threads of actors. They may block briefly,
// but must not use the data disk. A Family lives as long as the process, so it survives restarts of
// the actor. All times are those of system_clock(), which clock faults do not change. An effect
// should also stop by itself at `ends`, without a call of end(), wherever that is possible.

#include <map>
#include <optional>
#include <string>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/chaos/fault_types.hpp"

namespace shoal::chaos {

struct Evidence {
  // When the fault took effect. The actor sets it after begin(), unless the fault waits for a
  // *moment*, such as a message or a write.
  std::optional<MonoTime> triggered;
  std::map<std::string, int64_t> counters;  // totals, with names such as droppedPackets
  std::string summary;                      // for example "dropped 312 packets"
  bool effective = false;                   // the counters prove an effect
  bool completed = false;  // a fault that happens once has happened; the actor then calls end()
  bool operator==(const Evidence&) const = default;
};

struct ActiveFault {
  uint64_t id = 0;  // not 0, and unique among the faults in this node's ledger
  std::string name;
  // Valid, and with all defaults: node, percent, process, direction, period, clock, workers, the
  // pod's namespace and uid. `peers` lists at least one other member.
  live::FaultSpec spec;
  MonoTime armed;
  MonoTime ends;

  // Only these two may be changed by the family.
  Evidence evidence;
  std::string memo;  // what adopt() and end() need after a restart, such as a pid; at most 4 KiB
};

class Family {
 public:
  virtual ~Family() = default;

  // Checks that the target exists and that this machine can inject the fault. It may fill `memo`
  // and must change nothing else, because a dry run stops here. The user gets the error; use
  // refuse_field() if a field is the cause.
  virtual Status prepare(ActiveFault& fault) = 0;
  // Returns true if the fault may keep the answer to its own creation from reaching the client. The
  // actor then answers first, and calls begin() a moment later. Thread safe; must not block.
  virtual bool interrupts_answer(const live::FaultSpec&) const { return false; }
  // Injects the fault, or arms it if it has a moment. The ledger already contains the fault, so
  // this call may end or stop the process. After an error, the actor calls end().
  virtual Status begin(ActiveFault& fault) = 0;
  // Updates the evidence.
  virtual void observe(ActiveFault& fault) = 0;
  // Undoes the fault, and updates the evidence for the last time. Must succeed if the fault is
  // already undone or was never injected. After an error, the actor calls it again.
  virtual Status end(ActiveFault& fault) = 0;
  // An earlier process has called begin(). Takes the fault over, and injects it again if it has
  // vanished with that process, but never repeats a fault that happens once. `ends` may have
  // passed; then nothing must be injected, and end() follows. After an error, end() follows too.
  virtual Status adopt(ActiveFault& fault) = 0;
};

// Returns the error 422 for one field: refuse_field("spec.actor", "there is no actor n1/x").
inline Status refuse_field(std::string field, std::string why) {
  StatusDetails details;
  details.causes.push_back({"FieldValueInvalid", why, field});
  return Status(Code::invalid, field + ": " + why, std::move(details));
}

}  // namespace shoal::chaos
