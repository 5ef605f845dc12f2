#pragma once
// Between the checkers' model of the API and what goes over the wire and into the store: requests
// as HTTP, answers and stored objects as values of the model. No effects.

#include <optional>

#include "actors/net/http/message.hpp"
#include "cluster-tests/sim/checkers/api_watch.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sim {

// Sent by a user of its own, whose name the log keeps beside what the request writes.
http::Request to_http(const ApiRequest& request, uint64_t id);
// By an administrator; a body is JSON, of a PATCH a strategic merge patch.
http::Request plain_request(std::string_view method, std::string path, std::string_view body = {});
http::Request create_namespace(const std::string& name);
// The request whose user this is; 0: none of the clients'.
uint64_t id_of_user(std::string_view user);

ApiAnswer answer_of(const http::Response& response);
ApiEvent event_of(std::string_view line);  // of a watch
// A ConfigMap, or what the model knows of a namespace; nothing for a deleted object.
std::optional<ApiObject> object_of(const store::ObjectPtr& object, objects::Cache& cache);

}  // namespace shoal::sim
