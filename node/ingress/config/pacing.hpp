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
};
RouteChanges compare_routes(const Outlines& installed, const Outlines& wanted);

// Returns the commands that change the keys of held_file.
std::vector<std::string> hold_commands(const std::set<std::string>& before,
                                       const std::set<std::string>& after);

class ReloadPacer {
 public:
  // Numbers of draining processes. The pause of a namespace begins at 1 s, and doubles with each.
  static constexpr size_t unpaced_max = 8, of_namespace_max = 24, of_no_namespace_max = 6;
  static constexpr size_t crowded = 30;  // from here on, a namespace gets only unpaced_max

  explicit ReloadPacer(size_t share = of_namespace_max) : share_(share) {}

  // Takes the serial numbers of all processes that drain.
  void set_draining(std::set<uint64_t> processes);
  // Returns the namespace that pays for a reload now, or nothing if the reload must wait. The name
  // is empty for a change that belongs to no namespace.
  std::optional<std::string> payer(const RouteChanges& changes, MonoTime now) const;
  // Like set_draining(), after a reload. Charges the processes that are new.
  void charge(const std::string& payer, std::set<uint64_t> processes, MonoTime now);

 private:
  struct Account {
    std::set<uint64_t> processes;
    MonoTime last_reload{};
  };
  size_t share_;
  std::set<uint64_t> draining_;
  std::map<std::string, Account> accounts_;
};

}  // namespace shoal::haproxy
