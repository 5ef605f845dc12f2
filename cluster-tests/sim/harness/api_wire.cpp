#include "cluster-tests/sim/harness/api_wire.hpp"

#include <charconv>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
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

json::Value members_of(const std::map<std::string, std::string>& fields) {
  auto out = json::Value::object();
  for (const auto& [key, value] : fields) out.set(key, value);
  return out;
}

json::Value metadata_of(const ApiRequest& request) {
  auto metadata = json::Value::object();
  if (request.verb != ApiVerb::patch) metadata.set("name", request.name);
  if (request.expected) metadata.set("resourceVersion", std::to_string(request.expected.value));
  if (!request.expected_uid.empty()) metadata.set("uid", request.expected_uid);
  if (!request.color.empty())
    metadata.set("labels", members_of({{std::string(color_label), request.color}}));
  return metadata;
}

json::Value config_map_of(const ApiRequest& request) {
  auto body = json::Value::object();
  if (request.verb != ApiVerb::patch) {
    body.set("apiVersion", "v1");
    body.set("kind", "ConfigMap");
  }
  body.set("metadata", metadata_of(request));
  body.set("data", members_of(request.data));
  return body;
}

json::Value delete_options_of(const ApiRequest& request) {
  auto preconditions = json::Value::object();
  if (request.expected)
    preconditions.set("resourceVersion", std::to_string(request.expected.value));
  if (!request.expected_uid.empty()) preconditions.set("uid", request.expected_uid);
  auto body = json::Value::object();
  body.set("kind", "DeleteOptions");
  body.set("apiVersion", "v1");
  body.set("preconditions", std::move(preconditions));
  return body;
}

std::string_view method_of(ApiVerb verb) {
  switch (verb) {
    case ApiVerb::get:
    case ApiVerb::list:
      return "GET";
    case ApiVerb::create:
      return "POST";
    case ApiVerb::update:
      return "PUT";
    case ApiVerb::patch:
      return "PATCH";
    default:
      return "DELETE";
  }
}

void put_body(http::Request& to, const json::Value& body, std::string_view content_type) {
  to.headers.add("content-type", std::string(content_type));
  to.body = Bytes::copy(json::print(body));
}

http::Request request_by(std::string user, std::string_view method, std::string path) {
  http::Request request;
  request.method = method;
  request.target = request.path = std::move(path);
  request.peer = tls::Identity{std::move(user), {"system:masters"}, "", {}};
  return request;
}

std::string_view text_in(const json::Value* object, std::string_view key) {
  const auto* value = object ? object->find(key) : nullptr;
  return value ? value->text_or_empty() : std::string_view();
}

ApiObject object_in(const json::Value& tree) {
  const auto* metadata = tree.find("metadata");
  ApiObject object;
  object.name = text_in(metadata, "name");
  object.uid = text_in(metadata, "uid");
  object.revision = {number(text_in(metadata, "resourceVersion"))};
  object.color = text_in(metadata ? metadata->find("labels") : nullptr, color_label);
  if (const auto* data = tree.find("data"); data && data->is_object())
    for (const auto& [key, value] : data->members()) object.data[key] = value.text_or_empty();
  return object;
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
  std::string path = "/api/v1/namespaces/" + request.namespace_ + "/configmaps";
  const bool collection = request.verb == ApiVerb::list || request.verb == ApiVerb::create ||
                          request.verb == ApiVerb::remove_collection;
  if (!collection) path += "/" + request.name;
  auto out = request_by(std::string(user_prefix) + std::to_string(id), method_of(request.verb),
                        std::move(path));
  if (request.dry_run) out.query.add("dryRun", "All");
  if (request.at_least) out.query.add("resourceVersion", std::to_string(request.at_least->value));
  // Without this option, a list with a limit returns exactly the requested version.
  if (request.at_least && request.limit) out.query.add("resourceVersionMatch", "NotOlderThan");
  if (!request.token.empty()) {
    out.query.add("continue", request.token);
  } else if (request.exactly) {
    out.query.add("resourceVersion", std::to_string(request.exactly->value));
    out.query.add("resourceVersionMatch", "Exact");
  }
  if (request.limit) out.query.add("limit", std::to_string(request.limit));
  if (collection && request.verb != ApiVerb::create && !request.color.empty())
    out.query.add("labelSelector", std::string(color_label) + "=" + request.color);
  if (request.verb == ApiVerb::create || request.verb == ApiVerb::update)
    put_body(out, config_map_of(request), "application/json");
  if (request.verb == ApiVerb::patch)
    put_body(out, config_map_of(request),
             id % 2 ? "application/merge-patch+json" : "application/strategic-merge-patch+json");
  if (request.verb == ApiVerb::remove)
    put_body(out, delete_options_of(request), "application/json");
  return out;
}

ApiAnswer answer_of(const http::Response& response) {
  ApiAnswer answer;
  answer.status = response.status;
  auto tree = json::parse(response.body.view());
  if (!tree.ok()) return answer;
  const auto kind = text_in(&*tree, "kind");
  if (kind == "Status") {
    answer.reason = text_in(&*tree, "reason");
  } else if (const auto* items = tree->find("items"); items && items->is_array()) {
    answer.revision = {number(text_in(tree->find("metadata"), "resourceVersion"))};
    answer.token = text_in(tree->find("metadata"), "continue");
    for (const auto& item : items->elements()) answer.items.push_back(object_in(item));
  } else if (kind == "ConfigMap") {
    answer.object = object_in(*tree);
  }
  return answer;
}

ApiEvent event_of(std::string_view line) {
  const auto tree = json::parse(line);
  if (!tree.ok()) return {};
  ApiEvent event;
  event.type = text_in(&*tree, "type");
  const auto* object = tree->find("object");
  if (!object) return event;
  event.object = object_in(*object);
  const auto* metadata = object->find("metadata");
  const auto* annotations = metadata ? metadata->find("annotations") : nullptr;
  event.initial_end = text_in(annotations, "k8s.io/initial-events-end") == "true";
  return event;
}

std::optional<ApiObject> object_of(const store::ObjectPtr& object, objects::Cache& cache) {
  if (!object) return std::nullopt;
  const auto& kind = objects::View::kind_of<core::ConfigMap>();
  ApiObject out;
  out.uid = object->uid;
  out.revision = object->revision;
  if (object->flags & store::flag_namespace_terminating) out.data["ending"] = "true";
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
