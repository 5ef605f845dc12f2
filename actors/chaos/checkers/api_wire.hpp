#pragma once
// Converts the requests of the model to HTTP, and the answers of the API server to the model. Pure.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/chaos/checkers/api_watch.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::chaos {

struct WireRequest {
  std::string method;
  std::string path;
  std::vector<std::pair<std::string, std::string>> query;  // not encoded
  std::string content_type;                                // empty if there is no body
  std::string body;
};
// A patch is a merge patch if `id` is odd, and otherwise a strategic merge patch.
WireRequest to_wire(const ApiRequest& request, uint64_t id);

// These accept any input. Parts that they cannot understand stay empty.
ApiAnswer read_answer(int status, std::string_view body);
ApiEvent read_event(const json::Value& event);  // one line of a watch
ApiObject read_object(const json::Value& object);
Revision read_revision(const json::Value& object_or_list);

}  // namespace shoal::chaos
