#pragma once
// Decides when the silence of a peer is suspicious. Each side sends something in every `interval`,
// at least a heartbeat. The usual delay of these messages is measured, and a peer is suspected if
// it is silent for longer than that explains. Pure: times are arguments. One object for each
// control connection.

#include "schema/base/time.hpp"

namespace shoal::link {

struct SuspicionOptions {
  Duration interval = 100ms;  // a heartbeat is sent if nothing else was sent for this long
  Duration floor = 300ms;     // a peer is never suspected earlier
  Duration ceiling = 2s;      // tolerated delay, as a multiple of its mean deviation
  double deviations = 6;      // number of standard deviations of the delay that are tolerated
};

class Suspicion {
 public:
  Suspicion(SuspicionOptions options, MonoTime now) : options_(options), last_(now) {}
  // Call this for every message. The delay is measured only for heartbeats and messages that
  // replace them, not for each message of a burst.
  void heard(MonoTime now, bool heartbeat);
  Duration silence(MonoTime now) const { return now - last_; }
  Duration threshold() const;
  bool suspected(MonoTime now) const { return silence(now) > threshold(); }

 private:
  SuspicionOptions options_;
  MonoTime last_;
  MonoTime last_heartbeat_{};
  double mean_ns_ = 0;
  double deviation_ns_ = 0;
};

}  // namespace shoal::link
