#pragma once
// Server-side apply: merges a configuration into an object. The result contains the fields of the
// configuration. A field that the client applied earlier and now omits is removed, unless another
// manager owns it. Pure.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/apply/managers.hpp"
#include "schema/apply/rule.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::apply {

// The versions of a kind. Each entry of managedFields uses the field names of the version in which
// it was written.
class Versions {
 public:
  virtual ~Versions() = default;
  // Returns nothing if the version does not exist.
  virtual std::optional<Rule> rule(std::string_view api_version) const = 0;
  // Converts an object between two versions. Code::internal: the result has fields that its version
  // does not declare.
  virtual Result<json::Value> convert(const json::Value& object, std::string_view from,
                                      std::string_view to) const = 0;
};

// An object without apiVersion and kind, and its managed fields, which are not part of the tree.
struct Managed {
  json::Value object;
  Entries entries;
};

struct Request {
  FieldOwner manager;
  json::Value configuration;  // in the manager's API version, without apiVersion and kind
  bool force = false;         // take fields from other managers instead of reporting conflicts
  FieldSet uncontested = {};  // take these fields in any case
  FieldSet ignored = {};      // nobody gets or loses these fields, or those below them
  bool ignored_in_all_versions = true;  // false: only managers of the request's version keep them
  api::Time now;
};

// Returns the set without the paths of `branches` and those below them.
FieldSet without_branches(const FieldSet& fields, const FieldSet& branches);

// `live` is in the API version of the request. Code::conflict, with Kubernetes' message and causes:
// the configuration changes fields of other managers. Code::internal: it has fields that the type
// does not declare, or cannot be converted to the version of an earlier configuration.
Result<Managed> apply(Managed live, const Request& request, const Versions& versions);

// Fields that a configuration changes although they belong to another manager.
struct Conflict {
  meta::ManagedFieldsEntry owner;
  FieldSet fields;
};

// Returns Code::conflict with the message and the causes of Kubernetes.
Status conflict_status(const std::vector<Conflict>& conflicts);

}  // namespace shoal::apply
