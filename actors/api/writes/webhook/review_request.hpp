#pragma once
// A ReviewRequest is a call of a webhook that the result of an API request depends on. Pure
// functions record these calls (webhook_calls.hpp), and a WebhookDispatcher sends them.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::webhook {

// Where a webhook is.
struct Address {
  std::string url;     // https://HOST:PORT/PATH; the host of a Service is NAME.NAMESPACE.svc
  std::string ca_pem;  // that signed the server's certificate; empty: the system's CAs
  std::string service_namespace;  // empty: the URL leads to the server
  std::string service;
  int32_t service_port = 0;
};

// Returns the address in a clientConfig. Several kinds have their own type for it.
template <class ClientConfig>
Address address_of(const ClientConfig& config) {
  constexpr int32_t default_port = 443;
  Address address;
  address.ca_pem = config.caBundle;
  if (!config.service) {
    address.url = config.url.value_or("");
    return address;
  }
  const auto& service = *config.service;
  address.service = service.name;
  address.service_namespace = service.namespace_;
  address.service_port = service.port.value_or(default_port);
  address.url = "https://" + service.name + "." + service.namespace_ +
                ".svc:" + std::to_string(address.service_port) + service.path.value_or("/");
  return address;
}

struct ReviewRequest {
  // The uid of the review in the body. It is derived from the whole content, so two reviews with
  // the same id have the same response.
  std::string id;
  Address address;
  int32_t timeout_s = 0;
  std::string body;  // JSON
};

// The body of the webhook's response, or the reason why there is none, in the words of Kubernetes.
using Response = Result<std::string>;

// Returns a uid for a review with this content. Equal contents have the same uid.
std::string uid_for(std::string_view content);

// Returns the first version of a review that the webhook accepts and that is known here: v1 or
// v1beta1. Empty if there is none.
std::string_view known_version(const std::vector<std::string>& accepted);

class WebhookDispatcher {
 public:
  virtual ~WebhookDispatcher() = default;
  // Calls `done` exactly once, on any thread, at the latest shortly after the review's timeout.
  virtual void ask(ReviewRequest review_request, std::function<void(Response)> done) = 0;
};

}  // namespace shoal::webhook
