#include "actors/api/audit/event.hpp"

#include "actors/api/audit/body_tree.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::api {
namespace {

using Tree = std::optional<json::Value>;

constexpr size_t user_agent_max_bytes = 1024;

void put(json::Writer& out, std::string_view key, std::string_view text) {
  out.plain_key(key);
  out.text(text);
}

void put_if_set(json::Writer& out, std::string_view key, std::string_view text) {
  if (!text.empty()) put(out, key, text);
}

void put_list(json::Writer& out, const std::vector<std::string>& texts) {
  out.begin_array();
  for (const std::string& text : texts) out.text(text);
  out.end_array();
}

void put_user(json::Writer& out, std::string_view key, const Caller& user) {
  out.plain_key(key);
  out.begin_object();
  put_if_set(out, "username", user.user);
  put_if_set(out, "uid", user.uid);
  if (!user.groups.empty()) {
    out.plain_key("groups");
    put_list(out, user.groups);
  }
  if (!user.extra.empty()) {
    out.plain_key("extra");
    out.begin_object();
    for (const auto& [name, values] : user.extra) {
      out.key(name);
      put_list(out, values);
    }
    out.end_object();
  }
  out.end_object();
}

std::string_view audited_text(const json::Value* object, std::string_view name) {
  const json::Value* value = object ? object->find(name) : nullptr;
  return value ? value->text_or_empty() : std::string_view();
}

// The body of the request completes what its path does not say, such as the name of a new object.
void put_object_reference(json::Writer& out, const Attributes& wanted, const Tree& body) {
  const json::Value* metadata = body ? body->find("metadata") : nullptr;
  const auto either = [&](const std::string& known, std::string_view name) {
    return known.empty() ? audited_text(metadata, name) : std::string_view(known);
  };
  out.plain_key("objectRef");
  out.begin_object();
  put_if_set(out, "resource", wanted.resource);
  put_if_set(out, "namespace", either(wanted.namespace_, "namespace"));
  put_if_set(out, "name", either(wanted.name, "name"));
  put_if_set(out, "uid", audited_text(metadata, "uid"));
  put_if_set(out, "apiGroup", wanted.group);
  put_if_set(out, "apiVersion", wanted.version);
  put_if_set(out, "resourceVersion", audited_text(metadata, "resourceVersion"));
  put_if_set(out, "subresource", wanted.subresource);
  out.end_object();
}

// Errors are explained by the Status in the body.
void put_status(json::Writer& out, const AuditEvent& event, const Tree& body) {
  const bool explained = audited_text(body ? &*body : nullptr, "kind") == "Status";
  const json::Value* status = explained ? &*body : nullptr;
  out.plain_key("responseStatus");
  out.begin_object();
  out.plain_key("metadata");
  out.begin_object();
  out.end_object();
  put_if_set(out, "status", audited_text(status, "status"));
  put_if_set(
      out, "message",
      event.message.empty() ? audited_text(status, "message") : std::string_view(event.message));
  put_if_set(out, "reason", audited_text(status, "reason"));
  if (const json::Value* details = status ? status->find("details") : nullptr) {
    out.plain_key("details");
    out.value(*details);
  }
  out.plain_key("code");
  out.integer(event.status);
  out.end_object();
}

void put_body(json::Writer& out, std::string_view key, Tree& body, bool omit_managed_fields) {
  if (!body) return;
  if (omit_managed_fields) remove_managed_fields(*body);
  out.plain_key(key);
  out.value(*body);
}

void put_times(json::Writer& out, const AuditEvent& event) {
  const auto text = [](WallTime time) {
    return MicroTime::from_unix_ns(to_unix_ns(time)).to_string();
  };
  put(out, "requestReceivedTimestamp", text(event.request->received));
  put(out, "stageTimestamp", text(event.time));
}

void put_request(json::Writer& out, const AuditEvent& event) {
  const AuditedRequest& request = *event.request;
  put(out, "kind", "Event");
  put(out, "apiVersion", "audit.k8s.io/v1");
  put(out, "level", name_of(request.config.level));
  put(out, "auditID", request.id);
  put(out, "stage", name_of(event.stage));
  put(out, "requestURI", request.uri);
  put(out, "verb", request.wanted.verb);
  put_user(out, "user", request.caller);
  if (event.notes.impersonated) put_user(out, "impersonatedUser", *event.notes.impersonated);
  if (!request.source_ips.empty()) {
    out.plain_key("sourceIPs");
    put_list(out, request.source_ips);
  }
  const std::string& agent = request.user_agent;
  put_if_set(out, "userAgent",
             agent.size() > user_agent_max_bytes
                 ? agent.substr(0, user_agent_max_bytes) + "...TRUNCATED"
                 : agent);
}

// Whether the server has read the body. As in Kubernetes, the log does not contain the bodies of
// requests that were refused before. Otherwise, anybody could fill the disk.
bool has_read_body(const AuditEvent& event) {
  const auto& notes = event.notes.annotations;
  const auto decision = notes.find(AuditTrail::decision);
  return event.stage != AuditStage::request_received && decision != notes.end() &&
         decision->second == "allow";
}

}  // namespace

std::string print_event(const AuditEvent& event) {
  const AuditedRequest& request = *event.request;
  const AuditLevel level = request.config.level;
  const bool omit = request.config.omit_managed_fields;
  Tree sent;
  if (has_read_body(event)) sent = body_tree(request.body.view(), request.content_type);
  Tree answered = body_tree(event.body.view(), event.content_type);
  json::Writer out;
  out.begin_object();
  put_request(out, event);
  if (request.wanted.is_resource()) put_object_reference(out, request.wanted, sent);
  if (event.status) put_status(out, event, answered);
  if (level >= AuditLevel::request) put_body(out, "requestObject", sent, omit);
  if (level == AuditLevel::request_response) put_body(out, "responseObject", answered, omit);
  put_times(out, event);
  if (!event.notes.annotations.empty()) {
    out.plain_key("annotations");
    out.begin_object();
    for (const auto& [name, value] : event.notes.annotations) {
      out.key(name);
      out.text(value);
    }
    out.end_object();
  }
  out.end_object();
  return out.take();
}

}  // namespace shoal::api
