#pragma once
// Turns a controller's plan into transactions, one for each unit. The operations pass through the
// same admission as client requests. Pure: the time and the seed for generated names are part of
// the context.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/writes/registry/write.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/event_aggregator.hpp"
#include "storage/log/transaction.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::api {
struct AuditedRequest;
}

namespace shoal::controllers {

// The service account that the controller writes as.
api::Caller caller_of(const ControllerRow& row);
// The name under which managed fields record its changes. Some controllers are part of the API
// server in Kubernetes.
std::string_view manager_of(const ControllerRow& row);

// A write whose audit events wait for the outcome of its transaction.
struct PendingAudit {
  std::shared_ptr<const api::AuditedRequest> request;
  std::shared_ptr<api::AuditTrail> trail;
  int32_t http_if_ok = 0;
  std::string response;  // JSON
};

struct Proposal {
  std::string why;
  log::Transaction transaction;           // origin and sequence are set by the proposer
  std::vector<objects::Report> reports;   // become Events once the transaction is committed
  About target = {};                      // set if a report is about_target
  std::vector<PendingAudit> audits = {};  // for decision::write_audits()
};

struct Admitted {
  std::vector<Proposal> proposals;
  // Results of units that need no proposal: units that would change nothing (counted as committed)
  // and units that admission refused.
  LastPlan settled;
};

// If answers of webhooks are missing, the result is incomplete, and the WebhookCalls of the context
// contain the calls to make. All operations of a unit share one transaction. A unit that writes the
// same object twice is refused.
Admitted admit(const api::WriteContext& context, const objects::View& view,
               const objects::Plan& plan);

// Adds the preconditions, writes and records of `more`. Fails if both write the same object.
Status merge(log::Transaction& into, log::Transaction more);

void add_refusal(LastPlan& last, std::string why, Status status);

// The object of an *applied* operation results from a server-side apply, so it has its managed
// fields already, and admit() records no manager for it. The mark is on the operation and not on
// the object, because any writer can forge managed fields.

// The mark is kept in Operation::node, which only a bind uses. No node can have this name.
inline constexpr std::string_view applied_mark = "(applied)";

inline void mark_applied(objects::Operation& operation) {
  operation.node = applied_mark;
}

inline bool is_applied(const objects::Operation& operation) {
  return operation.node == applied_mark;
}

}  // namespace shoal::controllers
