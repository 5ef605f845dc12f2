#pragma once
// AuditPolicy decides which requests the audit log describes, and how. It comes from a file with a
// Policy of audit.k8s.io. Pure.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/authorization/attributes.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

// The level decides what an audit event contains. `metadata` records the user and the action,
// `request` adds the body of the request, and `request_response` adds the body of the response.
enum class AuditLevel : uint8_t { none, metadata, request, request_response };
enum class AuditStage : uint8_t { request_received, response_started, response_complete, panic };

// These return the names in Kubernetes, such as "RequestResponse" and "ResponseComplete".
std::string_view name_of(AuditLevel level);
std::string_view name_of(AuditStage stage);

// The audit settings of one request.
struct AuditConfig {
  AuditLevel level = AuditLevel::none;
  std::vector<AuditStage> omitted;
  bool omit_managed_fields = false;
  bool wants(AuditStage stage) const;
};

struct AuditRule {
  struct Resources {
    std::string group;                   // empty for the core group
    std::vector<std::string> resources;  // pods, pods/log, pods/*, */scale or *; empty: all
    std::vector<std::string> names;      // empty: all
  };
  AuditConfig config;
  // A request must match each of these lists. An empty list matches all requests.
  std::vector<std::string> users, groups, verbs, namespaces, paths;
  std::vector<Resources> resources;
};

class AuditPolicy {
 public:
  static Result<AuditPolicy> read(std::string_view text);
  // The first rule that matches decides. If no rule matches, the request is not audited.
  AuditConfig decide(const Caller& caller, const Attributes& wanted) const;

 private:
  std::vector<AuditRule> rules_;
};

}  // namespace shoal::api
