#pragma once
// Converts between the checkers' model of the API and its real forms: HTTP requests, answers and
// stored objects. Pure.

#include <optional>

#include "actors/net/http/message.hpp"
#include "cluster-tests/sim/checkers/shared.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sim {

// Each request has its own user, whose name the log records with the request's writes.
http::Request to_http(const ApiRequest& request, uint64_t id);
// Returns a request of an administrator. A body is JSON; for PATCH, a strategic merge patch.
http::Request plain_request(std::string_view method, std::string path, std::string_view body = {});
http::Request create_namespace(const std::string& name);
// Returns the id of this user's request, or 0 if the user is no simulated client.
uint64_t id_of_user(std::string_view user);

ApiAnswer answer_of(const http::Response& response);
ApiEvent event_of(std::string_view line);  // of a watch
// Converts a ConfigMap or a namespace. Returns nothing for a deleted object.
std::optional<ApiObject> object_of(const store::ObjectPtr& object, objects::Cache& cache);

}  // namespace shoal::sim
