#pragma once
// SessionCounts limits the number of open sessions. One tenant, such as a namespace, gets at most
// three quarters of them, so that it cannot lock out all others. Pure, not thread safe.

#include <map>
#include <string>

namespace shoal::http {

class SessionCounts {
 public:
  explicit SessionCounts(size_t sessions_max) : sessions_max_(sessions_max) {}

  // Returns false if the session is refused. Otherwise, the caller must release it later.
  bool admit(const std::string& tenant) {
    if (total_ >= sessions_max_) return false;
    size_t& held = by_tenant_[tenant];
    if (held >= sessions_max_ - sessions_max_ / 4) return false;
    ++held;
    ++total_;
    return true;
  }
  void release(const std::string& tenant) {
    --total_;
    if (--by_tenant_[tenant] == 0) by_tenant_.erase(tenant);
  }

 private:
  const size_t sessions_max_;
  size_t total_ = 0;
  std::map<std::string, size_t> by_tenant_;
};

}  // namespace shoal::http
