#include "cluster-tests/sim/harness/api_wire.hpp"

#include <charconv>

#include "actors/chaos/checkers/api_wire.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/key.hpp"

namespace shoal::sim {
namespace {

constexpr std::string_view user_prefix = "request-";
constexpr std::string_view color_label = "color";

uint64_t number(std::string_view text) {
  uint64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

http::Request request_by(std::string user, std::string_view method, std::string path) {
  http::Request request;
  request.method = method;
  request.target = request.path = std::move(path);
  request.peer = tls::Identity{std::move(user), {"system:masters"}, "", {}};
  return request;
}

}  // namespace

http::Request plain_request(std::string_view method, std::string path, std::string_view body) {
  auto request = request_by("administrator", method, std::move(path));
  if (body.empty()) return request;
  request.headers.add("content-type", method == "PATCH" ? "application/strategic-merge-patch+json"
                                                        : "application/json");
  request.body = Bytes::copy(body);
  return request;
}

http::Request create_namespace(const std::string& name) {
  return plain_request("POST", "/api/v1/namespaces", R"({"metadata":{"name":")" + name + R"("}})");
}

uint64_t id_of_user(std::string_view user) {
  return user.starts_with(user_prefix) ? number(user.substr(user_prefix.size())) : 0;
}

http::Request to_http(const ApiRequest& request, uint64_t id) {
  const auto wire = chaos::to_wire(request, id);
  auto out = request_by(std::string(user_prefix) + std::to_string(id), wire.method, wire.path);
  for (const auto& [name, value] : wire.query) out.query.add(name, value);
  if (wire.body.empty()) return out;
  out.headers.add("content-type", wire.content_type);
  out.body = Bytes::copy(wire.body);
  return out;
}

ApiAnswer answer_of(const http::Response& response) {
  return chaos::read_answer(response.status, response.body.view());
}

ApiEvent event_of(std::string_view line) {
  return chaos::read_event(json::parse_or_null(line));
}

std::optional<ApiObject> object_of(const store::ObjectPtr& object, objects::Cache& cache) {
  if (!object) return std::nullopt;
  const auto& kind = objects::View::kind_of<core::ConfigMap>();
  ApiObject out;
  out.uid = object->uid;
  out.revision = object->revision;
  if (object->flags & log::flag_namespace_terminating) out.data["ending"] = "true";
  if (!object->key.starts_with(objects::prefix_of(kind, ""))) return out;
  const auto box = cache.get(kind, object);
  if (!box) return out;
  const auto& map = box->as<core::ConfigMap>();
  out.name = map.metadata.name;
  if (const auto* color = map.metadata.labels.get(color_label)) out.color = *color;
  for (const auto& [key, value] : map.data) out.data[key] = value;
  return out;
}

}  // namespace shoal::sim
