#pragma once
// LeaseElection decides whether this node owns an API address that a command moves, and when it
// runs that command. The owner is the holder of a Lease, so the nodes need no shared Ethernet. See
// docs/internals/api-address.md. Pure.

#include <optional>

#include "schema/base/time.hpp"

namespace shoal::network {

class LeaseElection {
 public:
  struct Seen {
    uint64_t revision = 0;     // of the Lease; 0: it does not exist
    bool holds = false;        // this node is its holder
    bool own_write = false;    // it is as the last claim of this process has written it
    bool holder_live = false;  // it has a holder that is neither dead nor stands back
    bool fit = false;          // this node could serve the clients of the address
  };
  // `claim` also renews the Lease. A step is repeated until the Lease shows its result.
  enum class Step : uint8_t { wait, claim, release, run_command };
  enum class Outcome : uint8_t { succeeded, failed, timed_out };

  // If this node does not hold the Lease, the caller must kill a command that still runs.
  Step next(const Seen& seen, MonoTime now);
  void command_ended(Outcome outcome, MonoTime now);

  // Whether the command has succeeded since this node got the Lease.
  bool has_address() const { return moved_; }
  // Whether this node has renewed the Lease recently. Otherwise it may have a successor.
  bool is_confirmed(MonoTime now) const;

 private:
  Step next_as_standby(const Seen& seen, MonoTime now);
  Step claim(MonoTime now);

  std::optional<uint64_t> revision_;      // of the Lease at the last step
  MonoTime changed_{};                    // when this node first saw that revision
  std::optional<MonoTime> claimed_;       // when it first tried to replace that revision
  std::optional<MonoTime> confirmed_;     // claimed_ of its last claim that was committed
  std::optional<MonoTime> vacant_since_;  // the Lease has had no live holder since then
  int lost_turns_ = 0;  // how often in a row this node has given up, because its command failed
  // These count only while this node holds the Lease.
  bool running_ = false, moved_ = false;
  int failures_ = 0;         // of the command, in a row
  MonoTime due_{};           // of its next run
  Duration repeat_after_{};  // the last pause after a success
};

}  // namespace shoal::network
