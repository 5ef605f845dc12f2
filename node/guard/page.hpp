#pragma once
// A memory page that shoald shares with its guard, as a mapped file on a tmpfs (memory_folder.hpp).
// It contains what the guard has to know when shoald is dead, stopped or hangs in a loop. shoald
// updates it for every message, without locks or allocation; the guard reads it regularly. Readers
// must not trust the content, because shoald may have died during an update. They therefore limit
// counts and the length of texts.
//
// Layout version 3. Times are CLOCK_BOOTTIME in nanoseconds.

#include <atomic>
#include <cstdint>
#include <string_view>

#include "node/guard/work_table.hpp"

namespace shoal::guard {

inline constexpr uint32_t page_magic = 0x53474431;  // "SGD1"
inline constexpr uint32_t page_version = 3;
// One for each worker thread; further threads are not watched.
inline constexpr uint32_t slots_max = 64;
inline constexpr size_t actor_bytes_max = 104;

// The current activity of one worker thread. Only that thread writes it.
struct Slot {
  std::atomic<int64_t> since_ns;  // 0: handles no message
  uint64_t message_id;
  // The actor's path, ends with a zero byte; the beginning of long paths is cut off.
  char actor[actor_bytes_max];

  void begin(std::string_view actor_path, uint64_t message, int64_t now_ns);
  void end() { since_ns.store(0, std::memory_order_release); }
};

struct Page {
  uint32_t magic;
  uint32_t version;
  std::atomic<uint32_t> incarnation;  // number of the current shoald, counted by the guard from 1
  // The time that shoald may need to stop its pods after SIGPWR; 0: not set.
  std::atomic<uint32_t> shutdown_s;
  std::atomic<uint64_t> heartbeat;  // incremented by shoald; 0: the watchdog is off
  Slot slots[slots_max];
  WorkTable work;

  void beat() { heartbeat.fetch_add(1, std::memory_order_relaxed); }
};

static_assert(std::atomic<int64_t>::is_always_lock_free);

// Maps the page's file. `create` creates it, filled with zeros. Returns null, with the reason in
// errno, if this fails or if the file has another version. The page stays mapped until the process
// ends.
Page* map_page(const char* file, bool create);

int64_t boot_now_ns();

// Environment variables that the guard sets for shoald.
inline constexpr const char* page_variable = "SHOAL_GUARD_PAGE";  // path of the page's file
// Number of a file descriptor that becomes readable (end of file) when the guard ends. shoald then
// replaces itself with a new guard that has the same arguments (it executes the shoal-guard next to
// its own program). Pods keep running, and the node is without a guard only for this moment.
inline constexpr const char* alive_variable = "SHOAL_GUARD_ALIVE";

}  // namespace shoal::guard
