#pragma once
// AuditEvent is a line of the audit log: an Event of audit.k8s.io/v1 as Kubernetes prints it. Pure.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/auth/audit_trail.hpp"
#include "actors/api/audit/policy.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/time.hpp"

namespace shoal::api {

// The facts that are known about a request when it arrives.
struct AuditedRequest {
  AuditConfig config;
  std::string id;   // the answer carries it as Audit-Id
  std::string uri;  // path and query as sent
  std::string user_agent;
  std::vector<std::string> source_ips;
  Caller caller;  // who sent it; empty if the credentials were wrong
  Attributes wanted;
  WallTime received{};
  Bytes body;
  std::string content_type;
};

struct AuditEvent {
  std::shared_ptr<const AuditedRequest> request;
  AuditStage stage = AuditStage::request_received;
  WallTime time{};
  AuditNotes notes;
  int status = 0;       // of the response; 0: there is none yet
  std::string message;  // about the status; empty: that of the response
  Bytes body;           // of the response, as far as the log needs it
  std::string content_type;
};

// Returns the line without a newline.
std::string print_event(const AuditEvent& event);

}  // namespace shoal::api
