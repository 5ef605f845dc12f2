#pragma once
// PolicyInput holds what the CEL expressions of an admission policy can see: object, oldObject,
// request, params, namespaceObject, authorizer and variables. Used for one request, by one
// thread. Pure.

#include <optional>
#include <string>
#include <vector>

#include "actors/api/writes/admission/policy_match.hpp"
#include "schema/base/json/value.hpp"
#include "schema/cel/evaluate.hpp"

namespace shoal::api {

class PolicyInput {
 public:
  // The objects are converted to `version`. The variables are evaluated when an expression uses
  // them. The arguments must outlive this object.
  PolicyInput(const webhook::AdmissionAttributes& attributes, const schema::Kind& version,
              const PolicyParameter& parameter, const Expressions& expressions,
              const std::vector<admissionregistration::Variable>& variables);

  // Returns the value, or an error with the message of Kubernetes.
  cel::Value evaluate(const std::string& expression);

  // Returns whether all conditions are true. An error means that none is false, and that some could
  // not be evaluated.
  Result<bool> matches(const std::vector<admissionregistration::MatchCondition>& conditions);

 private:
  cel::Value run(const std::string& text);
  void compute_variables();

  const Expressions& expressions_;
  const std::vector<admissionregistration::Variable>& named_;
  json::Value object_, old_, request_, parameter_, namespace_;
  std::vector<cel::Variable> known_;
  bool has_variables_ = false;
  cel::Evaluation evaluation_;
  int64_t budget_ = cel::object_cost_max;
};

}  // namespace shoal::api
