#pragma once
// Lets the webhooks of a cluster change and check a request, like the admission plugins
// MutatingAdmissionWebhook and ValidatingAdmissionWebhook of Kubernetes. Pure. If the answer of a
// webhook is missing, the functions return waiting() (webhook_calls.hpp).

#include <string>
#include <vector>

#include "actors/api/writes/webhook/admission_attributes.hpp"
#include "actors/api/writes/webhook/reinvocation.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"

namespace shoal::webhook {

// Calls the mutating webhooks one after another. Each one sees what the others have changed.
// `object` is the object of `attributes`; null for DELETE.
Status mutate(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes,
              schema::Box* object, ReinvocationState& reinvocation,
              std::vector<std::string>& warnings);

// Calls all validating webhooks at the same time.
Status validate(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes,
                std::vector<std::string>& warnings);

// Asks the controller that the definition of a custom resource names, if any. validate() does this
// too, but does not see the whole object in a request for the subresource scale.
Status validate_by_controller(WebhookCalls& webhook_calls, const AdmissionAttributes& attributes);

// Replaces the object of the request by a changed one, which has the form of `version`, and sets
// defaults. References to members of the object remain valid.
Status replace_object(const AdmissionAttributes& attributes, const schema::Kind& version,
                      const json::Value& tree, schema::Box& object);

}  // namespace shoal::webhook
