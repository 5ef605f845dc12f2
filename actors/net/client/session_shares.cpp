#include "actors/net/client/session_shares.hpp"

namespace shoal::http {

std::optional<SessionShares::Admission> SessionShares::admit(const Tenant& tenant,
                                                             size_t sessions_max) {
  const size_t held = count(tenant);
  const bool large = tenant && held >= guaranteed_sessions;
  Admission admission;
  if (tenant_of_.size() + (large ? held / 3 : 0) >= sessions_max) {
    if (tenant && !large) admission.evicted = choose_victim(held + 1);
    if (!admission.evicted) return std::nullopt;
    release(*admission.evicted);
  }
  admission.session = ++last_session_;
  tenant_of_.emplace(admission.session, tenant);
  sessions_of_[tenant].insert(admission.session);
  return admission;
}

void SessionShares::release(uint64_t session) {
  const auto found = tenant_of_.find(session);
  if (found == tenant_of_.end()) return;
  const auto sessions = sessions_of_.find(found->second);
  sessions->second.erase(session);
  if (sessions->second.empty()) sessions_of_.erase(sessions);
  tenant_of_.erase(found);
}

size_t SessionShares::count(const Tenant& tenant) const {
  const auto found = sessions_of_.find(tenant);
  return found == sessions_of_.end() ? 0 : found->second.size();
}

std::optional<uint64_t> SessionShares::choose_victim(size_t above) const {
  std::optional<uint64_t> victim;
  for (const auto& [tenant, sessions] : sessions_of_) {
    if (!tenant || sessions.size() <= above) continue;
    above = sessions.size();
    victim = *sessions.rbegin();
  }
  return victim;
}

}  // namespace shoal::http
