#pragma once
// AuditTrail collects what the audit log says about a request besides the request itself. It may be
// filled and read by several threads.

#include <map>
#include <optional>
#include <string>

#include "actors/api/access/auth/caller.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::api {

struct AuditNotes {
  std::optional<Caller> impersonated;
  std::map<std::string, std::string> annotations;
};

class AuditTrail {
 public:
  static constexpr const char* decision = "authorization.k8s.io/decision";  // allow or forbid

  void impersonates(const Caller& caller) {
    Lock lock(mutex_);
    notes_.impersonated = caller;
  }
  // Keeps only the last decision, because a request may be authorized again on a newer state.
  void decided(bool allowed, const std::string& reason) {
    Lock lock(mutex_);
    notes_.annotations[decision] = allowed ? "allow" : "forbid";
    notes_.annotations["authorization.k8s.io/reason"] = reason;
  }
  // Keeps only the last value, because a write may be planned several times. Policies and webhooks
  // choose their own names, but must not replace the decision.
  void annotate(const std::string& key, std::string value) {
    if (key.starts_with("authorization.k8s.io/")) return;
    Lock lock(mutex_);
    notes_.annotations[key] = std::move(value);
  }
  AuditNotes notes() const {
    Lock lock(mutex_);
    return notes_;
  }

 private:
  mutable Mutex mutex_;
  AuditNotes notes_ GUARDED_BY(mutex_);
};

}  // namespace shoal::api
