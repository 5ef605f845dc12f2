#pragma once
// The part of the guard's page (page.hpp) that tells which stored object each thread of shoald
// works on, and which objects were charged with a failure. It needs no disk, and survives shoald.

#include <atomic>
#include <cstdint>
#include <string_view>

namespace shoal::guard {

// Work beyond these limits is not recorded.
inline constexpr uint32_t work_slots_max = 64;  // threads that work on an object at the same time
inline constexpr uint32_t work_depth_max = 4;   // nested marks of a thread
inline constexpr uint32_t strikes_max = 32;     // strikes that are not replicated yet

struct Work {
  char component_text[64];
  char key_text[584];  // fits the longest key of an API object

  void set(std::string_view component, std::string_view key);
  std::string_view component() const;
  std::string_view key() const;
};

// Only the thread that has claimed a slot writes it.
struct alignas(64) WorkSlot {
  struct Frame {
    std::atomic<uint64_t> serial;  // differs for each mark in this slot; never 0
    Work work;
  };
  std::atomic<int32_t> thread;  // 0: the slot is free
  std::atomic<uint32_t> depth;  // the frames in use, from the outermost mark
  uint64_t serials;
  Frame frames[work_depth_max];
};

enum class Failure : uint8_t { crash, stall, memory, exception };

struct StrikeEntry {
  static constexpr uint64_t unused = 0, being_written = 1;
  std::atomic<uint64_t> id;
  Failure failure;
  Work work;

  bool is_valid() const { return id.load() > being_written; }
};

struct WorkTable {
  std::atomic<uint32_t> crashed;  // 1 + the slot whose thread has caused a fatal signal; 0: none
  WorkSlot slots[work_slots_max];
  // shoald frees an entry when the replicated state contains it.
  StrikeEntry strikes[strikes_max];

  // Returns false if the table is full. The id is derived from `now_ns`. Thread safe.
  bool add_strike(const Work& work, Failure failure, int64_t now_ns);
  // Forgets the work of a process that has ended, and keeps its strikes.
  void clear_work();
};

}  // namespace shoal::guard
