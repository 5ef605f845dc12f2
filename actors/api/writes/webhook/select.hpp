#pragma once
// Selects the webhooks that apply to a request. Pure.

#include <vector>

#include "actors/api/writes/webhook/admission_attributes.hpp"
#include "actors/api/writes/webhook/hooks.hpp"
#include "schema/base/result.hpp"
#include "schema/cel/value.hpp"

namespace shoal::webhook {

// Whether webhooks never see changes of this kind: a wrong configuration could not be corrected.
bool is_exempt(const schema::Kind& kind);

class Selection {
 public:
  explicit Selection(const AdmissionAttributes& attributes) : attributes_(attributes) {}

  // Returns the version of the kind in which the webhook expects the objects, or null if it does
  // not select the request. An error refuses the request.
  Result<schema::KindPtr> version_for(const Hook& hook);

 private:
  schema::KindPtr matching_version(const Hook& hook);
  const std::vector<schema::KindPtr>& other_versions();
  Result<bool> namespace_matches(const schema::LabelSelector& selector) const;
  bool object_matches(const schema::LabelSelector& selector) const;
  Result<bool> conditions_hold(const Hook& hook, const schema::Kind& version) const;

  const AdmissionAttributes& attributes_;
  std::vector<schema::KindPtr> others_;
  bool others_known_ = false;
};

// Returns the variable `authorizer` for the conditions of webhooks and for admission policies. The
// view and the caller of `attributes` must outlive the value.
cel::Value authorizer_variable(const AdmissionAttributes& attributes);

}  // namespace shoal::webhook
