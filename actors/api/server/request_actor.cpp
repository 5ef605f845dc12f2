#include "actors/api/server/request_actor.hpp"

#include <algorithm>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/connect.hpp"
#include "actors/api/rest/disk_space.hpp"
#include "actors/api/rest/list_writer.hpp"
#include "actors/api/rest/read.hpp"
#include "actors/api/rest/token_calls.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/api/server/unstored.hpp"
#include "actors/api/writes/webhook/client/ask_all.hpp"
#include "actors/net/http/exchange.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/replica/applied_gate.hpp"
#include "storage/replica/write_journal.hpp"

namespace shoal::api {

// A write in progress.
struct RequestActor::Write {
  std::shared_ptr<WriteStep> step;
  std::shared_ptr<http::Exchange> exchange;
  WriteContext context;  // one for all plans: a retry keeps the time and the generated names
  MonoTime deadline;
  std::vector<Result<store::Outcome>> outcomes;  // of the last plan's transactions
  size_t missing = 0;
  MonoTime planned_at{};  // of the last plan
};

namespace {

constexpr shoal::Duration ask_again_after = std::chrono::milliseconds(10);
constexpr shoal::Duration propose_timeout_min = std::chrono::seconds(1);
constexpr shoal::Duration explain_timeout = std::chrono::seconds(1);

bool timed_out(const std::vector<Result<store::Outcome>>& outcomes) {
  return std::any_of(outcomes.begin(), outcomes.end(),
                     [](const auto& outcome) { return outcome.status().code() == Code::timeout; });
}

size_t written_bytes(const std::vector<log::Transaction>& transactions) {
  size_t bytes = 0;
  for (const auto& transaction : transactions)
    for (const auto& write : transaction.writes) bytes += write.body ? write.body->size() : 0;
  return bytes;
}

void refuse_while_held(const Call& call, http::Exchange& exchange, const HeldState& still) {
  respond(exchange, status_answer({Code::unavailable, still.why}, call.response_format));
}

// The reason is, for example, "patch scale by kubectl".
journal::Cause cause_of(const Call& call) {
  constexpr size_t program_bytes_max = 40;
  std::string reason(verb_name(call.target.verb));
  if (!call.target.subresource.empty()) reason.append(" ").append(call.target.subresource);
  const size_t program = std::min(call.user_agent.find_first_of("/ "), program_bytes_max);
  if (!call.user_agent.empty()) reason.append(" by ").append(call.user_agent, 0, program);
  return {{journal::Trigger::request}, std::move(reason)};
}

}  // namespace

RequestActor::RequestActor(Context& context, std::shared_ptr<const ApiSetup> setup,
                           WatchRef watches, RequestSize size)
    : Actor(context),
      setup_(std::move(setup)),
      watches_(std::move(watches)),
      work_(context, size, setup_->request_metrics.get()) {}

std::optional<HeldState> RequestActor::held_state() const {
  return setup_->held_state ? setup_->held_state() : std::nullopt;
}

WriteContext RequestActor::write_context(const Call& call) {
  WriteContext made;
  made.caller = call.caller;
  made.manager = field_manager(call);
  made.audit = call.audit;
  made.by_client = true;
  const bool of_token = call.target.plural == "tokenreviews" || call.target.subresource == "token";
  const Clock& token_clock =
      setup_->token_clock ? *setup_->token_clock : true_clock_of(context().clock());
  made.now = of_token ? token_clock.wall() : context().wall();
  made.seed = context().random().seed();
  made.tokens = setup_->tokens;
  made.disabled_plugins = setup_->disabled_plugins;
  made.not_ready_toleration = setup_->not_ready_toleration;
  made.unreachable_toleration = setup_->unreachable_toleration;
  made.webhook_calls = setup_->webhooks.new_webhook_calls();
  made.pod_runtime = setup_->pod_runtime;
  return made;
}

void RequestActor::on(const DoWrite& m) {
  if (const Status room = work_.has_room(write_slots_.waiting()); !room.ok())
    return respond(*m.exchange, status_answer(room, m.step->call().response_format));
  if (const auto still = held_state())
    return refuse_while_held(m.step->call(), *m.exchange, *still);
  if (setup_->shortage) {
    const auto& call = m.step->call();
    auto accepted = check_disk_space(call, setup_->shortage(), setup_->view());
    if (!accepted.ok()) return respond(*m.exchange, status_answer(accepted, call.response_format));
  }
  auto write =
      std::make_shared<Write>(Write{m.step, m.exchange, write_context(m.step->call()), {}, {}, 0});
  const bool converts = needs_conversion(*setup_, m.step->call());
  if (converts)
    m.step->set_kind(
        custom::with_converter(*m.step->call().kind, write->context.webhook_calls->conversions()));
  write->deadline = context().now() + request_timeout;
  if (setup_->leadership->sole_replica()) m.step->views_are_current();
  if (setup_->external_tokens && ask_issuers(write)) return;
  // A patch needs the stored object, which may be complete only after a webhook has converted it.
  work_.is_long() && !converts ? prepare(write) : plan(write);
}

// Other users get their turn between the phases of a long write.
void RequestActor::prepare(const WritePtr& write) {
  work_.run(write->step->call(), write->exchange, [this, write] {
    if (write->step->prepare(setup_->view()))
      prepare(write);
    else
      plan(write);
    return 0;
  });
}

// Returns true if the write is a TokenReview that is planned when other issuers have answered.
bool RequestActor::ask_issuers(const WritePtr& write) {
  const std::string token =
      external_token_to_review(write->context, setup_->view(), write->step->call());
  if (token.empty()) return false;
  const auto reply = reply_here<TokenAnswer>(request_timeout, [this, write](auto answer) {
    if (answer.ok()) write->context.external_token = std::make_shared<TokenAnswer>(*answer);
    plan(write);
  });
  setup_->external_tokens->check(token, tenant_of(write->step->call().caller.user),
                                 [reply](TokenAnswer known) { reply.answer(known); });
  return true;
}

void RequestActor::plan(const WritePtr& write, std::optional<objects::View> view) {
  work_.run(write->step->call(), write->exchange, [this, write, view = std::move(view)] {
    return plan_now(write, view ? *view : setup_->view());
  });
}

// Returns the number of bytes that it has proposed.
size_t RequestActor::plan_now(const WritePtr& write, const objects::View& view) {
  auto decision = write->step->plan(view, write->context);
  if (auto* answer = std::get_if<Answer>(&decision)) {
    respond(*write->exchange, std::move(*answer));
    return 0;
  }
  if (auto* transactions = std::get_if<std::vector<log::Transaction>>(&decision)) {
    const size_t bytes = written_bytes(*transactions);
    write->planned_at = context().now();
    write_slots_.acquire(write->step->call().caller.user, context().now(),
                         [this, write, planned = std::move(*transactions)]() mutable {
                           propose(write, std::move(planned));
                         });
    return bytes;
  }
  if (std::holds_alternative<NeedsAnswers>(decision)) {
    ask_webhooks(write, view);
    return 0;
  }
  when_current({write->deadline, [this, write](const Status& status) {
                  const auto& response_format = write->step->call().response_format;
                  if (!status.ok())
                    return respond(*write->exchange, status_answer(status, response_format));
                  write->step->views_are_current();
                  plan(write);
                }});
  return 0;
}

// Plans again with the same view, so that the reviews stay the same although objects change. If the
// state has changed in a way that matters, the preconditions of the transaction refuse it.
void RequestActor::ask_webhooks(const WritePtr& write, const objects::View& view) {
  const MonoTime asked_at = context().now();
  webhook::ask_all(setup_->webhooks.webhook_dispatcher, write->context.webhook_calls,
                   context().reentry(), [this, write, view, asked_at] {
                     write->deadline += context().now() - asked_at;
                     plan(write, view);
                   });
}

void RequestActor::propose(const WritePtr& write, std::vector<log::Transaction> transactions) {
  write->missing = transactions.size();
  write->outcomes.assign(transactions.size(),
                         Result<store::Outcome>(Code::unavailable, "not proposed"));
  const auto timeout = std::max(write->deadline - context().now(), propose_timeout_min);
  // The write may have waited for a slot until its client gave up.
  const bool expired =
      context().now() >= std::max(write->deadline, write->planned_at + propose_timeout_min);
  const journal::Cause cause = cause_of(write->step->call());
  for (size_t i = 0; i < transactions.size(); ++i) {
    auto reply = reply_here<store::Outcome>(
        timeout + std::chrono::seconds(1),
        [this, write, i](Result<store::Outcome> result) { outcome(write, i, std::move(result)); });
    if (setup_->writes) reply = setup_->writes->record(transactions[i], cause, std::move(reply));
    replica::Propose propose{std::move(transactions[i]), timeout, reply};
    if (expired || setup_->proposer.send(std::move(propose)) != Delivery::accepted)
      reply.answer(Status(Code::too_many_requests, "this node has too many writes under way"));
  }
}

void RequestActor::outcome(const WritePtr& write, size_t i, Result<store::Outcome> outcome) {
  write->outcomes[i] = std::move(outcome);
  if (--write->missing > 0) return;
  write_slots_.release(write->step->call().caller.user, context().now());
  if (!setup_->leadership->leader() && timed_out(write->outcomes))
    return explain([write](const std::string& why) {
      const Status status{Code::timeout,
                          "the write was not confirmed in time and may still happen: " + why};
      respond(*write->exchange, status_answer(status, write->step->call().response_format));
    });
  if (!work_.is_long()) {
    finish(write);
    return;
  }
  work_.run_always(write->step->call(), write->exchange, [this, write] { return finish(write); });
}

// Returns the size of the answer.
size_t RequestActor::finish(const WritePtr& write) {
  auto answer = write->step->finish(write->outcomes);
  if (!answer) {
    plan(write);
    return 0;
  }
  const size_t bytes = answer->body.size();
  respond(*write->exchange, std::move(*answer));
  return bytes;
}

void RequestActor::on(const DoRead& m) {
  if (const Status room = work_.has_room(); !room.ok())
    return respond(*m.exchange, status_answer(room, m.call.response_format));
  if (!m.call.kind) return read_document(m);
  if (is_connect(m.call)) return connect(m);
  auto needed = freshness(m.call);
  if (!needed.ok()) return respond(*m.exchange, error_with_warnings(m.call, needed.status()));
  if (!needed->linearizable) return read_at(m, needed->at_least);
  if (const auto still = held_state()) {
    if (!still->readable) return refuse_while_held(m.call, *m.exchange, *still);
    return read(m.call, m.exchange);
  }
  when_current({context().now() + request_timeout, [this, m](Status status) {
                  // The permission may have been revoked while the request waited.
                  Call call = m.call;
                  if (status.ok()) status = authorize(call, [this] { return setup_->view(); });
                  if (!status.ok())
                    return respond(*m.exchange, status_answer(status, m.call.response_format));
                  if (setup_->view().revision()) return read(m.call, m.exchange);
                  // A new cluster has no revision yet. A list with version 0 would be useless,
                  // because a watch that starts at version 0 may start with any state.
                  read_at(m, Revision{1});
                }});
}

void RequestActor::on(const DoUnresolved& m) {
  const auto resolve_now = [this, m](Status status) {
    const auto view = [this] { return setup_->view(); };
    Call call = m.call;
    if (status.ok()) status = authorize(call, view);
    if (!status.ok()) return respond(*m.exchange, status_answer(status, call.response_format));
    if (answer_unstored(*setup_, call, {m.accept, m.known}, m.exchange)) return;
    status = resolve(call, view);
    if (status.ok()) status = negotiate(call, m.accept);
    if (!status.ok()) return respond(*m.exchange, not_served(call, status));
    if (!is_write(call.target.verb) || is_connect(call))
      return on(DoRead{std::move(call), m.exchange});
    on(DoWrite{std::make_shared<WriteStep>(std::move(call)), m.exchange});
  };
  when_current({context().now() + request_timeout, resolve_now});
}

void RequestActor::on(const AwaitCurrent& m) {
  const auto answer = [reply = m.reply](const Status& status) {
    reply.answer(status.ok() ? Result<Done>(Done{}) : status);
  };
  when_current({context().now() + request_timeout, answer});
}

void RequestActor::when_current(CurrentWait wait) {
  if (setup_->leadership->sole_replica()) return wait.then({});
  ask_read_index(std::move(wait));
}

void RequestActor::ask_read_index(CurrentWait wait) {
  const auto left = wait.deadline - context().now();
  auto reply = reply_here<LogIndex>(left, [this, wait](Result<LogIndex> index) {
    if (index.status().code() == Code::unavailable) return wait_for_leader(wait);
    if (!index.ok()) return wait.then(index.status());
    expire_later();
    setup_->applied->wait_index(
        *index, wait.deadline, [back = context().reentry(), then = wait.then](bool reached) {
          const Status late{Code::timeout, "Timeout: this node is behind the log"};
          back.post([then, status = reached ? Status() : late] { then(status); }, "current");
        });
  });
  if (setup_->raft.send(replica::ReadIndex{reply}) != Delivery::accepted)
    reply.answer(Status(Code::too_many_requests, "the log is busy; try again"));
}

void RequestActor::wait_for_leader(CurrentWait wait) {
  if (leaderless_.size() >= leaderless_max)
    return wait.then({Code::too_many_requests, "too many requests wait for a leader; try again"});
  leaderless_.push_back(std::move(wait));
  if (leaderless_.size() > 1) return;
  context().later(ask_again_after, [this] { ask_again(); }, "ask_again");
}

void RequestActor::ask_again() {
  const auto now = context().now();
  const bool leader = bool(setup_->leadership->leader());
  for (auto& wait : std::exchange(leaderless_, {})) {
    if (now >= wait.deadline)
      explain([then = wait.then](const std::string& why) { then({Code::unavailable, why}); });
    else if (leader)
      ask_read_index(std::move(wait));
    else
      wait_for_leader(std::move(wait));
  }
}

void RequestActor::explain(std::function<void(std::string)> then) {
  const std::string unknown = "the cluster has no leader";
  if (!setup_->live) return then(unknown);
  setup_->live->why_no_leader(reply_here<std::string>(
      explain_timeout,
      [then, unknown](const Result<std::string>& why) { then(why.ok() ? *why : unknown); }));
}

void RequestActor::on(const ExpireReads&) {
  expiry_due_ = false;
  if (setup_->applied->expire(context().now())) expire_later();
}

void RequestActor::expire_later() {
  if (!expiry_due_) {
    expiry_due_ = true;
    send_later(expire_reads_every, ExpireReads{});
  }
}

// Waits until the replica has reached the revision that the request asks for.
void RequestActor::read_at(const DoRead& m, Revision at_least) {
  auto done = [back = context().reentry(), this, m](bool reached) {
    back.post([this, m, reached] {
      if (reached) return read(m.call, m.exchange);
      StatusDetails details;
      details.retry_after_s = 1;
      details.causes.push_back({"ResourceVersionTooLarge", "Too large resource version", ""});
      auto asked = query_value(m.call.query, "resourceVersion");
      auto why = asked.empty() || asked == "0"
                     ? std::string("Timeout: this node is behind the log")
                     : "Timeout: Too large resource version: " + std::string(asked) +
                           ", current: " + std::to_string(setup_->view().revision().value);
      respond(*m.exchange, status_answer({Code::timeout, why, details}, m.call.response_format));
    });
  };
  expire_later();
  setup_->applied->wait_revision(at_least, context().now() + replica::read_wait_max,
                                 std::move(done));
}

void RequestActor::read(const Call& call, const std::shared_ptr<http::Exchange>& exchange) {
  const auto& response_format = call.response_format;
  if (call.target.verb == Verb::watch) {
    if (watches_.send(OpenWatch{call, exchange}) != Delivery::accepted)
      respond(*exchange, status_answer({Code::too_many_requests, "too many watches; try again"},
                                       response_format));
    return;
  }
  if (needs_conversion(*setup_, call)) {
    const auto webhook_calls = setup_->webhooks.new_webhook_calls();
    Call converted = call;
    converted.kind = custom::with_converter(*call.kind, webhook_calls->conversions());
    return read_converted(converted, exchange, webhook_calls, setup_->view());
  }
  if (call.target.verb == Verb::list) {
    const objects::View view = setup_->view();
    const ListSources sources{view, setup_->store->window(), *setup_->cache, *setup_->encodings};
    return work_.list(std::make_shared<ListWriter>(call, sources, context().wall()), exchange);
  }
  if (!call.subresource || call.subresource->name != "log")
    return work_.run(call, exchange, [this, call, exchange] {
      Answer answer = read_answer(*setup_, call, setup_->view());
      const size_t bytes = answer.body.size();
      respond(*exchange, std::move(answer));
      return bytes;
    });
  const auto status = setup_->streams->stream_log(call, exchange);
  if (!status.ok()) respond(*exchange, status_answer(status, response_format));
}

void RequestActor::read_document(const DoRead& m) {
  work_.run(m.call, m.exchange, [this, m] {
    const http::Headers& headers = m.call.request->headers;
    answer_unstored(*setup_, m.call, {headers.find("accept"), headers.find("if-none-match")},
                    m.exchange);
    return 0;
  });
}

void RequestActor::read_converted(const Call& call, const std::shared_ptr<http::Exchange>& exchange,
                                  const std::shared_ptr<webhook::WebhookCalls>& webhook_calls,
                                  const objects::View& view) {
  work_.run(call, exchange, [=, this] {
    Answer answer = read_answer(*setup_, call, view);
    const Status& failure = webhook_calls->conversions()->failure();
    if (webhook_calls->is_waiting())
      webhook::ask_all(setup_->webhooks.webhook_dispatcher, webhook_calls, context().reentry(),
                       [=, this] { read_converted(call, exchange, webhook_calls, view); });
    else
      respond(*exchange,
              failure.ok() ? std::move(answer) : status_answer(failure, call.response_format));
    return 0;
  });
}

Answer read_answer(const ApiSetup& setup, const Call& call, const objects::View& view) {
  auto now = setup.clock->wall();
  auto answer =
      call.target.verb == Verb::get
          ? answer_get(call, view, now)
          : answer_list(call, {view, setup.store->window(), *setup.cache, *setup.encodings}, now);
  auto reported =
      answer.ok() ? std::move(*answer) : status_answer(answer.status(), call.response_format);
  add_kind_warnings(call, reported);
  return reported;
}

}  // namespace shoal::api
