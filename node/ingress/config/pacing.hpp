#pragma once
// Decides when a change may reload HAProxy. Only so many replaced processes can finish their
// connections, so each namespace has a quota of them; see docs/internals/ingress.md. Pure.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "schema/base/time.hpp"

namespace shoal::haproxy {

// Two payers are not namespaces. The first has no quota, so it stands only for causes that a single
// tenant cannot repeat. The second stands for causes that cannot be traced to an object.
inline constexpr const char *cluster_payer = "", *unknown_payer = "?";

// A process counts only while it drains. It is young until `drain_min` after its replacement.
class ReloadPacer {
 public:
  static constexpr Duration drain_min = std::chrono::hours(1), drain_max = std::chrono::hours(24);
  // A payer whose reloads have left as many processes as its quota waits until `slow_every` after
  // the last reload of any payer, which has included its earlier changes. All others wait for at
  // most `wait_max`, and only if there are many young processes.
  static constexpr size_t quota = 24, quota_of_unknown = 4, young_max = 32;
  static constexpr Duration slow_every = std::chrono::hours(1), wait_max = std::chrono::minutes(2);
  // With this many, one is old enough to be killed. One namespace cannot leave so many.
  static constexpr size_t draining_max = young_max + drain_min / wait_max + 2;
  static_assert(quota + quota_of_unknown + drain_max / slow_every <= draining_max * 7 / 8);

  explicit ReloadPacer(size_t share_max = young_max) : share_max_(share_max) {}

  // Takes the serial numbers of all processes that drain.
  void set_draining(std::set<uint64_t> processes);
  // Returns the one of these payers that pays for a reload now, or nothing if it must wait.
  std::optional<std::string> payer(const std::set<std::string>& names, MonoTime now) const;
  // Like set_draining(), after a reload. Charges the processes that are new.
  void charge(const std::string& payer, std::set<uint64_t> processes, MonoTime now);

 private:
  struct Charge {
    std::string payer;
    MonoTime time;
  };
  struct Total {
    size_t all = 0, young = 0;
    MonoTime newest{};
  };
  Total total_of(const std::string* payer, MonoTime now) const;  // null: of all payers

  size_t share_max_;
  std::set<uint64_t> draining_;
  std::map<uint64_t, Charge> charges_;  // by process
};

}  // namespace shoal::haproxy
