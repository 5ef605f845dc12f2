#pragma once
// Scope says which objects a controller with the public interface works on, and as which user.
// Plain values and pure functions. docs/reference/controllers.md#permissions has the rules.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/external/controller.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {
class AuditPolicy;
struct AuditEvent;
}  // namespace shoal::api

namespace shoal::decision {

// The audit log of a node. `add` is called from any thread and must not block.
struct Audit {
  const api::AuditPolicy* policy = nullptr;  // null: nothing is audited. Outlives the scope.
  std::function<void(api::AuditEvent)> add = {};
  std::function<WallTime()> now = {};
  std::string source_ip = {};  // of the program; may be empty
};

struct Scope {
  std::string name;  // of the controller
  // If `spec.namespaces` is not empty, nothing is read or written in other namespaces.
  external::ControllerSpec spec;
  // The uid that the service account had when the session began. Empty: any uid.
  std::string account_uid = {};
  // A part of shoald: it is not authorized, and its service account need not exist.
  bool built_in = false;
  Audit audit = {};
  // Returns which nodes are low on disk space, as ApiSetup::shortage does. Unset: none.
  std::function<std::string()> shortage = {};

  std::string manager() const { return "controller/" + name; }  // in metadata.managedFields
  std::string finalizer() const { return "controllers.shoal.dev/" + name; }
  // An empty namespace is that of cluster-scoped objects, and is always covered.
  bool covers(std::string_view namespace_) const;
  bool selects(const meta::ObjectMeta& primary) const;  // by its labels
  // Returns the entry of spec.children, or null.
  const external::ControllerKind* child_kind(std::string_view api_version,
                                             std::string_view kind) const;
  // Whether this is an optional kind of children that is not defined.
  bool lacks(const objects::View& view, std::string_view api_version, std::string_view kind) const;
};

// Returns a kind whose objects are stored. Code::not_found: the kind is not served.
// Code::forbidden: it is served, but controllers cannot use it, such as TokenReview or Fault.
Result<schema::KindPtr> find_kind(const objects::View& view, std::string_view api_version,
                                  std::string_view kind);

// Returns the user that the controller acts as. Code::forbidden: its service account does not
// exist, or was replaced since the session began.
Result<api::Caller> caller_of(const Scope& scope, const objects::View& view);

// Code::forbidden: the account may not get all primary objects that the controller covers. The
// answer does not depend on which objects exist, so anybody may see it.
Status check_reach(const Scope& scope, const objects::View& view);

// A hash of the service account's uid and of all rules that apply to it. When it changes, all
// primary objects must be reconciled.
uint64_t permissions_of(const Scope& scope, const objects::View& view);

}  // namespace shoal::decision
