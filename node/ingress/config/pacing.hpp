#pragma once
// Decides when a change may reload HAProxy. Only so many replaced processes can finish their
// connections, so each namespace gets a share of them; see docs/internals/ingress.md. Pure.

#include "node/ingress/config/config.hpp"

namespace shoal::haproxy {

// The difference between the routes that HAProxy has and those that it should have.
struct RouteChanges {
  std::set<std::string> namespaces;  // whose routes differ
  // The objects (namespace/name) that may serve requests which they should no longer get.
  std::set<std::string> closing;
  std::map<std::string, std::string> examples = {};  // an object that differs, by namespace
};
RouteChanges compare_routes(const Outlines& installed, const Outlines& wanted);

// Returns the commands that change the keys of held_file.
std::vector<std::string> hold_commands(const std::set<std::string>& before,
                                       const std::set<std::string>& after);

// In any period of `drain_min`, reloads leave at most `charged_max` draining processes that
// namespaces pay for, and one for each `free_every`. In the longer term, one namespace cannot
// leave so many processes that one must be killed before `drain_max`.
class ReloadPacer {
 public:
  static constexpr Duration drain_min = std::chrono::hours(1), free_every = std::chrono::minutes(2);
  // Numbers of draining processes. The pause of a namespace begins at 1 s, and doubles with each.
  static constexpr size_t unpaced_max = 8, of_no_namespace_max = 6, charged_max = 32;
  // A namespace whose reloads have left this many processes, of any age, gets one in `slow_every`.
  static constexpr size_t lingering_max = 24;
  static constexpr Duration slow_every = std::chrono::hours(1), drain_max = std::chrono::hours(24);
  // With this many, one is old enough to be killed.
  static constexpr size_t draining_max = charged_max + drain_min / free_every + 2;
  static_assert(lingering_max + drain_max / slow_every <= draining_max * 3 / 4);

  explicit ReloadPacer(size_t share_max = charged_max) : share_max_(share_max) {}

  // Takes the serial numbers of all processes that drain.
  void set_draining(std::set<uint64_t> processes, MonoTime now);
  // Returns the namespace that pays for a reload now, or nothing if the reload must wait. The name
  // is empty if the change belongs to no namespace.
  std::optional<std::string> payer(const RouteChanges& changes, MonoTime now) const;
  // Like set_draining(), after a reload. Charges the processes that are new.
  void charge(const std::string& payer, std::set<uint64_t> processes, MonoTime now);

 private:
  struct Account {
    std::set<uint64_t> lingering;  // the processes that its reloads have replaced
    // Those of them that count for its share, with the time at which they were replaced.
    std::map<uint64_t, MonoTime> charged;
    MonoTime last_reload{};
  };
  const Account& account_of(const std::string& name) const;
  bool may_reload(const std::string& name, const RouteChanges& changes, MonoTime now) const;

  size_t share_max_;
  std::set<uint64_t> draining_;
  std::map<std::string, Account> accounts_;
  size_t charged_ = 0;  // of all accounts
  MonoTime next_free_{};
};

}  // namespace shoal::haproxy
