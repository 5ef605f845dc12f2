#include "node/guard/fault_table.hpp"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <algorithm>

#include "node/guard/memory_folder.hpp"
#include "schema/base/fd.hpp"

namespace shoal::guard {
namespace {

int open_in_cgroup(const char* cgroup, const char* file, int flags) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%.*s/%s", int(sizeof Injection::frozen), cgroup, file);
  return open(path, flags | O_CLOEXEC);
}

bool cgroup_file_contains(const char* cgroup, const char* file, const char* wanted) {
  const Fd fd(open_in_cgroup(cgroup, file, O_RDONLY));
  if (!fd) return false;
  char text[256] = {};
  return read(fd.get(), text, sizeof text - 1) > 0 && strstr(text, wanted) != nullptr;
}

bool freeze_the_same(const Injection& a, const Injection& b) {
  return a.frozen[0] != 0 && strncmp(a.frozen, b.frozen, sizeof a.frozen) == 0;
}

}  // namespace

bool set_frozen(const char* cgroup, bool frozen) {
  const char* value = frozen ? "FROZEN" : "THAWED";
  Fd fd(open_in_cgroup(cgroup, "freezer.state", O_WRONLY));
  if (!fd) {
    value = frozen ? "1" : "0";
    fd.reset(open_in_cgroup(cgroup, "cgroup.freeze", O_WRONLY));
  }
  return fd && write(fd.get(), value, strlen(value)) > 0;
}

bool Injection::stops(const ProcessId& process) const {
  return process.pid != 0 && std::ranges::count(stopped, process) > 0;
}

bool Injection::overlaps(const Injection& other) const {
  return freeze_the_same(*this, other) ||
         std::ranges::any_of(stopped, [&](const ProcessId& each) { return other.stops(each); });
}

void FaultTable::Entry::observe() {
  for (uint32_t at = 0; at < stopped_processes_max; ++at) {
    if (seen_stopped[at]) continue;
    const auto state = state_of(injection.stopped[at]);
    if (state && state->stopped) seen_stopped[at] = true;
  }
  if (injection.frozen[0] == 0 || seen_frozen) return;
  if (cgroup_file_contains(injection.frozen, "freezer.state", "FROZEN") ||
      cgroup_file_contains(injection.frozen, "cgroup.events", "frozen 1"))
    seen_frozen = true;
}

FaultTable::Entry* FaultTable::add(const Injection& injection) {
  Entry* oldest = nullptr;
  for (Entry& entry : entries)
    if (!entry.active && (!oldest || entry.undone_ns < oldest->undone_ns)) oldest = &entry;
  if (!oldest) return nullptr;
  oldest->guard_prepared = oldest->seen_frozen = false;
  for (auto& seen : oldest->seen_stopped) seen = false;
  oldest->undone_ns = 0;
  oldest->injection = injection;
  oldest->active = true;
  return oldest;
}

FaultTable::Entry* FaultTable::find(uint64_t fault, int64_t deadline_ns) {
  for (Entry& entry : entries)
    if (entry.injection.fault == fault && entry.injection.deadline_ns == deadline_ns) return &entry;
  return nullptr;
}

bool FaultTable::overlaps(const Injection& injection) const {
  return std::ranges::any_of(entries, [&](const Entry& each) {
    return each.active && each.injection.overlaps(injection);
  });
}

// The entry stays active until the end, in case this process is killed halfway.
bool FaultTable::undo(Entry& entry, int64_t now_ns) {
  const Injection& injection = entry.injection;
  const auto held_by_another = [&](const auto& holds) {
    return std::ranges::any_of(entries, [&](const Entry& other) {
      return &other != &entry && other.active && holds(other.injection);
    });
  };
  if (entry.active) entry.observe();
  const bool thawed =
      injection.frozen[0] == 0 ||
      held_by_another([&](const Injection& other) { return freeze_the_same(injection, other); }) ||
      set_frozen(injection.frozen, false) || errno == ENOENT || errno == ENODEV;
  for (const ProcessId& process : injection.stopped)
    if (!held_by_another([&](const Injection& other) { return other.stops(process); }))
      send_signal(process, SIGCONT);
  if (!thawed) return false;
  if (entry.undone_ns == 0) entry.undone_ns = now_ns;
  entry.active = false;
  return true;
}

void FaultTable::enforce(int64_t due_ns, int64_t now_ns) {
  for (Entry& entry : entries) {
    if (!entry.active) continue;
    if (entry.injection.deadline_ns <= due_ns)
      undo(entry, now_ns);
    else
      entry.observe();
  }
}

void FaultTable::prepare_for_stop(const ProcessId& guard, SignalTimer& timer) {
  for (Entry& entry : entries)
    if (entry.active && !entry.guard_prepared && entry.injection.stops(guard))
      entry.guard_prepared = timer.set(SIGCONT, entry.injection.deadline_ns);
}

bool FaultTable::stops(const ProcessId& process) const {
  return std::ranges::any_of(
      entries, [&](const Entry& each) { return each.active && each.injection.stops(process); });
}

bool FaultTable::has_killed(const ProcessId& process) const {
  return process.pid != 0 && std::ranges::any_of(entries, [&](const Entry& each) {
           return each.injection.killed == process;
         });
}

FaultTable* map_faults(const char* file) {
  return static_cast<FaultTable*>(map_until_reboot(file, sizeof(FaultTable)));
}

}  // namespace shoal::guard
