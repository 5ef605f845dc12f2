#include "actors/api/audit/body_tree.hpp"

#include "schema/base/json/parse.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/codec/protobuf/wire.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::api {
namespace {

using protobuf::Envelope;

const schema::Struct* type_of(std::string_view api_version, std::string_view kind) {
  if (kind == "Status") return &meta::Status::descriptor();
  if (kind == "DeleteOptions") return &meta::DeleteOptions::descriptor();
  const size_t slash = api_version.find('/');
  const bool core = slash == api_version.npos;
  const schema::Kind* known =
      find_kind_by_name(core ? "" : api_version.substr(0, slash),
                        core ? api_version : api_version.substr(slash + 1), kind);
  return known ? known->structure : nullptr;
}

Result<json::Value> message_tree(const Envelope& head, std::string_view message) {
  const schema::Struct* type = type_of(head.api_version, head.kind);
  if (!type) return Status(Code::not_found, "unknown kind");
  schema::Box value(*type);
  SHOAL_TRY(protobuf::parse_message(message, *type, value.get()));
  json::Writer out;
  schema::encode_json_object({head.api_version, head.kind, ""}, *type, value.get(), out);
  return json::parse(out.view());
}

// A list is the message {1: ListMeta, 2: items}.
Result<json::Value> list_tree(const Envelope& head) {
  const Envelope item{head.api_version, head.kind.substr(0, head.kind.size() - 4), {}, {}};
  json::Array items;
  protobuf::Reader reader(head.raw);
  while (reader.next()) {
    if (reader.number != 2) continue;
    SHOAL_ASSIGN(json::Value tree, message_tree(item, reader.bytes));
    items.push_back(std::move(tree));
  }
  json::Value list = json::Value::object();
  list.set("kind", std::string(head.kind));
  list.set("apiVersion", std::string(head.api_version));
  list.set("metadata", json::Value::object());
  list.set("items", std::move(items));
  return list;
}

Result<json::Value> protobuf_tree(std::string_view body) {
  SHOAL_ASSIGN(const Envelope head, protobuf::open_envelope(body));
  const bool is_list = head.kind.ends_with("List") && !type_of(head.api_version, head.kind);
  return is_list ? list_tree(head) : message_tree(head, head.raw);
}

void remove_from_object(json::Value* object) {
  json::Value* metadata = object ? object->find("metadata") : nullptr;
  if (metadata) metadata->erase("managedFields");
}

}  // namespace

std::optional<json::Value> body_tree(std::string_view body, std::string_view content_type) {
  if (body.empty()) return std::nullopt;
  const auto has = [&](std::string_view word) { return content_type.find(word) != word.npos; };
  auto read = has("protobuf") ? protobuf_tree(body)
              : has("yaml")   ? yaml::parse(body)
              : has("json") || content_type.empty()
                  ? json::parse(body)
                  : Result<json::Value>(Code::invalid, "neither JSON nor YAML nor protobuf");
  return read.ok() ? std::optional(std::move(*read)) : std::nullopt;
}

void remove_managed_fields(json::Value& tree) {
  remove_from_object(&tree);
  for (const char* list : {"items", "rows"}) {
    json::Value* elements = tree.find(list);
    if (!elements || !elements->is_array()) continue;
    for (json::Value& element : elements->elements())
      remove_from_object(element.find("object") ? element.find("object") : &element);
  }
}

}  // namespace shoal::api
