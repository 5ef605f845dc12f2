#include "actors/api/server/resolve.hpp"

#include <algorithm>

#include "actors/api/access/auth/audit_trail.hpp"
#include "actors/api/access/authorization/controller_session.hpp"
#include "actors/api/access/authorization/impersonation.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/connect.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/server/setup.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/api/time.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::api {
namespace {

bool serves(std::string_view verbs, std::string_view verb) {
  if (verb.empty()) return false;  // a method without a verb (OPTIONS, TRACE)
  size_t at = verbs.find(verb);
  while (at != std::string_view::npos) {
    size_t end = at + verb.size();
    bool begins = at == 0 || verbs[at - 1] == ',';
    if (begins && (end == verbs.size() || verbs[end] == ',')) return true;
    at = verbs.find(verb, end);
  }
  return false;
}

const schema::Subresource* find_subresource(const schema::Kind& kind, std::string_view name) {
  for (const auto& sub : kind.subresources) {
    if (sub.name == name) return &sub;
  }
  return nullptr;
}

// The answer contains only objects that the user may get, so it needs no permission of its own.
bool reads_timeline(const Call& call, const Caller& caller) {
  return call.target.plural == "timelines" && call.target.verb == Verb::get && call.kind &&
         call.kind.get() == find_kind("shoal.dev", "v1alpha1", "timelines") &&
         caller.in_group(group_authenticated);
}

bool opens_session(const Call& call) {
  return is_connect(call) && call.target.subresource != "proxy";
}

// Sets `call.subresource`, and checks that it serves the verb. `call.kind` must be set.
Status resolve_subresource(Call& call) {
  const Target& target = call.target;
  const auto& kind = *call.kind;
  call.subresource = find_subresource(kind, target.subresource);
  if (!call.subresource)
    return custom::as_custom(kind) ? not_found(resource_name(kind), target.name)
                                   : no_such_resource();
  if (target.subresource == "proxy" && call.method == "OPTIONS") return {};
  if (serves(call.subresource->verbs, verb_name(target.verb))) return {};

  if (!custom::as_custom(kind)) return method_not_allowed();
  return Status(Code::method_not_allowed,
                std::string(verb_name(target.verb)) + " is not supported on resources of kind \"" +
                    std::string(kind.plural) + "." + std::string(kind.group) + "\"",
                StatusDetails{.group = std::string(kind.group), .kind = std::string(kind.plural)});
}

// Some verbs apply only to a collection within one namespace, and others only to a single object.
bool verb_fits_path(const schema::Kind& kind, const Target& target) {
  const bool spans_namespaces = kind.namespaced && target.namespace_.empty();
  if (target.verb == Verb::create) return !spans_namespaces && target.name.empty();
  if (target.verb == Verb::remove_collection) return !spans_namespaces;
  if (target.verb == Verb::update || target.verb == Verb::patch) return !target.name.empty();
  return true;
}

}  // namespace

Status resolve(Call& call, const std::function<objects::View()>& view) {
  const Target& target = call.target;
  const bool proxies = target.subresource == "proxy";  // the rest of the path is that of the pod
  if (!proxies && target.path.find("//") != std::string::npos) return no_such_resource();
  call.kind = find_kind(target.group, target.version, target.plural);
  const objects::ReadCheck reads;
  if (!call.kind) call.kind = view().find_kind(target.group, target.version, target.plural);
  SHOAL_TRY(reads.status());
  if (!call.kind) return no_such_resource();
  const auto& kind = *call.kind;
  // A permission in one namespace must not apply to objects outside of it. Only the namespace
  // itself is a part of it: namespaces/a/namespaces/b does not exist.
  const bool is_own_namespace = target.plural == "namespaces" && target.name == target.namespace_;
  if (!target.namespace_.empty() && !kind.namespaced && !is_own_namespace)
    return no_such_resource();
  if (kind.namespaced && target.namespace_.empty() && !target.name.empty())
    return no_such_resource();

  if (!target.subresource.empty()) return resolve_subresource(call);
  if (call.method == "HEAD" || !serves(kind.verbs, verb_name(target.verb)) ||
      !verb_fits_path(kind, target))
    return method_not_allowed();
  const auto errors = schema::check_path_segment(target.name);
  if (errors.empty()) return {};
  return bad_request("Name parameter invalid: " + schema::quoted(target.name) + ": " + errors[0]);
}

Status authorize(Call& call, const std::function<objects::View()>& view) {
  const bool is_session = is_controller_session(call.target);
  if (!call.acts_as && call.caller.in_group(group_masters) && !is_session) {
    if (call.audit) call.audit->decided(true, "");
    return {};
  }
  const Authorizer authorizer(view());
  auto wanted = attributes_of(call.method, call.target, call.query);
  const auto check = [&](const Caller& caller) {
    if (is_session) {
      const Status access = check_controller_session(view(), caller, call.target.name);
      if (call.audit) call.audit->decided(access.ok(), access.message());
      return access;
    }
    if (reads_timeline(call, caller)) {
      if (call.audit) call.audit->decided(true, "the permission is checked for each object");
      return Status();
    }
    // A WebSocket begins with GET. Permission to read must not be enough to run commands.
    if (opens_session(call) && authorizer.check(caller, wanted).ok()) wanted.verb = "create";
    if (call.audit) {
      const Decision decision = authorizer.decide(caller, wanted);
      call.audit->decided(decision.allowed, decision.reason);
    }
    return authorizer.check(caller, wanted);
  };
  if (!call.acts_as) return check(call.caller);
  SHOAL_ASSIGN(auto acting, impersonate(authorizer, call.caller, *call.acts_as));
  if (call.audit) call.audit->impersonates(acting);
  SHOAL_TRY(check(acting));
  call.caller = std::move(acting);
  call.acts_as.reset();
  return {};
}

Status negotiate(Call& call, std::string_view accept) {
  if (is_connect(call)) return {};  // the server at the other end chooses the format
  const bool is_stored = call.kind->verbs != "create";
  const bool is_action = call.subresource && call.target.verb == Verb::create;  // such as eviction
  const Verb verb = call.target.verb;
  const std::string_view timeout = query_value(call.query, "timeout");
  if (!timeout.empty() && verb != Verb::watch) {
    if (const auto parsed = api::Duration::parse(timeout); !parsed.ok())
      return bad_request("invalid timeout specified in the request URL - " +
                         parsed.status().message());
  }
  if (verb == Verb::patch)  // an unknown type of patch is reported before the format of the answer
    SHOAL_TRY(patch_type(call.content_type, !custom::as_custom(*call.kind)).status());
  // In Kubernetes, the subresources of these groups cannot be shown as tables.
  constexpr std::string_view without_tables[] = {"apiextensions.k8s.io", "apiregistration.k8s.io",
                                                 "resource.k8s.io"};
  const bool lacks_table =
      call.subresource && (call.subresource->name == "approval" ||
                           std::ranges::count(without_tables, call.kind->group) != 0);
  const SupportedFormats forms{.protobuf = !custom::as_custom(*call.kind),
                               .table = is_stored && !is_action && !lacks_table,
                               .list = verb == Verb::list || verb == Verb::remove_collection};
  SHOAL_ASSIGN(call.response_format, negotiate_accept(accept, verb == Verb::watch, forms));
  const std::string_view included = query_value(call.query, "includeObject");
  if (call.response_format.as != As::table || included.empty() || included == "Metadata" ||
      included == "Object" || included == "None")
    return {};
  return bad_request("Unable to convert to Table as requested: includeObject: Invalid value: " +
                     schema::quoted(included) + ": must be 'Metadata', 'Object', 'None', or empty");
}

bool is_write(Verb verb) {
  switch (verb) {
    case Verb::create:
    case Verb::update:
    case Verb::patch:
    case Verb::remove:
    case Verb::remove_collection:
      return true;
    default:
      return false;
  }
}

Answer not_served(const Call& call, const Status& status) {
  const auto& kinds = KindTable::built_in();
  const bool known_group = std::any_of(kinds.begin(), kinds.end(), [&](const schema::Kind& kind) {
    return kind.group == call.target.group;
  });
  Answer answer = status_answer(status, call.response_format);
  const bool is_custom = call.kind && custom::as_custom(*call.kind);
  if (is_custom || status.code() == Code::not_acceptable) add_kind_warnings(call, answer);
  if (known_group || status.code() != Code::not_found || !status.details().name.empty())
    return answer;
  answer.status = 404;
  answer.content_type = "text/plain; charset=utf-8";
  answer.body = "404 page not found\n";
  return answer;
}

bool needs_conversion(const ApiSetup& setup, const Call& call) {
  return setup.webhooks.webhook_dispatcher && call.kind &&
         custom::is_converted_by_webhook(*call.kind);
}

}  // namespace shoal::api
