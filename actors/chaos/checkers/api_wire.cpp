#include "actors/chaos/checkers/api_wire.hpp"

#include <charconv>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::chaos {
namespace {

constexpr std::string_view color_label = "color";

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

void put_body(WireRequest& to, const json::Value& body, std::string_view content_type) {
  to.content_type = content_type;
  to.body = json::print(body);
}

}  // namespace

WireRequest to_wire(const ApiRequest& request, uint64_t id) {
  WireRequest out;
  out.method = method_of(request.verb);
  out.path = "/api/v1/namespaces/" + request.namespace_ + "/configmaps";
  const bool collection = request.verb == ApiVerb::list || request.verb == ApiVerb::create ||
                          request.verb == ApiVerb::remove_collection;
  if (!collection) out.path += "/" + request.name;
  const auto add = [&](const char* name, std::string value) {
    out.query.emplace_back(name, std::move(value));
  };
  if (request.dry_run) add("dryRun", "All");
  if (request.at_least) add("resourceVersion", std::to_string(request.at_least->value));
  // Without this option, a list with a limit returns exactly the requested version.
  if (request.at_least && request.limit) add("resourceVersionMatch", "NotOlderThan");
  if (!request.token.empty()) {
    add("continue", request.token);
  } else if (request.exactly) {
    add("resourceVersion", std::to_string(request.exactly->value));
    add("resourceVersionMatch", "Exact");
  }
  if (request.limit) add("limit", std::to_string(request.limit));
  if (collection && request.verb != ApiVerb::create && !request.color.empty())
    add("labelSelector", std::string(color_label) + "=" + request.color);
  if (request.verb == ApiVerb::create || request.verb == ApiVerb::update)
    put_body(out, config_map_of(request), "application/json");
  if (request.verb == ApiVerb::patch)
    put_body(out, config_map_of(request),
             id % 2 ? "application/merge-patch+json" : "application/strategic-merge-patch+json");
  if (request.verb == ApiVerb::remove)
    put_body(out, delete_options_of(request), "application/json");
  return out;
}

Revision read_revision(const json::Value& object_or_list) {
  const auto text = json::text_at(json::at(object_or_list, "metadata"), "resourceVersion");
  Revision revision;
  std::from_chars(text.data(), text.data() + text.size(), revision.value);
  return revision;
}

ApiObject read_object(const json::Value& tree) {
  const auto& metadata = json::at(tree, "metadata");
  ApiObject object;
  object.name = json::text_at(metadata, "name");
  object.uid = json::text_at(metadata, "uid");
  object.revision = read_revision(tree);
  object.color = json::text_at(json::at(metadata, "labels"), color_label);
  if (const auto& data = json::at(tree, "data"); data.is_object())
    for (const auto& [key, value] : data.members()) object.data[key] = value.text_or_empty();
  return object;
}

ApiAnswer read_answer(int status, std::string_view body) {
  ApiAnswer answer;
  answer.status = status;
  const auto tree = json::parse_or_null(body);
  const auto kind = json::text_at(tree, "kind");
  if (kind == "Status") {
    answer.reason = json::text_at(tree, "reason");
  } else if (const auto& items = json::at(tree, "items"); items.is_array()) {
    answer.revision = read_revision(tree);
    answer.token = json::text_at(json::at(tree, "metadata"), "continue");
    for (const auto& item : items.elements()) answer.items.push_back(read_object(item));
  } else if (kind == "ConfigMap") {
    answer.object = read_object(tree);
  }
  return answer;
}

ApiEvent read_event(const json::Value& tree) {
  const auto& object = json::at(tree, "object");
  const auto& annotations = json::at(json::at(object, "metadata"), "annotations");
  return {json::text_at(tree, "type"), read_object(object),
          json::text_at(annotations, "k8s.io/initial-events-end") == "true"};
}

}  // namespace shoal::chaos
