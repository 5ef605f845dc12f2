#pragma once
// The webhooks of a cluster in a form that is quick to check, and a table that caches this form as
// long as the configurations do not change.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/writes/webhook/review_request.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"
#include "schema/cel/expression.hpp"
#include "schema/kinds/admission/admission.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/view.hpp"

namespace shoal::webhook {

struct Condition {
  std::string text;
  Result<cel::Expression> expression;
};

struct Hook {
  std::string id;    // unique among all webhooks
  std::string name;  // as its configuration states it
  Address address;
  int32_t timeout_s = 0;
  std::vector<admissionregistration::RuleWithOperations> rules;
  bool equivalent = true;  // also selects requests that use another version of a resource
  bool ignores_failures = false;
  bool allows_dry_run = true;
  bool reinvoked = false;   // called again if another webhook has changed the object since
  std::string_view review;  // the version of AdmissionReview: v1, v1beta1, or empty if unknown
  schema::LabelSelector namespaces, objects;
  std::vector<Condition> conditions;
};

struct Hooks {
  std::vector<Hook> mutating, validating;  // by the names of their configurations
};

// Thread safe.
class HookTable {
 public:
  // Returns the webhooks at the view's revision.
  std::shared_ptr<const Hooks> at(const objects::View& view);

 private:
  Mutex mutex_;
  std::shared_ptr<const Hooks> hooks_ GUARDED_BY(mutex_);
  std::vector<store::ObjectPtr> made_from_ GUARDED_BY(mutex_);
  Revision at_ GUARDED_BY(mutex_);
};

Hooks hooks_of(const objects::View& view);

}  // namespace shoal::webhook
