#include "node/workers/writes/worker_writes_actor.hpp"

#include <algorithm>

#include "actors/api/rest/print.hpp"
#include "actors/api/writes/webhook/client/ask_all.hpp"
#include "actors/controllers/decision/access.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/base/writer/node_context.hpp"
#include "node/base/writer/writes_actor.hpp"
#include "node/operations/quarantine/rules/rules.hpp"
#include "node/workers/writes/rules/confine.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/codec/capnp/message.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::workers {
namespace {

using Verb = objects::Operation::Verb;

constexpr int requests_at_once_max = 16;  // before the actor takes other messages
constexpr int proposals_max = 3;          // of one request
constexpr Duration catch_up_deadline = 5s;
constexpr size_t label_max_bytes = 253;
constexpr size_t request_min_bytes = 1024;  // a smaller request costs as much

// These texts of a worker reach the terminals of administrators.
std::string printable_label(std::string_view text) {
  std::string out(text.substr(0, label_max_bytes));
  std::ranges::replace_if(out, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return out;
}

journal::Cause cause_of(const node::ObjectWrite& write) {
  using enum journal::Trigger;
  return {{write.observed    ? observation
           : write.continues ? progress
           : write.follows   ? version
                             : unknown},
          printable_label(write.reason)};
}

}  // namespace

Result<objects::Operation> read_write(const node::ObjectWrite& write) {
  constexpr Verb verbs[] = {Verb::create, Verb::update, Verb::update_status, Verb::remove};
  const schema::Kind* kind = writable_kind(write.resource);
  if (!kind)
    return Status(Code::forbidden, "a worker cannot write " + printable_label(write.resource));
  objects::Operation operation;
  operation.verb = verbs[static_cast<size_t>(write.verb)];
  operation.kind = kind;
  operation.namespace_ = write.namespace_;
  operation.name = write.name;
  operation.uid = write.uid;
  operation.expected = write.expected;
  if (operation.verb == Verb::remove) {
    operation.grace_s = 0;
    return operation;
  }
  operation.object = schema::Box(*kind->structure);
  // An empty element costs one word here, and up to a kilobyte when it is decoded.
  SHOAL_TRY(schema::decode_message(*kind->structure, write.object, operation.object.get(),
                                   {.traversal_max_words = write.object.size() / 4 + 64}));
  return operation;
}

struct WorkerWritesActor::Job {
  RequestQueue::Turn turn;
  node::NodeRequest request;
  api::WriteContext context;
  objects::Operation operation = {};
  std::shared_ptr<const decision::AuditRecord> audit = {};
  std::string response = {};  // for the audit log
  bool is_current = false, is_audited = false, has_paid = false, is_allowed = false;
  int proposals = 0;

  // An error lets the worker repeat the request.
  void end(Result<node::NodeAnswer> answer) {
    if (audit) {
      audit->trail->decided(is_allowed, "");
      audit->end(answer.ok() ? answer->refusal : answer.status(),
                 audit->request->wanted.verb == "create" ? 201 : 200, response);
    }
    request.reply.answer(std::move(answer));
    turn.place.reset();
  }
};

WorkerWritesActor::WorkerWritesActor(Context& context,
                                     std::shared_ptr<const WorkerWritesSetup> setup)
    : Actor(context), setup_(std::move(setup)), admission_(setup_->admission) {
  if (!admission_.disabled_plugins) return;
  auto disabled = *admission_.disabled_plugins;
  std::erase(disabled, "NodeRestriction");
  admission_.disabled_plugins = std::make_shared<const decltype(disabled)>(std::move(disabled));
}

Status WorkerWritesActor::start() {
  (void)self().send(RequestsWait{});  // the last incarnation may have died with such a message
  return {};
}

void WorkerWritesActor::on(const RequestsWait&) {
  for (int i = 0; i < requests_at_once_max; ++i) {
    auto turn = setup_->queue->take();
    if (!turn) return;
    begin(std::move(*turn));
  }
  (void)self().send(RequestsWait{});
}

void WorkerWritesActor::begin(RequestQueue::Turn turn) {
  auto mail = from_remote<node::WritesMail>(turn.request);
  if (!mail.ok()) return turn.request.reply.answer(mail.status());
  const size_t bytes = std::max(turn.request.bytes.size(), request_min_bytes);
  const auto job = std::make_shared<Job>(
      Job{std::move(turn), std::move(std::get<node::NodeRequest>(*mail)), admission_});
  const NodeName& claimed = job->request.node;
  const cluster::Member& worker = *job->turn.worker;
  if (const Status paid = setup_->queue->spend(worker, node::is_about_node(job->request),
                                               RequestQueue::Budget::request_bytes, bytes);
      !paid.ok())
    return job->end(paid);
  // The audit log must not blame another node.
  node::act_as_node(cluster::represents(worker, claimed) ? claimed : worker.name, job->context);
  job->context.now = context().wall();
  job->context.seed = context().random().seed();
  job->context.webhook_calls = setup_->webhooks.new_webhook_calls();
  // No precondition protects a token from a deleted pod or a retired key in an old view.
  if (std::holds_alternative<node::PodTokenOrder>(job->request.action))
    return judge_when_current(job);
  judge(job);
}

void WorkerWritesActor::judge(const JobPtr& job) {
  const objects::View view = setup_->replica->view();
  std::visit([&](const auto& action) { judge(job, view, action); }, job->request.action);
}

void WorkerWritesActor::judge_when_current(const JobPtr& job) {
  setup_->catch_up(reply_here<Done>(catch_up_deadline, [this, job](const Result<Done>& done) {
    if (!done.ok()) return job->end(done.status());
    job->is_current = true;
    judge(job);
  }));
}

void WorkerWritesActor::begin_audit(Job& job, api::Attributes wanted) {
  if (!setup_->audit.policy || job.is_audited) return;
  job.is_audited = true;
  for (auto* text : {&wanted.resource, &wanted.namespace_, &wanted.name})
    *text = printable_label(*text);
  decision::Audit audit = setup_->audit;
  audit.source_ip = job.turn.worker->host;
  const auto body = [&operation = job.operation] {
    return operation.object ? api::print_object(*operation.kind, operation.object, {}) : "";
  };
  job.audit = decision::AuditRecord::begin(audit, job.context.caller, wanted, "shoal-worker",
                                           context().random(), body);
  if (job.audit) job.context.audit = job.audit->trail;
}

Status WorkerWritesActor::spend(Job& job, RequestQueue::Budget budget) {
  if (job.has_paid) return {};
  job.has_paid = true;
  return setup_->queue->spend(*job.turn.worker, node::is_about_node(job.request), budget);
}

void WorkerWritesActor::judge(const JobPtr& job, const objects::View& view,
                              const node::ObjectWrite& write) {
  const cluster::Member& worker = *job->turn.worker;
  auto operation = read_write(write);
  if (!operation.ok()) {
    api::Attributes wanted;
    wanted.verb = write.verb == node::WriteVerb::create   ? "create"
                  : write.verb == node::WriteVerb::remove ? "delete"
                                                          : "update";
    wanted.resource = write.resource;
    wanted.namespace_ = write.namespace_;
    wanted.name = write.name;
    begin_audit(*job, wanted);
    return job->end(node::NodeAnswer{.refusal = operation.status()});
  }
  job->operation = std::move(*operation);
  const auto has_deleted = [&](const std::string& pod) {
    return setup_->queue->has_deleted(worker.name, pod);
  };
  const auto wanted = setup_->audit.policy ? attributes_of(job->operation) : api::Attributes();
  const objects::ReadCheck reads;
  const auto changes =
      confine_write({worker, job->request.node, view, has_deleted}, job->operation);
  if (changes.status().code() == Code::bad_request) job->operation.object = {};  // not printable
  begin_audit(*job, wanted);
  if (!reads.ok()) return job->end(node::NodeAnswer{.refusal = reads.status()});
  job->is_allowed = changes.status().code() != Code::forbidden;
  if (!changes.ok()) return refuse(job, view, changes.status());
  if (!*changes) return job->end(node::NodeAnswer{});
  // The other kinds have fixed names.
  using enum RequestQueue::Budget;
  if (write.verb == node::WriteVerb::create && !write.namespace_.empty() &&
      write.resource != "leases")
    if (Status paid = spend(*job, write.resource == "events" ? events : creations); !paid.ok())
      return job->end(node::NodeAnswer{.refusal = std::move(paid)});
  plan(job, view);
}

void WorkerWritesActor::plan(const JobPtr& job, const objects::View& view) {
  const auto& write = std::get<node::ObjectWrite>(job->request.action);
  const NodeName& node = job->request.node;
  auto planned = node::plan_at_epoch(job->context, node, write.epoch, view, job->operation);
  if (const auto& calls = job->context.webhook_calls; calls && calls->is_waiting())
    return webhook::ask_all(setup_->webhooks.webhook_dispatcher, calls, context().reentry(),
                            [this, job, view] { plan(job, view); });
  if (!planned.ok()) return refuse(job, view, planned.status());
  if (job->audit && job->audit->wants_response() && planned->object)
    job->response = api::print_object(*job->operation.kind, planned->object, {});
  if (planned->unchanged) return job->end(node::NodeAnswer{});
  if (const NodeEpoch epoch = view.snapshot().node_epoch(node); epoch != write.epoch) {
    if (epoch < write.epoch && !job->is_current) return judge_when_current(job);
    return job->end(node::NodeAnswer{
        {Code::conflict, "the node " + node + " has another epoch"}, true, false, view.revision()});
  }
  const NodeName& worker = job->turn.worker->name;
  if (write.verb == node::WriteVerb::remove && write.resource == "pods")
    setup_->queue->note_deletion(worker, pod_id(write.namespace_, write.name, write.uid));
  // The timeline names the actor of the worker.
  const std::string actor =
      write.actor.starts_with(worker + "/") ? printable_label(write.actor) : worker + "/writes";
  const LogScope as_writer(actor);
  propose(job, std::move(planned->transaction), cause_of(write));
}

void WorkerWritesActor::judge(const JobPtr& job, const objects::View& view,
                              const node::PodTokenOrder& order) {
  const auto pod = view.get<core::Pod>(order.namespace_, order.pod);
  const bool exists = pod && pod->metadata.uid == order.uid;
  api::Attributes wanted;
  wanted.verb = "create";
  wanted.version = "v1";
  wanted.resource = "serviceaccounts";
  wanted.subresource = "token";
  wanted.namespace_ = order.namespace_;
  if (exists) wanted.name = pod->spec.serviceAccountName;
  begin_audit(*job, wanted);
  const Status allowed =
      exists ? check_token({*job->turn.worker, job->request.node, view}, *pod, order.audience,
                           order.seconds)
             : Status(Code::forbidden, "a node gets tokens only for its own active pods");
  job->is_allowed = allowed.ok();
  if (!allowed.ok()) return job->end(node::NodeAnswer{.refusal = allowed});
  if (!setup_->tokens)
    return job->end(node::NodeAnswer{.refusal = {Code::unavailable, "this node issues no tokens"}});
  auto issued = api::issue_pod_token(*setup_->tokens, view, *pod, order.audience, order.seconds,
                                     true_clock_of(context().clock()).wall(), job->context.seed);
  job->end(node::NodeAnswer{.refusal = issued.status(), .token = issued.ok() ? issued->token : ""});
}

void WorkerWritesActor::judge(const JobPtr& job, const objects::View& view,
                              const node::StrikeReport& strike) {
  const NodeName& worker = job->turn.worker->name;
  api::Attributes wanted;
  wanted.verb = "create";
  wanted.group = "shoal.dev";
  wanted.resource = "quarantines";
  wanted.name = strike.component + strike.key;
  begin_audit(*job, wanted);
  auto transaction = quarantine::record_worker_strike(
      view, {strike.component, strike.key, {worker, strike.id, strike.failure}});
  job->is_allowed = transaction.ok();
  if (!transaction.ok()) return refuse(job, view, transaction.status());
  if (transaction->writes.empty()) return job->end(node::NodeAnswer{.revision = view.revision()});
  if (Status paid = spend(*job, RequestQueue::Budget::creations); !paid.ok())
    return job->end(node::NodeAnswer{.refusal = std::move(paid)});
  transaction->user = job->context.caller.user;
  propose(job, std::move(*transaction), {});
}

// The proposer answers in every case, so this needs no timer.
void WorkerWritesActor::propose(const JobPtr& job, log::Transaction transaction,
                                const journal::Cause& cause) {
  size_t bytes = 0;
  for (const auto& write : transaction.writes)
    bytes += write.key.size() + (write.body ? write.body->size() : 0);
  if (const Status paid = setup_->queue->spend(*job->turn.worker, node::is_about_node(job->request),
                                               RequestQueue::Budget::log_bytes, bytes);
      !paid.ok())
    return job->end(paid);
  const auto ended = [this, job](const Result<store::Outcome>& outcome) {
    const Code code = outcome.status().code();
    if (code == Code::timeout || code == Code::unavailable) return job->end(outcome.status());
    if (!outcome.ok()) return job->end(node::NodeAnswer{.refusal = outcome.status()});
    if (outcome->committed())
      return job->end(node::NodeAnswer{.changed = true, .revision = outcome->last});
    if (++job->proposals >= proposals_max)
      return job->end(node::NodeAnswer{.refusal = store::to_status(*outcome)});
    job->is_current = true;  // the view now includes the refused transaction
    judge(job);
  };
  const auto post = [ended, back = context().reentry()](Result<store::Outcome> outcome) {
    back.post([ended, outcome = std::move(outcome)] { ended(outcome); }, "outcome");
  };
  setup_->propose(std::move(transaction), Reply<store::Outcome>(post), cause);
}

void WorkerWritesActor::refuse(const JobPtr& job, const objects::View& view, const Status& why) {
  node::NodeAnswer answer{.refusal = why};
  const auto* write = std::get_if<node::ObjectWrite>(&job->request.action);
  const Code code = why.code();
  if (write &&
      (code == Code::conflict || code == Code::already_exists || code == Code::not_found)) {
    const auto stored =
        view.snapshot().get(objects::key_of(*job->operation.kind, write->namespace_, write->name));
    // The worker tries again when it has seen the newer version. No later view can help it.
    if (stored && code == Code::conflict && stored->revision > write->expected) {
      answer.revision = stored->revision;
      return job->end(std::move(answer));
    }
    if (stored && code == Code::already_exists) answer.revision = stored->revision;
  }
  if (!job->is_current && code != Code::bad_request) return judge_when_current(job);
  job->end(std::move(answer));
}

}  // namespace shoal::workers
