#pragma once
// Describes failed calls in the words of Kubernetes' client, which users and tests know. Pure.

#include <string>

#include "actors/api/writes/webhook/destination.hpp"
#include "actors/net/http/message.hpp"
#include "schema/base/status.hpp"

namespace shoal::webhook {

// Describes a call that got no response.
std::string explain(const Status& failure, const Destination& destination);
// Describes a response with a status other than 2xx.
std::string explain(const http::Response& response);

}  // namespace shoal::webhook
