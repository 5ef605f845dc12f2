#pragma once
// Access checks and audits the requests of one controller. A request has the same
// attributes as the HTTP request that a client would send for it. Other modules may use only
// RequestTarget and AuditRecord.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/audit/event.hpp"
#include "actors/controllers/decision/scope.hpp"
#include "schema/base/random.hpp"

namespace shoal::decision {

// The target of a request. With a name, it is one object. Without a name, it is all objects of the
// kind in the namespace, or in all namespaces if that is empty too.
struct RequestTarget {
  schema::KindPtr kind;
  std::string namespace_, name;

  // Ignores the namespace of a cluster-scoped kind. Returns Code::bad_request for a name that is
  // not valid in a URL, because it could form the key of an object in another namespace.
  static Result<RequestTarget> of(schema::KindPtr kind, std::string_view namespace_,
                                  std::string_view name);
  std::string key() const;
  std::string text() const;  // "Deployment default/web"
  // The namespace whose roles apply. For a Namespace object, this is its own name.
  const std::string& home() const;
  api::Attributes request(std::string_view verb, std::string_view subresource = {}) const;
};

// The audit events of one request.
struct AuditRecord {
  Audit audit;
  std::shared_ptr<const api::AuditedRequest> request;
  std::shared_ptr<api::AuditTrail> trail;

  // Returns null if the audit policy ignores the request. `body` returns JSON.
  static std::shared_ptr<const AuditRecord> begin(const Audit& audit, const api::Caller& caller,
                                                  const api::Attributes& wanted,
                                                  const std::string& user_agent, Random& random,
                                                  const std::function<std::string()>& body);
  bool wants_response() const;
  // Writes the events. `response` is JSON, and counts only if `outcome` is ok.
  void end(const Status& outcome, int http_if_ok, std::string_view response = {}) const;
};

class Access {
 public:
  // `scope` must outlive this object. Objects are read from `view`, and permissions from `latest`.
  Access(const Scope& scope, objects::View view, objects::View latest, Seed seed);
  Access(const Scope& scope, const objects::View& view, Seed seed)
      : Access(scope, view, view, seed) {}

  const Scope& scope() const { return scope_; }
  const objects::View& view() const { return view_; }
  const objects::View& latest() const { return latest_; }
  const Result<api::Caller>& caller() const { return caller_; }

  // Checks the service account, the controller's namespaces and the roles.
  Status check(const api::Attributes& wanted) const;
  // Returns null if the audit policy ignores the request. `body` is JSON.
  std::shared_ptr<const AuditRecord> record(const api::Attributes& wanted,
                                            std::string_view body = {});
  // Returns the object, or null. Fails if a webhook would have to convert it.
  Result<objects::BoxPtr> get(const RequestTarget& target) const;
  Status check_form(const schema::Kind& kind, const schema::Box& object) const;
  // Returns the objects of the kind that `owner` controls, at most `count_max`. Authorizes nothing.
  Result<std::vector<objects::BoxPtr>> children(const schema::Kind& kind,
                                                const RequestTarget& owner, const std::string& uid,
                                                size_t count_max) const;

 private:
  const Scope& scope_;
  const objects::View view_, latest_;
  const Result<api::Caller> caller_;
  std::optional<api::Authorizer> authorizer_;  // not for built-in controllers
  Random random_;
};

}  // namespace shoal::decision
