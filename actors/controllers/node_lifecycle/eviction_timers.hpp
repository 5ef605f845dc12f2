#pragma once
// EvictionTimers counts for how long a node has had a taint or a stall, also across moves and
// restarts of the controller. Clocks of different machines cannot be compared, so the host counts
// with its monotonic clock and saves the counts in an annotation of the Node. The next host
// continues from there. A timer therefore loses time in a move, but never gains any. Pure.
//
// A new host that has recently started, or was without a leader, cannot tell whether the whole
// cluster had an outage. It assumes so and restarts the timers, each at most timer_restarts_max
// times.

#include <map>
#include <optional>
#include <string>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers {

// The annotation has three words for each timer: its name, its seconds, and how often new hosts
// have restarted it.
inline constexpr std::string_view eviction_timers_annotation = "shoal.dev/eviction-timers";
inline constexpr int timer_restarts_max = 3;
// The time between two saves doubles from the first value to the second.
inline constexpr std::chrono::seconds timer_save_gap_min{5}, timer_save_gap_max{20};

class EvictionTimers {
 public:
  // Construct one in each reconcile. A timer ends when a reconcile does not ask for it.
  EvictionTimers(const core::Node& node, const Inputs& inputs);

  enum class AfterOutage : uint8_t { continues, restarts };
  // Returns when the timer began, by the clock of Inputs::now. The name must have no spaces.
  WallTime since(const std::string& name, AfterOutage rule);

  // Updates the annotation if necessary, and returns when to call this again. Progress is saved
  // only if `awaited` is true, which means that a pod waits for a timer.
  std::optional<WallTime> save(bool awaited, meta::ObjectMeta& metadata) const;

 private:
  struct Count {
    std::chrono::seconds elapsed{};
    int restarts = 0;
  };
  using Counts = std::map<std::string, Count>;
  struct Running {
    WallTime since;
    Count inherited;
  };
  static Counts parse(const std::string& text);
  static std::string format(const Counts& counts);
  Count saved(const std::string& name) const;
  Count inherit(const std::string& name, AfterOutage rule) const;
  bool has_leader() const { return inputs_.leader_since != WallTime::max(); }

  const Inputs& inputs_;
  Counts saved_;
  bool is_new_host_ = false;
  std::map<std::string, Running> running_;
};

}  // namespace shoal::controllers
