#include "actors/api/writes/webhook/review.hpp"

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::webhook {
namespace {

struct TypeName {
  std::string_view group, version, kind;
};

// The type of the request's object: that of the subresource, or else the kind.
TypeName type_of(const schema::Kind& kind, std::string_view subresource) {
  for (const auto& part : kind.subresources)
    if (part.name == subresource && !part.kind.empty())
      return {part.group, part.version, part.kind};
  return {kind.group, kind.version, kind.kind};
}

void write_text(json::Writer& out, std::string_view key, std::string_view text) {
  out.plain_key(key);
  out.text(text);
}

void write_type(json::Writer& out, std::string_view key, const TypeName& type) {
  out.plain_key(key);
  out.begin_object();
  write_text(out, "group", type.group);
  write_text(out, "version", type.version);
  write_text(out, "kind", type.kind);
  out.end_object();
}

void write_resource(json::Writer& out, std::string_view key, const schema::Kind& kind) {
  out.plain_key(key);
  out.begin_object();
  write_text(out, "group", kind.group);
  write_text(out, "version", kind.version);
  write_text(out, "resource", kind.plural);
  out.end_object();
}

void write_user(json::Writer& out, const api::Caller& caller) {
  out.plain_key("userInfo");
  out.begin_object();
  if (!caller.user.empty()) write_text(out, "username", caller.user);
  if (!caller.uid.empty()) write_text(out, "uid", caller.uid);
  if (!caller.groups.empty()) {
    out.plain_key("groups");
    out.begin_array();
    for (const auto& group : caller.groups) out.text(group);
    out.end_array();
  }
  out.end_object();
}

void write_options(json::Writer& out, const AdmissionAttributes& attributes) {
  out.plain_key("options");
  if (attributes.options_kind.empty()) return out.null();
  out.begin_object();
  write_text(out, "kind", attributes.options_kind);
  write_text(out, "apiVersion", "meta.k8s.io/v1");
  if (attributes.options.is_object())
    for (const auto& member : attributes.options.members()) {
      out.key(member.key);
      out.value(member.value);
    }
  out.end_object();
}

// The uid depends on everything that the answer can depend on.
std::string uid_of(const ReviewRequest& review_request, Seed seed) {
  return uid_for(Random(seed.variant(1)).uuid() + "\n" + std::to_string(review_request.timeout_s) +
                 "\n" + review_request.address.url + "\n" + review_request.address.ca_pem + "\n" +
                 review_request.body);
}

std::string go_type(const json::Value& review) {
  const auto text = [&](std::string_view key) {
    const auto* member = review.find(key);
    return std::string(member ? member->text_or_empty() : std::string_view());
  };
  std::string version = text("apiVersion");
  if (version.find('/') == std::string::npos) version = "/" + version;
  return version + ", Kind=" + text("kind");
}

Status wrong(std::string why) {
  return {Code::unavailable, "received invalid webhook response: " + why};
}

// In v1beta1, the uid and the type of the answer and of the patch were not checked.
Status check_answer(const json::Value& review, const json::Value& response, const Hook& hook,
                    const ReviewRequest& review_request, bool may_patch) {
  const std::string_view patch = json::at(response, "patch").text_or_empty();
  const auto* type = response.find("patchType");
  const bool has_type = type && !type->is_null();
  if (hook.review == "v1beta1") return {};
  if (json::at(response, "uid").text_or_empty() != review_request.id)
    return wrong("expected response.uid=\"" + review_request.id + "\", got \"" +
                 json::text_at(response, "uid") + "\"");
  const std::string expected = "admission.k8s.io/v1, Kind=AdmissionReview";
  if (go_type(review) != expected)
    return wrong("expected webhook response of " + expected + ", got " + go_type(review));
  if (!may_patch) {
    if (!patch.empty()) return wrong("validating webhook may not return response.patch");
    if (has_type) return wrong("validating webhook may not return response.patchType");
    return {};
  }
  if (!patch.empty() && !has_type)
    return wrong("webhook returned response.patch but not response.patchType");
  if (patch.empty() && has_type)
    return wrong("webhook returned response.patchType but not response.patch");
  if (has_type && type->text_or_empty().empty())
    return wrong("webhook returned invalid response.patchType of \"\"");
  if (has_type && type->text_or_empty() != "JSONPatch")
    return {Code::unavailable,
            "unsupported patch type \"" + std::string(type->text_or_empty()) + "\""};
  return {};
}

}  // namespace

std::string request_json(const AdmissionAttributes& attributes, const schema::Kind& version) {
  json::Writer out;
  out.begin_object();
  write_type(out, "kind", type_of(version, attributes.subresource));
  write_resource(out, "resource", version);
  if (!attributes.subresource.empty()) write_text(out, "subResource", attributes.subresource);
  write_type(out, "requestKind", type_of(attributes.kind, attributes.subresource));
  write_resource(out, "requestResource", attributes.kind);
  if (!attributes.subresource.empty())
    write_text(out, "requestSubResource", attributes.subresource);
  if (!attributes.name.empty()) write_text(out, "name", attributes.name);
  const auto namespace_ = attributes.target(version).namespace_;
  if (!namespace_.empty()) write_text(out, "namespace", namespace_);
  write_text(out, "operation", attributes.operation);
  write_user(out, attributes.caller);
  out.plain_key("dryRun");
  out.boolean(attributes.dry_run);
  write_options(out, attributes);
  out.end_object();
  return out.take();
}

std::string object_json(const AdmissionAttributes& attributes, const schema::Kind& version,
                        const schema::Box* object) {
  if (!object) return "null";
  const auto type = type_of(version, attributes.subresource);
  const std::string api_version =
      (type.group.empty() ? "" : std::string(type.group) + "/") + std::string(type.version);
  json::Writer out(2048);
  if (&version == &attributes.kind || &object->type() != attributes.kind.structure) {
    schema::encode_json_object({api_version, type.kind, {}}, object->type(), object->get(), out);
    return out.take();
  }
  const schema::Box converted =
      objects::convert(*object, attributes.kind, version, attributes.converter);
  schema::encode_json_object({api_version, type.kind, {}}, converted.type(), converted.get(), out);
  return out.take();
}

ReviewRequest review_of(const Hook& hook, const AdmissionAttributes& attributes,
                        const schema::Kind& version) {
  ReviewRequest review_request;
  review_request.address = hook.address;
  review_request.timeout_s = hook.timeout_s;
  std::string request = request_json(attributes, version);
  request.pop_back();
  request += ",\"object\":" + object_json(attributes, version, attributes.object) +
             ",\"oldObject\":" + object_json(attributes, version, attributes.old) + "}";
  review_request.body = request;
  review_request.id = uid_of(review_request, attributes.seed);
  review_request.body = "{\"kind\":\"AdmissionReview\",\"apiVersion\":\"admission.k8s.io/" +
                        std::string(hook.review) + "\",\"request\":{\"uid\":\"" +
                        review_request.id + "\"," + request.substr(1) + "}";
  return review_request;
}

Result<AdmissionResponse> read_admission_response(std::string_view answer, const Hook& hook,
                                                  const ReviewRequest& review_request,
                                                  bool may_patch) {
  const auto review = json::parse(answer);
  if (!review.ok())
    return Status(Code::unavailable, "failed to call webhook: " + review.status().message());
  const auto* response = review->find("response");
  if (!response || !response->is_object()) return wrong("webhook response was absent");
  SHOAL_TRY(check_answer(*review, *response, hook, review_request, may_patch));
  AdmissionResponse admission;
  const auto* allowed = response->find("allowed");
  admission.allowed = allowed && allowed->kind() == json::Kind::boolean && allowed->boolean();
  if (const auto* status = response->find("status")) admission.status = *status;
  if (const auto* warnings = response->find("warnings"); warnings && warnings->is_array())
    for (const auto& warning : warnings->elements())
      admission.warnings.emplace_back(warning.text_or_empty());
  if (const auto* notes = response->find("auditAnnotations"); notes && notes->is_object())
    for (const auto& note : notes->members())
      admission.audit_annotations.emplace_back(note.key, note.value.text_or_empty());
  if (!may_patch) return admission;
  auto patch = decode_base64(json::at(*response, "patch").text_or_empty());
  if (!patch.ok())
    return Status(Code::unavailable, "failed to call webhook: " + patch.status().message());
  admission.patch = std::move(*patch);
  return admission;
}

namespace {

// Returns the code with this HTTP status, and if possible with this reason.
Code code_of(int http, std::string_view reason) {
  Code found = Code::internal;
  for (int i = static_cast<int>(Code::timeout); i > 0; --i) {
    const auto code = static_cast<Code>(i);
    const auto mapping = code_mapping(code);
    if (mapping.http == http && mapping.reason == reason) return code;
    if (mapping.http == http) found = code;
  }
  return found;
}

}  // namespace

Status refuse(WebhookCalls& webhook_calls, const std::string& refuser,
              const AdmissionResponse& admission) {
  const json::Value& reported = admission.status;
  constexpr int http_error_min = 400;
  const auto* code = reported.find("code");
  int http = code && code->is_integer() ? static_cast<int>(code->integer()) : 0;
  if (http < http_error_min) http = http_error_min;
  const std::string_view reason = json::at(reported, "reason").text_or_empty();
  std::string why = refuser + " denied the request";
  if (const auto message = json::at(reported, "message").text_or_empty(); !message.empty())
    why.append(": ").append(message);
  else if (!reason.empty())
    why.append(": ").append(reason);
  else
    why += " without explanation";

  json::Value status = json::Value::object();
  status.set("kind", "Status");
  status.set("apiVersion", "v1");
  status.set("metadata", json::Value::object());
  status.set("status", "Failure");
  status.set("message", why);
  if (!reason.empty()) status.set("reason", reason);
  const auto* details = reported.find("details");
  if (details && details->is_object()) status.set("details", *details);
  status.set("code", http);
  const Status refused(code_of(http, reason), std::move(why));
  webhook_calls.refuse(refused, {http, json::print(status), admission.warnings});
  return refused;
}

}  // namespace shoal::webhook
