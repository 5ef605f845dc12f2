#pragma once
// A snapshot of the actors of a System as plain values, for `shoal tree`, the actors resource and
// the watchdog. Paths consist of the node's name and the ids of the actors:
// "n1/controllers/deployment".

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/runtime/supervision/recovery.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal {

enum class ActorState : uint8_t { starting, running, restarting, degraded, suspended };
std::string_view actor_state_name(ActorState state);

// One of the last messages that an actor handled before it crashed.
struct HandledMessage {
  std::string name;
  TraceId trace;
  MonoTime at;
};
constexpr size_t crash_messages_max = 16;

struct CrashReport {
  std::string path;
  std::string kind;
  uint64_t generation = 0;
  std::string reason;
  WallTime at;
  // Oldest first, at most crash_messages_max; the last one was being handled.
  std::vector<HandledMessage> last;
  bool quarantined = false;  // the message being handled was removed from the mailbox for good
};

struct ActorView {
  std::string path;
  std::string parent;  // "" for the root
  std::string kind;
  ActorState state = ActorState::starting;
  bool supervisor = false;
  uint64_t generation = 0;
  uint64_t restarts = 0;
  WallTime started{};
  size_t mailbox_depth = 0;
  Duration oldest_message{};     // how long the first message has waited; 0 if none waits
  Duration handling{};           // how long the current handler has been running; 0 if idle
  std::string handling_message;  // its name
  uint64_t handled = 0;
  uint64_t quarantined = 0;
  std::optional<CrashReport> last_crash;

  // Sums over all incarnations.
  Duration cpu_time{};      // of its handlers and its own threads; 0 in deterministic mode
  Duration handler_time{};  // of the handlers that have returned
  Duration wait_time{};     // how long the handled messages waited in the mailbox

  // These use System::true_clock().
  std::optional<Recovery> recovery;  // from the last death
  // When the current incarnation reached Milestone::started, and `working` or `idle`.
  std::optional<MonoTime> started_at, working_at;
};

}  // namespace shoal
