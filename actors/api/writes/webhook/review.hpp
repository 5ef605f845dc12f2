#pragma once
// Builds the AdmissionReview for an admission webhook, and reads the response. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "actors/api/writes/webhook/admission_attributes.hpp"
#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::webhook {

// Returns the review for a webhook that expects the objects in the form of `version`.
ReviewRequest review_of(const Hook& hook, const AdmissionAttributes& attributes,
                        const schema::Kind& version);

// Writes the members of an AdmissionRequest, without its uid and objects.
std::string request_json(const AdmissionAttributes& attributes, const schema::Kind& version);
// The object as JSON in the form of another version of its kind; "null" if there is none.
std::string object_json(const AdmissionAttributes& attributes, const schema::Kind& version,
                        const schema::Box* object);

struct AdmissionResponse {
  bool allowed = false;
  std::string patch;  // a JSON patch; empty: the object stays as it is
  std::vector<std::string> warnings;
  std::vector<std::pair<std::string, std::string>> audit_annotations;
  json::Value status;  // why the request is refused; null: the webhook does not say
};
// Returns an error if the answer does not follow the protocol. The message is that of Kubernetes.
Result<AdmissionResponse> read_admission_response(std::string_view answer, const Hook& hook,
                                                  const ReviewRequest& review_request,
                                                  bool may_patch);

// Returns the error for a request that the webhook refuses, and stores the webhook's original
// Status in `webhook_calls`. `refuser` is the subject of the message.
Status refuse(WebhookCalls& webhook_calls, const std::string& refuser,
              const AdmissionResponse& admission);

}  // namespace shoal::webhook
