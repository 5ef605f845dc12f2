#pragma once
// Decides when the silence of a peer is suspicious. Each side sends at least one message in every
// `interval`. Suspicion tracks the mean and the deviation of the gaps between messages, and
// suspects the peer after an unusually long gap. Pure: times are arguments. Each control connection
// has its own object.

#include "schema/base/time.hpp"

namespace shoal::link {

struct SuspicionOptions {
  Duration interval = 100ms;  // a heartbeat is sent if nothing else was sent for this long
  Duration floor = 300ms;     // a peer is never suspected earlier
  Duration ceiling = 2s;      // a peer is always suspected after this much silence
  double deviations = 6;      // tolerated excess over the mean gap, in mean deviations
};

class Suspicion {
 public:
  Suspicion(SuspicionOptions options, MonoTime now) : options_(options), last_(now) {}
  // Call this for every message. The delay is measured only for heartbeats and messages that
  // replace them, not for each message of a burst.
  void heard(MonoTime now, bool heartbeat);
  Duration silence(MonoTime now) const { return now - last_; }
  Duration threshold() const;
  bool suspected(MonoTime now, Duration allowance = {}) const {
    return silence(now) > threshold() + allowance;
  }

 private:
  SuspicionOptions options_;
  MonoTime last_;
  MonoTime last_heartbeat_{};
  double mean_ns_ = 0;
  double deviation_ns_ = 0;
};

}  // namespace shoal::link
