#pragma once
// FactTimes: since when facts about one primary object hold, by the clock of this process. Objects
// carry timestamps that other machines wrote by their own wall clocks; how long ago such a time was
// can't be told by subtracting it from ours. A FactTimes remembers instead when a look first saw
// the fact, on the monotonic clock. Pure; it is handed from one look at the object to the next.
//
// Bounded: what a look does not ask for is forgotten, unless it asked for nothing because it ended
// early. So there are never more facts than one look had reason to ask for.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/codec/mail/described.hpp"

namespace shoal::controllers {

// A timestamp of an object (api::Time; that header names another Duration).
template <class Time>
WallTime wall_of(const Time& stamp) {
  return WallTime(std::chrono::seconds(stamp.unix_s()));
}

class FactTimes {
 public:
  // `first_reconcile`: this process has not looked at the object before, so facts may be old.
  void begin_reconcile(WallTime now, MonoTime mono, bool first_reconcile);
  bool empty() const { return known_.empty() && now_known_.empty(); }

  // All return a time on the wall clock that begin_reconcile() was given: `now` minus the age of
  // the fact. `fact` must be unique within the object and change when the fact begins anew.

  // Counts from the first look that saw the fact.
  WallTime seen(const std::string& fact);
  // The same; at the first look at the object the fact is as old as its timestamp says.
  WallTime began(const std::string& fact, WallTime stamp);
  // For facts that earlier looks had no reason to ask for: the timestamp counts at first sight.
  WallTime stamped(const std::string& fact, WallTime stamp);

  // Since when a fact that seen() began holds; does not begin it. forget() ends it, also in a look
  // that asks for nothing else.
  std::optional<WallTime> known(const std::string& fact);
  void forget(const std::string& fact);
  // The facts of earlier looks with this prefix. Listing them does not keep them.
  std::vector<std::string> starting_with(const std::string& prefix) const;

 private:
  friend struct mail::Fields<FactTimes>;
  WallTime time_of(const std::string& fact, Duration age_at_first_sight);
  Duration age_of(WallTime stamp) const;

  WallTime now_{};
  MonoTime mono_{};
  bool first_reconcile_ = true;
  std::map<std::string, MonoTime> known_;      // by earlier looks
  std::map<std::string, MonoTime> now_known_;  // by this one
};

}  // namespace shoal::controllers
