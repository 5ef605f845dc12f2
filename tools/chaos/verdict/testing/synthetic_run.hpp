#pragma once
// Generates the record of a run on a correct cluster of the nodes n1, n2 and n3. Tests add faults
// and change records to make it wrong. Pure.

#include <functional>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// Returns a completed run without faults. Its overlapping calls arrive every `pace`, and some get
// no answer. It has two watches, four samples a second, and a probe of the Service from n1.
Run synthetic_run(Duration length, Duration pace = 50ms, uint64_t seed = 1);

// Adds a fault that began at once, had an effect and ended at its deadline.
FaultRecord& add_fault(Run& run, std::string type, std::string node, Duration from, Duration to);

// Changes the state of a node in all samples of the period [from, to).
void change_node(Run& run, const std::string& node, Duration from, Duration to,
                 const std::function<void(NodeState&)>& change);
void mark_dead(NodeState& state);

// Makes the attempts of the period [from, to) fail.
void fail_attempts(ProbeRecord& probe, Duration from, Duration to);

// Passes each record to `keep`, which may change it. Removes those for which it returns false.
template <class Record>
void rewrite(PackedList<Record>& list, auto&& keep) {
  PackedList<Record> kept;
  for (size_t i = 0; i < list.size(); ++i)
    if (Record record = list[i]; keep(record)) kept.push_back(record);
  list = std::move(kept);
}

}  // namespace shoal::chaos
