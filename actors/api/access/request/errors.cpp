#include "actors/api/access/request/errors.hpp"

#include <algorithm>

#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  out += text;
  out += '"';
  return out;
}

std::string qualified(const std::string& word, const std::string& group) {
  return group.empty() ? word : word + "." + group;
}

StatusDetails details_of(const ResourceName& resource, std::string_view name) {
  StatusDetails details;
  details.name = name;
  details.group = resource.group;
  details.kind = resource.plural;
  return details;
}

std::string list_of(const std::vector<Cause>& causes) {
  std::string out;
  for (const Cause& cause : causes) {
    if (!out.empty()) out += ", ";
    out += cause.field.empty() ? cause.message : cause.field + ": " + cause.message;
  }
  return causes.size() == 1 ? out : "[" + out + "]";
}

}  // namespace

Status not_found(const ResourceName& resource, std::string_view name) {
  return {Code::not_found,
          qualified(resource.plural, resource.group) + " " + in_quotes(name) + " not found",
          details_of(resource, name)};
}

Status already_exists(const ResourceName& resource, std::string_view name) {
  return {Code::already_exists,
          qualified(resource.plural, resource.group) + " " + in_quotes(name) + " already exists",
          details_of(resource, name)};
}

Status conflict(const ResourceName& resource, std::string_view name, std::string_view why) {
  return {Code::conflict,
          "Operation cannot be fulfilled on " + qualified(resource.plural, resource.group) + " " +
              in_quotes(name) + ": " + std::string(why),
          details_of(resource, name)};
}

Status forbidden(const ResourceName& resource, std::string_view name, std::string_view why,
                 std::vector<Cause> causes) {
  StatusDetails details = details_of(resource, name);
  details.causes = std::move(causes);
  std::string subject = qualified(resource.plural, resource.group);
  if (!name.empty()) subject += " " + in_quotes(name);
  if (!subject.empty()) subject += " is ";
  return {Code::forbidden, subject + "forbidden: " + std::string(why), std::move(details)};
}

Status invalid(const ResourceName& resource, std::string_view name, std::vector<Cause> found) {
  // Both API groups of Events share one validation, which names the older one.
  if (resource.group == "events.k8s.io")
    return invalid({"", "events", "Event"}, name, std::move(found));
  constexpr size_t causes_max = 200, causes_max_bytes = 1u << 20;
  std::vector<Cause> causes;  // each only once
  size_t bytes = 0;
  for (Cause& cause : found) {
    if (causes.size() == causes_max || bytes > causes_max_bytes) break;
    if (std::ranges::find(causes, cause) != causes.end()) continue;
    bytes += cause.field.size() + cause.message.size();
    causes.push_back(std::move(cause));
  }
  StatusDetails details = details_of(resource, name);
  details.kind = resource.kind;
  std::string message = qualified(resource.kind, resource.group) + " " + in_quotes(name) +
                        " is invalid: " + list_of(causes);
  details.causes = std::move(causes);
  return {Code::invalid, std::move(message), std::move(details)};
}

Status bad_request(std::string message) {
  return {Code::bad_request, std::move(message)};
}

Status no_such_resource() {
  return {Code::not_found, "the server could not find the requested resource", StatusDetails{}};
}

Status method_not_allowed() {
  return {Code::method_not_allowed,
          "the server does not allow this method on the requested resource", StatusDetails{}};
}

Status unauthorized() {
  return {Code::unauthorized, "Unauthorized"};
}

Status expired(std::string message) {
  return {Code::expired, std::move(message)};
}

Status expired_continue() {
  return {Code::expired,
          "The provided continue parameter is too old to display a consistent list result. You can "
          "start a new list without the continue parameter, or use the continue token in this "
          "response to retrieve the remainder of the results. Continuing with the provided token "
          "results in an inconsistent list - objects that were created, modified, or deleted "
          "between the time the first chunk was returned and now may show up in the list."};
}

Cause field_required(std::string field, std::string_view detail) {
  std::string message = "Required value";
  if (!detail.empty()) message += ": " + std::string(detail);
  return {"FieldValueRequired", std::move(message), std::move(field)};
}

Cause field_invalid(std::string field, std::string_view value_json, std::string_view detail) {
  return {"FieldValueInvalid",
          "Invalid value: " + std::string(value_json) + ": " + std::string(detail),
          std::move(field)};
}

Cause field_forbidden(std::string field, std::string_view detail) {
  return {"FieldValueForbidden", "Forbidden: " + std::string(detail), std::move(field)};
}

namespace {

void text_member(json::Writer& out, std::string_view key, const std::string& value) {
  if (value.empty()) return;
  out.plain_key(key);
  out.text(value);
}

void write_cause(json::Writer& out, const Cause& cause) {
  out.begin_object();
  text_member(out, "reason", cause.reason);
  text_member(out, "message", cause.message);
  text_member(out, "field", cause.field);
  out.end_object();
}

void write_details(json::Writer& out, const StatusDetails& details) {
  out.plain_key("details");
  out.begin_object();
  text_member(out, "name", details.name);
  text_member(out, "group", details.group);
  text_member(out, "kind", details.kind);
  text_member(out, "uid", details.uid);
  if (!details.causes.empty()) {
    out.plain_key("causes");
    out.begin_array();
    for (const Cause& cause : details.causes) write_cause(out, cause);
    out.end_array();
  }
  if (details.retry_after_s > 0) {
    out.plain_key("retryAfterSeconds");
    out.integer(details.retry_after_s);
  }
  out.end_object();
}

}  // namespace

namespace {

// Kubernetes reports errors without a known reason with code 500 and an empty reason.
bool is_unexplained(const Status& status) {
  return status.code() == Code::internal &&
         !status.message().starts_with("Internal error occurred");
}

}  // namespace

std::string status_json(const Status& status, const std::string& continue_token) {
  json::Writer out;
  out.begin_object();
  out.plain_key("kind");
  out.text("Status");
  out.plain_key("apiVersion");
  out.text("v1");
  out.plain_key("metadata");
  out.begin_object();
  text_member(out, "continue", continue_token);
  out.end_object();
  out.plain_key("status");
  out.text(status.ok() ? "Success" : "Failure");
  text_member(out, "message", status.message());
  if (!is_unexplained(status))
    text_member(out, "reason", std::string(code_mapping(status.code()).reason));
  if (status.has_details()) write_details(out, status.details());
  if (!status.ok()) {
    out.plain_key("code");
    out.integer(code_mapping(status.code()).http);
  }
  out.end_object();
  return out.take();
}

std::string created_status() {
  return R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success","code":201})";
}

}  // namespace shoal::api
