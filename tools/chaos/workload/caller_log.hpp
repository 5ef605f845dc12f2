#pragma once
// CallerLog reads the log of the caller pods of one node (manifests.hpp), and converts its times to
// those of the run. Pure. Not thread safe. The lines are:
//
//   STARTED NUMBER NOW call TARGET ASKED ANSWERED EXIT_CODE [ERROR]
//   STARTED NUMBER NOW ran UID AT
//
// Times are the machine's uptime in seconds. STARTED identifies the container, and NUMBER counts
// its lines. No wall clock is used: a line is written before it arrives, so the smallest difference
// between arrival and NOW is the offset between the clocks, plus the shortest delay of the log.

#include <deque>
#include <string_view>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// A converted time may be later than the true one by this much.
inline constexpr Duration caller_time_error = 500ms;
// If more lines wait for the offset between the clocks, the oldest are dropped.
inline constexpr size_t caller_lines_held_max = 20'000;

// One line of the log: a call, or a report of the singleton.
struct CallerEvent {
  Uid ran;             // the instance of the singleton that ran at result.asked; empty for a call
  size_t target = 0;   // of a call: the index of its CallerTarget, or the ID of an endpoint
  ProbeResult result;  // without a node
  int status = 0;      // of HTTP, if the call has failed with one
};

class CallerLog {
 public:
  // Returns the events whose times are known now. Lines that are late are held back until it is
  // clear whether the log was delayed or the machine's clock stood still. Lines that were read
  // before, and lines of another form, are ignored.
  std::vector<CallerEvent> read(std::string_view line, Duration arrived);
  // The time of the last line that read() has returned.
  Moment read_until() const { return read_until_; }

 private:
  struct Line {
    Duration written{0};  // uptime, like the times of the event
    Duration lag{0};      // arrival minus `written`
    CallerEvent event;
  };
  // Returns the smallest lag of the newest lines, if they have had about the same lag for a while.
  std::optional<Duration> steady_lag() const;
  // Adjusts offset_ to the newest line. Returns false if it is not known for the held lines yet.
  bool update_offset();

  std::string container_;  // STARTED of the last line; all other members are about that container
  uint64_t number_ = 0;    // the highest NUMBER that was read
  // An uptime plus this offset is a time of the run. It is the smallest lag so far, but
  // grows slowly to allow for drift. Empty until the lag has been steady.
  std::optional<Duration> offset_;
  Duration offset_from_{0};  // the uptime up to which offset_ includes the drift
  std::deque<Line> held_;    // the lines whose times are not known yet, oldest first
  Moment read_until_;
};

// Joins the reports of the singleton's instances to periods in which they have provably run.
class Lifetimes {
 public:
  // Takes a report, and extends the instance's last period in `into` or appends a new one.
  void ran(const Uid& uid, const std::string& node, Duration at, std::vector<PodLifetime>& into);

 private:
  // A series of reports without a long silence.
  struct Open {
    Duration first{0};
    Duration last{0};
    // Its index in `into`. Empty while the series is too short to prove anything.
    std::optional<size_t> index;
  };
  std::map<Uid, Open> open_;  // the latest series of each instance
};

}  // namespace shoal::chaos
