#pragma once
// SessionShares divides the sessions of a proxy among tenants. A tenant gets another session while
// it has fewer than three times as many as are free. Many tenants together can still take all, so a
// tenant with only a few sessions gets one at the expense of the tenant that has most.
// Pure, not thread safe.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace shoal::http {

// Up to this number, a tenant is refused only if no other tenant has two sessions more.
inline constexpr size_t guaranteed_sessions = 32;

class SessionShares {
 public:
  using Tenant = std::optional<std::string>;  // empty: this node itself, which is never evicted

  struct Admission {
    uint64_t session = 0;
    std::optional<uint64_t> evicted;  // no longer counts; the caller must end it
  };

  // Returns nothing if the session is refused. `sessions_max` counts the sessions of all tenants.
  std::optional<Admission> admit(const Tenant& tenant, size_t sessions_max);
  void release(uint64_t session);  // ignores a session that was evicted

 private:
  size_t count(const Tenant& tenant) const;
  // Returns the newest session of the largest tenant, if that has more than `above` sessions.
  std::optional<uint64_t> choose_victim(size_t above) const;

  uint64_t last_session_ = 0;
  std::map<uint64_t, Tenant> tenant_of_;
  std::map<Tenant, std::set<uint64_t>> sessions_of_;  // no set is empty
};

}  // namespace shoal::http
