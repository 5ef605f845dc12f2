#include "actors/api/rest/token_calls.hpp"

#include <algorithm>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/access/authorization/node_authorizer.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/writes/registry/managed_fields.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/defaults.hpp"

namespace shoal::api {
namespace {

using authentication::TokenRequest;

const ResourceName request_name{"authentication.k8s.io", "TokenRequest", "TokenRequest"};
constexpr int64_t seconds_min = 600;
constexpr int64_t seconds_max = int64_t{1} << 32;

std::string quoted(const std::string& text) {
  return "\"" + text + "\"";
}

Status no_tokens() {
  return {Code::internal, "Internal error occurred: this server issues no tokens"};
}

// TokenRequest is not a kind of its own, but its fields are managed as if it were one.
const schema::Kind& kind_of_request() {
  static const schema::Kind kind = [] {
    schema::Kind made{};
    made.group = "authentication.k8s.io";
    made.version = "v1";
    made.kind = "TokenRequest";
    made.api_version = "authentication.k8s.io/v1";
    made.structure = &TokenRequest::descriptor();
    made.metadata_offset = made.structure->find("metadata")->offset;
    return made;
  }();
  return kind;
}

// The object in the request must be that of the path, as far as it is named.
Status check_names(const Call& call, const TokenRequest& request) {
  const auto& metadata = request.metadata;
  if (!metadata.namespace_.empty() && metadata.namespace_ != call.target.namespace_)
    return bad_request(
        "the namespace of the provided object does not match the namespace sent on the request");
  if (metadata.name.empty() || metadata.name == call.target.name) return {};
  return invalid(request_name, call.target.name,
                 {field_invalid("metadata.name", quoted(metadata.name),
                                "must match the service account name if specified")});
}

std::string print_members(const api::StringMap<api::Json>& members) {
  json::Writer out;
  out.begin_object();
  for (const auto& [name, value] : members) {
    out.key(name);
    out.raw(value.text());
  }
  out.end_object();
  return out.take();
}

Status check_spec(const authentication::TokenRequestSpec& spec) {
  const int64_t seconds = spec.expirationSeconds.value_or(0);
  std::vector<Cause> causes;
  auto refuse = [&](std::string_view why) {
    causes.push_back(field_invalid("spec.expirationSeconds", std::to_string(seconds), why));
  };
  if (seconds < seconds_min) refuse("may not specify a duration less than 10 minutes");
  if (seconds > seconds_max) refuse("may not specify a duration larger than 2^32 seconds");
  if (!spec.attestations.empty())
    causes = {field_invalid("spec.attestations", print_members(spec.attestations),
                            "attestations may only be specified with a webhook bound object "
                            "reference")};
  if (causes.empty()) return {};
  return invalid(request_name, "", std::move(causes));
}

// Finds the object that the token is to be bound to, and returns its uid.
Result<Uid> bind(const objects::View& view, const authentication::BoundObjectReference& reference,
                 TokenParameters& parameters) {
  const auto& namespace_ = parameters.account.metadata.namespace_;
  const auto& name = reference.name;
  const size_t slash = reference.apiVersion.find('/');
  const std::string group = slash == std::string::npos ? "" : reference.apiVersion.substr(0, slash);
  const std::string version =
      reference.apiVersion.substr(slash == std::string::npos ? 0 : slash + 1);
  auto missing = [&](const char* plural) {
    return name.empty() ? bad_request("Name parameter required.")
                        : not_found({"", plural, ""}, name);
  };
  if (group.empty() && reference.kind == "Pod") {
    const auto pod = view.get<core::Pod>(namespace_, name);
    if (!pod) return missing("pods");
    if (pod->spec.serviceAccountName != parameters.account.metadata.name)
      return bad_request("cannot bind token for serviceaccount " +
                         quoted(parameters.account.metadata.name) +
                         " to pod running with different serviceaccount name.");
    bind_to_pod(view, *pod, parameters);
    return pod->metadata.uid;
  }
  if (group.empty() && reference.kind == "Node") {
    const auto node = view.get<core::Node>("", name);
    if (!node) return missing("nodes");
    parameters.node = TokenObject{name, node->metadata.uid};
    return node->metadata.uid;
  }
  if (group.empty() && reference.kind == "Secret") {
    const auto secret = view.get<core::Secret>(namespace_, name);
    if (!secret) return missing("secrets");
    parameters.secret = TokenObject{name, secret->metadata.uid};
    return secret->metadata.uid;
  }
  return bad_request("cannot bind token to object of type " + group + "/" + version +
                     ", Kind=" + reference.kind);
}

Status bind_to_object(const objects::View& view, const TokenRequest& request,
                      TokenParameters& parameters) {
  const auto& reference = request.spec.boundObjectRef;
  if (!reference) return {};
  SHOAL_ASSIGN(const Uid uid, bind(view, *reference, parameters));
  if (reference->uid.empty() || reference->uid == uid) return {};
  return conflict({"", reference->kind, ""}, reference->name,
                  "the UID in the bound object reference (" + reference->uid +
                      ") does not match the UID in record. The object might have been deleted and "
                      "then recreated");
}

// kube-apiserver first compares a token with its own internal one. The message of this comparison
// comes before that of the second check, unless both say the same.
std::string review_error(const std::string& error) {
  constexpr std::string_view unknown = "invalid bearer token";
  if (error.empty() || error == unknown) return error;
  return "[" + std::string(unknown) + ", " + error + "]";
}

// Like the plugin NodeRestriction of Kubernetes: a node gets tokens only for its pods, and they end
// with the pod.
Status check_node(const WriteContext& context, const objects::View& view, const Call& call,
                  const authentication::TokenRequestSpec& spec) {
  const auto node = node_of(context.caller);
  if (!node || context.caller.in_group(group_masters)) return {};
  const auto refuse = [&](std::string_view why) {
    return forbidden(resource_name(*call.kind), call.target.name, why);
  };
  const auto& bound = spec.boundObjectRef;
  if (!bound || bound->apiVersion != "v1" || bound->kind != "Pod" || bound->name.empty())
    return refuse("node requested token not bound to a pod");
  if (bound->uid.empty()) return refuse("node requested token with a pod binding without a uid");
  const auto pod = view.get<core::Pod>(call.target.namespace_, bound->name);
  if (pod && pod->spec.nodeName != *node)
    return refuse("node requested token bound to a pod scheduled on a different node");
  return {};  // a missing pod is reported later
}

// Tokens of other issuers are valid only for the audiences of the API.
std::vector<std::string> api_audiences_in(const Tokens& tokens, std::vector<std::string> asked) {
  if (asked.empty()) return tokens.audiences;
  std::erase_if(asked, [&](const auto& one) { return !std::ranges::count(tokens.audiences, one); });
  return asked;
}

}  // namespace

Result<TokenRequest> request_token(const WriteContext& context, const objects::View& view,
                                   const Call& call, TokenRequest request) {
  if (!context.tokens) return no_tokens();
  schema::apply_defaults(TokenRequest::descriptor(), &request, rules());
  SHOAL_TRY(check_names(call, request));
  SHOAL_TRY(check_node(context, view, call, request.spec));
  auto& metadata = request.metadata;
  const schema::Box written = schema::Box::of(request);
  metadata.managedFields =
      managed_fields(context, {kind_of_request(), nullptr, written, call.subresource->name}, {});
  const auto account = view.get<core::ServiceAccount>(call.target.namespace_, call.target.name);
  if (!account) return not_found(resource_name(*call.kind), call.target.name);
  const auto& found = account->metadata;
  if (!metadata.uid.empty() && metadata.uid != found.uid)
    return conflict({request_name.group, request_name.kind, ""}, found.name,
                    "the UID in the token request (" + metadata.uid +
                        ") does not match the UID of the service account (" + found.uid + ")");
  metadata.name = found.name;
  metadata.namespace_ = found.namespace_;
  metadata.uid = found.uid;
  metadata.creationTimestamp = api::Time::from_unix_ns(to_unix_ns(context.now));
  auto& spec = request.spec;
  if (spec.audiences.empty()) spec.audiences = context.tokens->audiences;
  SHOAL_TRY(check_spec(spec));
  TokenParameters parameters{
      .account = *account, .audiences = spec.audiences, .seconds = *spec.expirationSeconds};
  SHOAL_TRY(bind_to_object(view, request, parameters));
  SHOAL_ASSIGN(auto issued, issue_token(*context.tokens, parameters, context.now, context.seed));
  request.status.token = std::move(issued.token);
  request.status.expirationTimestamp = api::Time::from_unix_ns(to_unix_ns(issued.expires));
  return request;
}

void describe_user(const Caller& caller, authentication::UserInfo& user) {
  user.username = caller.user;
  user.uid = caller.uid;
  user.groups = caller.groups;
  for (const auto& [name, values] : caller.extra) user.extra[name].items = values;
}

std::string external_token_to_review(const WriteContext& context, const objects::View& view,
                                     const Call& call) {
  if (call.kind->structure != &authentication::TokenReview::descriptor() || !context.tokens)
    return {};
  const auto media = body_media(call.content_type, true);
  if (!media.ok()) return {};
  const auto body =
      read_body(expected_body(call), *media, call.body.view(), FieldValidation::ignore);
  if (!body.ok()) return {};
  const auto& spec = body->value.as<authentication::TokenReview>().spec;
  if (api_audiences_in(*context.tokens, spec.audiences).empty()) return {};
  const auto own = check_token(*context.tokens, view, context.now, spec.token, spec.audiences);
  return own.caller || own.from_state ? std::string() : spec.token;
}

Status review_token(const WriteContext& context, const objects::View& view,
                    authentication::TokenReview& review) {
  const auto& spec = review.spec;
  if (spec.token.empty()) return bad_request("token is required for TokenReview in authentication");
  if (!context.tokens) return no_tokens();
  TokenAnswer answer;
  const Credentials credentials{
      .certificate_user = {}, .certificate_groups = {}, .authorization = "Bearer " + spec.token};
  const auto who = authenticate(credentials, [&](std::string_view token) {
    answer = check_token(*context.tokens, view, context.now, token, spec.audiences);
    if (!answer.caller && context.external_token && context.external_token->caller)
      answer = {context.external_token->caller, api_audiences_in(*context.tokens, spec.audiences)};
    return answer;
  });
  review.status = {};
  review.status.authenticated = answer.caller.has_value();
  review.status.error = review_error(answer.error);
  if (!answer.caller) return {};
  describe_user(who.caller, review.status.user);
  review.status.audiences = answer.audiences;
  return {};
}

}  // namespace shoal::api
