#include "tools/sdk/operators/runner/fault_proxy.hpp"

#include <fmt/format.h>

#include "actors/api/access/request/target.hpp"
#include "actors/net/http/client/proxy.hpp"
#include "actors/net/http/uri.hpp"
#include "actors/net/tls/token.hpp"
#include "tools/sdk/operators/analysis/events.hpp"
#include "tools/sdk/operators/runner/exec.hpp"

namespace shoal::operators {
namespace {

constexpr size_t recorded_writes_max = 100'000, unanswered_max = 1000;

// Returns a request that the proxy can read the answer of.
http::ClientRequest plain_request(const http::Request& request) {
  auto forwarded = http::forwarded_request(request);
  for (const auto name : {"accept-encoding", "content-encoding", "connection", "upgrade"})
    forwarded.headers.remove(name);
  return forwarded;
}

// Returns an empty text unless the request can change an object.
std::string verb_of_write(const api::Target& target, const http::Request& request) {
  if (request.query.has("dryRun") || target.subresource == "token") return "";
  if (target.verb == api::Verb::remove_collection) return "delete";
  const bool writes = target.verb == api::Verb::create || target.verb == api::Verb::update ||
                      target.verb == api::Verb::patch || target.verb == api::Verb::remove;
  return writes ? std::string(api::verb_name(target.verb)) : "";
}

// `verb` is the result of verb_of_write(). A new object has its name in the body, not in the path.
Key key_of_request(const Resource& resource, const api::Target& target, const std::string& verb,
                   const http::Request& request) {
  Key key{resource.kind(), target.plural == "namespaces" ? "" : target.namespace_, target.name};
  if (verb == "create" && key.name.empty()) key.name = identity_of(request.body.view()).name;
  return key;
}

// Returns true if the object of this write serves to elect a leader.
bool is_leader_lock(const Key& key, const http::Request& request) {
  if (key.name.empty()) return false;
  return key.kind == "leases.coordination.k8s.io" ||
         request.body.view().find(leader_annotation) != std::string_view::npos;
}

}  // namespace

// A request that waits for the answer of the cluster.
struct FaultProxy::Pending {
  std::shared_ptr<http::Exchange> client;
  std::optional<Write> write;
  uint64_t known_revision = 0;  // of the object, before the write
};

FaultProxy::FaultProxy(const http::ClientOptions& cluster, History& history,
                       std::vector<scenario::ExecRule> exec_rules, std::optional<Plan> plan)
    : history_(history),
      exec_rules_(std::move(exec_rules)),
      plan_(std::move(plan)),
      cluster_(cluster) {}

Status FaultProxy::listen(const tls::KeyPair& certificate) {
  http::ServerOptions options{.certificate = certificate};
  options.limits.stream_buffer_bytes = http::response_bytes_max;
  const std::shared_ptr<http::Responder> not_owned(std::shared_ptr<void>(), this);
  SHOAL_ASSIGN(server_, http::Server::start(std::move(options), not_owned));
  return {};
}

void FaultProxy::handle(http::Request&& request, std::shared_ptr<http::Exchange> client) {
  const auto target = api::parse_target(request.method, request.path, request.query.parameters());
  const Resource resource{target.group, target.version, target.plural, !target.namespace_.empty()};
  const std::string verb = target.resource ? verb_of_write(target, request) : "";
  const Key key = key_of_request(resource, target, verb, request);
  const std::string path = resource.path(key.namespace_, key.name);

  Lock lock(mutex_);
  if (token_.empty() ||
      !tls::constant_time_equal(request.headers.find("authorization"), "Bearer " + token_))
    return answer_with_error(*client, {Code::unauthorized, "use the token in $KUBECONFIG"});
  if (activity_.wants_kill) {
    if (unanswered_.size() < unanswered_max) unanswered_.push_back(std::move(client));
    return;
  }

  if (!verb.empty() && is_leader_lock(key, request)) locks_.insert(path);
  const bool recorded = target.resource && is_recorded(resource) && !locks_.contains(path);
  activity_.requests += recorded || !target.resource;
  if (key.kind == "pods" && target.subresource == "exec")
    return answer_exec(request, history_.object(key), exec_rules_, std::move(client));
  if (recorded && (!verb.empty() || target.verb == api::Verb::watch)) history_.follow(resource);

  auto forwarded = plain_request(request);
  if (target.verb == api::Verb::watch)
    return relay(request, std::move(forwarded), recorded ? key.kind : "", std::move(client));
  if (recorded && target.verb == api::Verb::list) prepare_list(request, key.kind, forwarded);
  auto pending = std::make_shared<Pending>(Pending{std::move(client)});
  if (recorded && !verb.empty()) {
    pending->write = Write{step_, verb, key, target.subresource};
    pending->known_revision = history_.revision_of(key);
  }
  forward(std::move(forwarded), std::move(pending));
}

void FaultProxy::forward(http::ClientRequest request, std::shared_ptr<Pending> pending) {
  if (pending->write && plan_ && plan_->step == step_ && !began_) {
    if (plan_->fault == Fault::delay) hold_watches();
    if (plan_->fault == Fault::kill_before && is_planned(*pending->write)) {
      mark_fault();
      activity_.injected = activity_.wants_kill = true;
      return unanswered_.push_back(pending->client);
    }
  }
  ++activity_.in_flight;
  cluster_.send(std::move(request), [this, pending](Result<http::Response> response) {
    Lock lock(mutex_);
    --activity_.in_flight;
    if (!response.ok()) return answer_with_error(*pending->client, response.status());
    answer(*pending, std::move(*response));
  });
}

void FaultProxy::answer(Pending& pending, http::Response response) {
  bool hit = false;
  if (pending.write && response.status < 300) {
    Write& write = *pending.write;
    const Identity object = identity_of(response.body.view());
    if (write.verb == "create" && write.key.name.empty()) write.key.name = object.name;
    write.creates = response.status == 201 && write.subresource.empty();
    write.step = step_;
    uint64_t& known = revisions_[write.key];
    const bool changes = write.verb == "create" || write.verb == "delete" ||
                         object.revision > std::max(known, pending.known_revision);
    known = std::max(known, object.revision);
    hit = changes && plan_ && plan_->fault != Fault::kill_before && is_planned(write);
    if (changes && writes_.size() < recorded_writes_max) writes_.push_back(write);
  }
  if (hit) {
    mark_fault();
    activity_.injected = true;
    activity_.wants_kill = plan_->fault == Fault::kill_after;
  }
  if (activity_.wants_kill) return unanswered_.push_back(pending.client);
  if (hit) return answer_with_error(*pending.client, {Code::timeout, "the request has timed out"});
  for (const auto name : {"connection", "content-length", "keep-alive", "transfer-encoding"})
    response.headers.remove(name);
  pending.client->respond(std::move(response));
}

bool FaultProxy::is_planned(const Write& write) const {
  const auto matches = [&](const Write& one) {
    return one.step == plan_->step && one.verb == plan_->verb && one.target() == plan_->kind;
  };
  return !began_ && plan_->hits_write() && matches(write) &&
         static_cast<size_t>(std::ranges::count_if(writes_, matches)) + 1 == plan_->nth;
}

bool FaultProxy::serves_old(const std::string& kind) const {
  return old_revision_ != 0 && !kind.empty() && (plan_->kind.empty() || plan_->kind == kind);
}

void FaultProxy::prepare_list(const http::Request& request, const std::string& kind,
                              http::ClientRequest& forwarded) {
  if (request.query.find("resourceVersion") != "0") return;
  accepts_old_.insert(kind);
  if (!serves_old(kind)) return;
  activity_.injected = true;
  forwarded.target = fmt::format("{}?resourceVersion={}&resourceVersionMatch=Exact",
                                 http::percent_encode(request.path, true), old_revision_);
  for (const auto& [name, value] : request.query.parameters())
    if (name == "labelSelector" || name == "fieldSelector")
      forwarded.target += "&" + name + "=" + http::percent_encode(value, false);
}

// `kind` is empty if it is not recorded.
void FaultProxy::relay(const http::Request& request, http::ClientRequest forwarded,
                       const std::string& kind, std::shared_ptr<http::Exchange> client) {
  const auto watch = std::make_shared<WatchRelay>(request, std::move(client));
  if (!kind.empty()) {
    watched_.insert(kind);
    watched_by_process_.insert(kind);
    activity_.watched_kinds = watched_by_process_.size();
    std::erase_if(planned_watches_, [](const auto& weak) { return weak.expired(); });
    if (plan_ && plan_->kind == kind) planned_watches_.push_back(watch);
  }
  if (serves_old(kind) && request.query.find("resourceVersion") == std::to_string(old_revision_)) {
    watch->hold();
    held_.push_back(watch);
  }
  watch->start(cluster_, std::move(forwarded));
}

// Watches that start later are not held, because they may begin with a list that must be current.
void FaultProxy::hold_watches() {
  mark_fault();
  activity_.holds = true;
  for (const auto& weak : planned_watches_)
    if (const auto watch = weak.lock()) held_.emplace_back(watch)->hold();
}

void FaultProxy::mark_fault() {
  began_ = true;
  activity_.writes_before_fault = writes_.size();
}

std::string FaultProxy::admit_process() {
  Lock lock(mutex_);
  unanswered_.clear();
  watched_by_process_.clear();
  activity_.requests = activity_.watched_kinds = 0;
  activity_.wants_kill = false;
  return token_ = tls::random_token(32);
}

void FaultProxy::begin_step(size_t step) {
  Lock lock(mutex_);
  step_ = step;
  if (plan_ && plan_->fault == Fault::merge && plan_->from == step) hold_watches();
  if (plan_ && plan_->fault == Fault::down && plan_->step == step) {
    mark_fault();
    activity_.injected = true;
  }
}

void FaultProxy::serve_revision(uint64_t revision) {
  Lock lock(mutex_);
  mark_fault();
  old_revision_ = revision;
  activity_.holds = true;
}

void FaultProxy::release() {
  Lock lock(mutex_);
  for (const auto& watch : std::exchange(held_, {}))
    activity_.injected |= watch->release(plan_->fault == Fault::merge) > 0;
  old_revision_ = 0;
  activity_.holds = false;
}

FaultProxy::Activity FaultProxy::activity() const {
  Lock lock(mutex_);
  return activity_;
}

std::set<std::string> FaultProxy::locks() const {
  Lock lock(mutex_);
  return locks_;
}

void FaultProxy::describe_operator(Trace& trace) const {
  Lock lock(mutex_);
  trace.writes = writes_;
  trace.watched = watched_;
  trace.accepts_old = accepts_old_;
}

}  // namespace shoal::operators
