#pragma once
// TimedNetwork: a Network with simulated time. Ticks, messages, saves and wake-ups happen at a
// certain millisecond. Each link delivers its messages in order, as a connection does, and the seed
// determines all delays. Deterministic; not thread safe.

#include <functional>

#include "schema/base/random.hpp"
#include "storage/raft/testing/network.hpp"

namespace shoal::raft::testing {

class TimedNetwork {
 public:
  struct Delays {
    int message_max = 5;  // upper limit in ms; the lower limit is 0
    int save_max = 5;     // upper limit in ms; the lower limit is 0
  };
  static constexpr int tick_ms = 25;

  // Creates members 1..size, all voters, with the same timeouts in ticks as real replicas.
  TimedNetwork(int size, uint64_t seed, Delays delays);
  TimedNetwork(const TimedNetwork&) = delete;  // pending actions hold a pointer to this object

  Network& network() { return network_; }
  int now() const { return now_; }  // in ms
  void run_for(int ms);

  void campaign(MemberId id);
  void kill(MemberId id) { network_.crash(id); }
  void restart_at(MemberId id, int after);
  // After `after` ms, `id` learns that its link to `peer` is closed and refuses a reconnect.
  void refuse_at(MemberId id, MemberId peer, int after);
  bool propose(MemberId id, const std::string& text);
  void at(int after, std::function<void()> act);

  // The running member that leads and has committed an entry in its term; 0: none.
  MemberId working_leader();
  Term highest_term();

 private:
  void input(MemberId id, const std::function<void(Raft&)>& act);
  void turn(MemberId id);  // schedules what the member's Ready asks for
  void tick(MemberId id);

  Network network_;
  Random random_;
  Delays delays_;
  int now_ = 0;
  uint64_t next_ = 0;  // keeps simultaneous actions in order
  std::map<std::pair<int, uint64_t>, std::function<void()>> agenda_;  // by time and order
  // When the last message of a link arrives.
  std::map<std::pair<MemberId, MemberId>, int> link_free_;
  std::map<MemberId, int> disk_free_;
  std::map<MemberId, uint64_t> wake_seen_;
  std::map<MemberId, size_t> saves_seen_;
};

}  // namespace shoal::raft::testing
