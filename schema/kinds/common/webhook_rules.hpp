#pragma once
// The rules that admission webhooks and conversion webhooks share. Pure.

#include <string>
#include <vector>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules_of.hpp"

namespace shoal {

void validate_webhook_url(const std::string& url, const std::string& path, FieldErrors& errors);
void validate_service_path(const std::string& text, const std::string& path, FieldErrors& errors);

// Checks the versions of a review that a webhook understands. The caller reports an empty list.
void validate_review_versions(const std::vector<std::string>& versions, const std::string& path,
                              FieldErrors& errors);

// Each API group has its own WebhookClientConfig.
template <class ClientConfig>
void validate_webhook_client(const ClientConfig& client, const std::string& path,
                             FieldErrors& errors) {
  if (client.url.has_value() == client.service.has_value()) {
    errors.push_back(schema::required(path, "exactly one of url or service is required"));
  } else if (client.url) {
    validate_webhook_url(*client.url, path + ".url", errors);
  } else {
    const auto& service = *client.service;
    const std::string place = path + ".service";
    // Kubernetes reports each of these two fields with the name of the other.
    add_if_empty(errors, place + ".name", service.namespace_);
    add_if_empty(errors, place + ".namespace", service.name);
    if (service.port && (*service.port < 1 || *service.port > 65535))
      errors.push_back(
          schema::invalid(place + ".port", std::to_string(*service.port),
                          "port is not valid: must be between 1 and 65535, inclusive"));
    if (service.path) validate_service_path(*service.path, place + ".path", errors);
  }
}

}  // namespace shoal
