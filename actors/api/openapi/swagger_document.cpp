#include "actors/api/openapi/swagger_document.hpp"

#include "actors/api/openapi/document_form.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

using json::Value;

// The members of an object without its braces.
std::string members_text(const Value& object) {
  const std::string text = json::print(object);
  return text.substr(1, text.size() - 2);
}

void append_members(const Value& object, std::string& text) {
  if (object.members().empty()) return;
  if (!text.empty()) text += ',';
  text += members_text(object);
}

Value head_of(std::string_view version) {
  Value head = *json::parse(R"({"swagger":"2.0","info":{"title":"Kubernetes"},
    "securityDefinitions":{"BearerToken":{"type":"apiKey","name":"authorization","in":"header",
      "description":"A bearer token."}},"security":[{"BearerToken":[]}]})");
  head.find("info")->set("version", version);
  return head;
}

Value as_document(SwaggerPart part) {
  Value document = Value::object();
  document.set("paths", std::move(part.paths));
  document.set("definitions", std::move(part.definitions));
  return document;
}

}  // namespace

SwaggerDocument::SwaggerDocument(Value document, std::string_view version) {
  const Value head = head_of(version);
  head_ = members_text(head);
  SwaggerPart part = swagger_part(std::move(document));
  for (const json::Member& type : part.definitions.members()) names_.insert(type.key);
  paths_ = members_text(part.paths);
  definitions_ = members_text(part.definitions);
  message_ = swagger_message(head) + swagger_message(as_document(std::move(part)));
}

void SwaggerDocument::drop_known(SwaggerPart& part) const {
  std::erase_if(part.definitions.members(),
                [&](const json::Member& type) { return names_.contains(type.key); });
}

std::string SwaggerDocument::text(const std::vector<SwaggerPart>& custom) const {
  std::string paths = paths_, definitions = definitions_;
  for (const SwaggerPart& part : custom) {
    append_members(part.paths, paths);
    append_members(part.definitions, definitions);
  }
  return "{" + head_ + ",\"paths\":{" + paths + "},\"definitions\":{" + definitions + "}}";
}

std::string SwaggerDocument::message(const std::vector<SwaggerPart>& custom) const {
  std::string message = message_;
  for (const SwaggerPart& part : custom) message += swagger_message(as_document(part));
  return message;
}

}  // namespace shoal::api
