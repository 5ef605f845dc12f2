#pragma once
// HealthBoard holds the latest check of each part of a node. A part must repeat its report, so one
// that hangs becomes `unknown` by itself. The board is not an actor, because it must answer while
// actors hang. Thread safe; nothing blocks.

#include <map>

#include "actors/cluster/rules/check.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/status.hpp"
#include "schema/base/time.hpp"

namespace shoal::node {

// Parts report at least every 10 s.
inline constexpr Duration check_age_max = std::chrono::seconds(30);
// An operation that has failed for a shorter time is `pending`, because a retry often succeeds.
inline constexpr Duration failure_patience = std::chrono::seconds(10);

class HealthBoard {
 public:
  // Announces a part, which is `pending` until its first report.
  void expect(cluster::Area area, const std::string& part, MonoTime now);
  void report(cluster::Check check, MonoTime now);
  // Reports the result of an operation that the part repeats.
  void report(cluster::Area area, const std::string& part, const Status& result, MonoTime now);

  // Returns a check for each part, sorted by name.
  std::vector<cluster::Check> checks(MonoTime now) const;

 private:
  struct Entry {
    cluster::Check check;
    MonoTime reported{};
    MonoTime succeeded{};  // the last success of its operation, or else its first report
  };

  mutable Mutex mutex_;
  // Only the code names parts, so no user can add one.
  std::map<std::string, Entry> parts_ GUARDED_BY(mutex_);
};

}  // namespace shoal::node
