#pragma once
// FactTimes records how long facts about one primary object have held, by the clock of this
// process. Timestamps in objects come from the wall clocks of other machines, so their age cannot
// be computed from the local clock. FactTimes instead records when a reconcile first saw a fact, on
// the monotonic clock. Pure; it is passed from one reconcile of the object to the next.
//
// Its size is bounded: a reconcile drops the facts that it does not ask for, unless it ends early
// and asks for none.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/codec/mail/described.hpp"

namespace shoal::controllers {

// Converts an api::Time. It is a template because the header of that type declares another
// Duration.
template <class Time>
WallTime wall_of(const Time& stamp) {
  return bounded_wall(stamp.unix_s());
}

class FactTimes {
 public:
  // `first_reconcile`: this process has not reconciled the object before, so facts may be old.
  void begin_reconcile(WallTime now, MonoTime mono, bool first_reconcile);
  bool empty() const { return known_.empty() && now_known_.empty(); }

  // The following functions return `now` of begin_reconcile() minus the age of the fact. `fact`
  // must be unique within the object, and must change when the fact begins again.

  // Counts from the first reconcile that saw the fact.
  WallTime seen(const std::string& fact);
  // Like seen(), but the first reconcile of the object takes the age from the timestamp.
  WallTime began(const std::string& fact, WallTime stamp);
  // Takes the age from the timestamp whenever the fact is new. Use it for facts that earlier
  // reconciles had no reason to ask for.
  WallTime stamped(const std::string& fact, WallTime stamp);

  // Returns since when a fact has held, without recording a new one. forget() ends a fact, also in
  // a reconcile that asks for nothing else.
  std::optional<WallTime> known(const std::string& fact);
  void forget(const std::string& fact);
  // Returns the facts of earlier reconciles with this prefix. Listing them does not keep them.
  std::vector<std::string> starting_with(const std::string& prefix) const;

 private:
  friend struct mail::Fields<FactTimes>;
  WallTime time_of(const std::string& fact, Duration age_at_first_sight);
  Duration age_of(WallTime stamp) const;

  WallTime now_{};
  MonoTime mono_{};
  bool first_reconcile_ = true;
  std::map<std::string, MonoTime> known_;      // from earlier reconciles
  std::map<std::string, MonoTime> now_known_;  // by this one
};

}  // namespace shoal::controllers
