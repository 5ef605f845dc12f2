#include "actors/controllers/decision/access.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/names.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::decision {
namespace {

constexpr size_t name_bytes_max = 512;

std::string uri_of(const api::Attributes& wanted) {
  std::string uri = wanted.group.empty() ? "/api/" : "/apis/" + wanted.group + "/";
  uri += wanted.version;
  if (!wanted.namespace_.empty() && wanted.resource != "namespaces")
    uri += "/namespaces/" + wanted.namespace_;
  for (const std::string* part : {&wanted.resource, &wanted.name, &wanted.subresource})
    if (!part->empty()) uri += "/" + *part;
  return uri;
}

}  // namespace

Result<RequestTarget> RequestTarget::of(schema::KindPtr kind, std::string_view namespace_,
                                        std::string_view name) {
  if (!kind->namespaced) namespace_ = {};
  if (!namespace_.empty() && !schema::check_dns1123_label(namespace_).empty())
    return api::bad_request("\"" + std::string(namespace_.substr(0, 100)) +
                            "\" is not a valid name of a namespace");
  if (name.size() > name_bytes_max || !schema::check_path_segment(name).empty())
    return api::bad_request("\"" + std::string(name.substr(0, 100)) +
                            "\" is not a valid name of an object");
  if (kind->namespaced && namespace_.empty() && !name.empty())
    return api::bad_request(std::string(kind->kind) + " " + std::string(name) +
                            " needs a namespace");
  return RequestTarget{std::move(kind), std::string(namespace_), std::string(name)};
}

std::string RequestTarget::key() const {
  return objects::key_of(*kind, namespace_, name);
}

std::string RequestTarget::text() const {
  return std::string(kind->kind) + " " + (namespace_.empty() ? name : namespace_ + "/" + name);
}

const std::string& RequestTarget::home() const {
  return kind->group.empty() && kind->plural == "namespaces" ? name : namespace_;
}

api::Attributes RequestTarget::request(std::string_view verb, std::string_view subresource) const {
  api::Attributes wanted;
  wanted.verb = verb;
  wanted.group = kind->group;
  wanted.version = kind->version;
  wanted.resource = kind->plural;
  wanted.subresource = subresource;
  wanted.namespace_ = home();
  wanted.name = name;
  return wanted;
}

std::shared_ptr<const AuditRecord> AuditRecord::begin(const Audit& audit, const api::Caller& caller,
                                                      const api::Attributes& wanted,
                                                      const std::string& user_agent, Random& random,
                                                      const std::function<std::string()>& body) {
  if (!audit.policy) return nullptr;
  api::AuditedRequest request;
  request.config = audit.policy->decide(caller, wanted);
  if (request.config.level == api::AuditLevel::none) return nullptr;
  request.id = random.uuid();
  request.uri = uri_of(wanted);
  request.user_agent = user_agent;
  if (!audit.source_ip.empty()) request.source_ips = {audit.source_ip};
  request.caller = caller;
  request.wanted = wanted;
  request.received = audit.now();
  if (request.config.level >= api::AuditLevel::request) request.body = Bytes::copy(body());
  request.content_type = "application/json";
  return std::make_shared<const AuditRecord>(
      AuditRecord{audit, std::make_shared<const api::AuditedRequest>(std::move(request)),
                  std::make_shared<api::AuditTrail>()});
}

bool AuditRecord::wants_response() const {
  return request->config.level == api::AuditLevel::request_response;
}

void AuditRecord::end(const Status& outcome, int http_if_ok, std::string_view response) const {
  api::AuditEvent event;
  event.request = request;
  event.time = request->received;
  if (request->config.wants(event.stage)) audit.add(event);
  event.stage = api::AuditStage::response_complete;
  if (!request->config.wants(event.stage)) return;
  event.time = audit.now();
  event.notes = trail->notes();
  event.status = outcome.ok() ? http_if_ok : code_mapping(outcome.code()).http;
  event.content_type = "application/json";
  if (!outcome.ok())
    event.body = Bytes::copy(api::status_json(outcome));
  else if (wants_response())
    event.body = Bytes::copy(response);
  audit.add(std::move(event));
}

Access::Access(const Scope& scope, objects::View view, objects::View latest, Seed seed)
    : scope_(scope),
      view_(std::move(view)),
      latest_(std::move(latest)),
      caller_(caller_of(scope, latest_)),
      random_(seed) {
  if (!scope.built_in) authorizer_.emplace(latest_);
}

Status Access::check(const api::Attributes& wanted) const {
  if (!authorizer_) return {};
  SHOAL_TRY(caller_);
  if (!scope_.covers(wanted.namespace_))
    return api::refusal(*caller_, wanted,
                        "the namespace is not in spec.namespaces of the Controller " + scope_.name);
  return authorizer_->check(*caller_, wanted);
}

std::shared_ptr<const AuditRecord> Access::record(const api::Attributes& wanted,
                                                  std::string_view body) {
  // Without its account, the controller is like a client without valid credentials.
  if (!authorizer_ || !caller_.ok()) return nullptr;
  auto record = AuditRecord::begin(scope_.audit, *caller_, wanted, scope_.manager(), random_,
                                   [body] { return std::string(body); });
  if (!record) return nullptr;
  const api::Decision decision = scope_.covers(wanted.namespace_)
                                     ? authorizer_->decide(*caller_, wanted)
                                     : api::Decision{false, "not in spec.namespaces"};
  record->trail->decided(decision.allowed, decision.reason);
  record->trail->annotate("shoal.dev/controller", scope_.name);
  return record;
}

Result<objects::BoxPtr> Access::get(const RequestTarget& target) const {
  objects::BoxPtr object = view_.get(*target.kind, target.namespace_, target.name);
  if (object) SHOAL_TRY(check_form(*target.kind, *object));
  return object;
}

Status Access::check_form(const schema::Kind& kind, const schema::Box& object) const {
  if (!custom::is_converted_by_webhook(kind)) return {};
  const auto& metadata = objects::metadata_of(kind, object);
  const auto& stored = objects::kind_to_change(view_, kind, metadata.namespace_, metadata.name);
  if (stored.version == kind.version) return {};
  return {Code::unavailable, RequestTarget{&kind, metadata.namespace_, metadata.name}.text() +
                                 " is still stored as " + std::string(stored.api_version) +
                                 "; convert it with a StorageVersionMigration"};
}

Result<std::vector<objects::BoxPtr>> Access::children(const schema::Kind& kind,
                                                      const RequestTarget& owner,
                                                      const std::string& uid,
                                                      size_t count_max) const {
  std::vector<objects::BoxPtr> found;
  const std::string namespace_(owner.kind->namespaced ? owner.namespace_ : "");
  view_.each_owned_by(kind, {namespace_, uid}, [&](const objects::BoxPtr& box) {
    const auto& metadata = objects::metadata_of(kind, *box);
    if (metadata.uid != uid && controllers::controlled_by(metadata, uid) &&
        (owner.kind->namespaced ||
         controllers::names_owner(view_, *controllers::controller_of(metadata), *owner.kind,
                                  owner.name)) &&
        scope_.covers(RequestTarget{&kind, metadata.namespace_, metadata.name}.home()))
      found.push_back(box);
    return found.size() <= count_max;
  });
  if (found.size() > count_max)
    return {Code::too_large, owner.text() + " controls more than " + std::to_string(count_max) +
                                 " objects of the kind " + std::string(kind.kind)};
  return found;
}

}  // namespace shoal::decision
