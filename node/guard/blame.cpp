#include "node/guard/blame.hpp"

#include <algorithm>

namespace shoal::guard {
namespace {

// Returns 0 unless this thread has caused most page faults.
int64_t growth_bytes(const MarkUsage& mark) {
  const int64_t own = mark.last.thread_faults - mark.first.thread_faults;
  const int64_t all = mark.last.process_faults - mark.first.process_faults;
  if (2 * own <= all) return 0;
  return mark.last.resident_bytes - mark.first.resident_bytes;
}

// Finds the thread with the highest cost, and its innermost mark that accounts for half of that.
template <class Cost>
std::optional<Culprit> costliest(const WorkTable& table, const Observations& observations,
                                 Failure failure, int64_t cost_min, Cost cost) {
  const auto& frames = observations.frames;
  uint32_t slot = 0, depth = 0;
  for (uint32_t at = 1; at < work_slots_max; ++at)
    if (cost(frames[at][0]) > cost(frames[slot][0])) slot = at;
  const int64_t total = cost(frames[slot][0]);
  if (total < cost_min) return std::nullopt;
  while (depth + 1 < work_depth_max && 2 * cost(frames[slot][depth + 1]) >= total) ++depth;
  return Culprit{&table.slots[slot].frames[depth].work, failure};
}

}  // namespace

// A process that is being killed reports less and less memory.
void MarkUsage::sample(const Usage& usage) {
  if (!sampled) first = last = usage;
  sampled = true;
  const int64_t resident_bytes = std::max(last.resident_bytes, usage.resident_bytes);
  last = usage;
  last.resident_bytes = resident_bytes;
}

bool Observations::follow(uint32_t slot, const WorkSlot& now) {
  const uint64_t before = frames[slot][0].serial;
  const uint32_t depth = now.depth.load();
  for (uint32_t at = 0; at < work_depth_max; ++at) {
    const uint64_t serial = at < depth ? now.frames[at].serial.load() : 0;
    if (frames[slot][at].serial != serial) frames[slot][at] = {serial};
  }
  return before != 0 && before == frames[slot][0].serial;
}

void Observations::sample(uint32_t slot, const Usage& usage) {
  for (MarkUsage& mark : frames[slot])
    if (mark.serial != 0) mark.sample(usage);
}

int64_t Observations::user_ns_max() const {
  int64_t most = 0;
  for (const auto& marks : frames) most = std::max(most, marks[0].user_ns());
  return most;
}

std::optional<Culprit> find_culprit(const WorkTable& table, const Observations& observations,
                                    const ProcessEnd& process_end) {
  if (const uint32_t crashed = table.crashed.load(); crashed != 0 && crashed <= work_slots_max) {
    const WorkSlot& slot = table.slots[crashed - 1];
    const uint32_t depth = std::min(slot.depth.load(), work_depth_max);
    if (depth > 0) return Culprit{&slot.frames[depth - 1].work, Failure::crash};
  }
  if (process_end.by_guard) {
    const auto stalled = costliest(table, observations, Failure::stall, process_end.bound_ns / 2,
                                   [](const MarkUsage& mark) { return mark.user_ns(); });
    // A thread that keeps allocating spends its time in the kernel, or waits for free memory.
    return stalled ? stalled
                   : costliest(table, observations, Failure::memory, blamed_growth_bytes_min,
                               growth_bytes);
  }
  if (!process_end.by_sigkill) return std::nullopt;
  return costliest(table, observations, Failure::memory, blamed_growth_bytes_min,
                   [&](const MarkUsage& mark) {
                     return process_end.oom_kills > mark.first.oom_kills ? growth_bytes(mark) : 0;
                   });
}

}  // namespace shoal::guard
