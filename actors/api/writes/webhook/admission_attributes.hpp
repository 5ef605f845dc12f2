#pragma once
// AdmissionAttributes describe a request as admission webhooks and policies see it.

#include <string_view>

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/writes/webhook/match.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/random.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {
class AuditTrail;
}
namespace shoal::custom {
class Converter;
}

namespace shoal::webhook {

struct AdmissionAttributes {
  const objects::View& view;
  const api::Caller& caller;
  std::string_view operation;  // CREATE, UPDATE, DELETE or CONNECT
  const schema::Kind& kind;    // of the resource that the path names
  std::string_view subresource;
  std::string_view namespace_;    // empty for cluster-scoped kinds
  std::string_view name;          // empty: the name will be generated
  const schema::Box* old;         // null for CREATE and CONNECT
  const schema::Box* object;      // null for DELETE; has the type of the subresource
  std::string_view options_kind;  // such as CreateOptions; empty: there are no options
  const json::Value& options;     // an object with their fields, or null
  bool dry_run = false;
  Seed seed = 0;                           // differs between requests
  custom::Converter* converter = nullptr;  // for other versions of a custom resource
  api::AuditTrail* audit = nullptr;        // receives annotations; null: not audited

  // The request as if its path named `version`, another version of the same kind.
  Target target(const schema::Kind& version) const {
    Target target{operation,      version.group, version.version,
                  version.plural, subresource,   namespace_};
    if (is_namespace(target)) target.namespace_ = name;
    return target;
  }
};

}  // namespace shoal::webhook
