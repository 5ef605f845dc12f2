#include "node/network/api_address/rules/lease_election.hpp"

#include "schema/base/backoff.hpp"

namespace shoal::network {
namespace {

// The death of a holder does not wait for the expiry, which is for one that no longer takes part.
constexpr Duration renew_lease_after = 10s, lease_expiry = 30s;
// A node that is cut off must not take the address back, so each run follows a renewal.
constexpr Duration confirmation_age_max = 3s;
constexpr int command_attempts_max = 3;
constexpr Duration command_pause_max = 60s;
// A late call of the former owner can undo a move, so the command is repeated.
constexpr Duration first_repetition = 60s, repetition_gap_max = 600s;

}  // namespace

LeaseElection::Step LeaseElection::next(const Seen& seen, MonoTime now) {
  if (revision_ != seen.revision) {
    revision_ = seen.revision;
    changed_ = now;
    if (seen.own_write && claimed_) confirmed_ = claimed_;
    claimed_.reset();
  }
  if (!seen.holds) return next_as_standby(seen, now);
  vacant_since_.reset();
  if (!seen.fit || (!moved_ && failures_ >= command_attempts_max)) return Step::release;
  if (!confirmed_ || now - *confirmed_ >= renew_lease_after) return claim(now);
  if (running_ || now < due_) return Step::wait;
  if (now - *confirmed_ > confirmation_age_max) return claim(now);
  running_ = true;
  return Step::run_command;
}

LeaseElection::Step LeaseElection::next_as_standby(const Seen& seen, MonoTime now) {
  if (!moved_ && failures_ >= command_attempts_max) ++lost_turns_;
  running_ = moved_ = false;
  failures_ = 0;
  due_ = now;
  repeat_after_ = {};
  confirmed_.reset();
  if (seen.holder_live && now - changed_ < lease_expiry) {
    vacant_since_.reset();
    return Step::wait;
  }
  if (!vacant_since_) vacant_since_ = now;
  // A node whose command has failed lets the others go first.
  const Duration delay =
      lost_turns_ == 0 ? Duration() : exponential_backoff(2s, command_pause_max, lost_turns_);
  return seen.fit && now - *vacant_since_ >= delay ? claim(now) : Step::wait;
}

LeaseElection::Step LeaseElection::claim(MonoTime now) {
  if (!claimed_) claimed_ = now;
  return Step::claim;
}

void LeaseElection::command_ended(Outcome outcome, MonoTime now) {
  running_ = false;
  if (outcome == Outcome::succeeded) {
    moved_ = true;
    failures_ = lost_turns_ = 0;
    repeat_after_ = next_backoff(first_repetition, repetition_gap_max, repeat_after_);
    due_ = now + repeat_after_;
    return;
  }
  // Clients have waited long enough for a command that hangs.
  failures_ += outcome == Outcome::timed_out ? command_attempts_max : 1;
  due_ = now + exponential_backoff(1s, command_pause_max, failures_);
}

bool LeaseElection::is_confirmed(MonoTime now) const {
  return confirmed_ && now - *confirmed_ < 2 * renew_lease_after;
}

}  // namespace shoal::network
