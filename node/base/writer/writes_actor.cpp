#include "node/base/writer/writes_actor.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"

namespace shoal::node {
namespace {

constexpr Duration attempt_deadline = 15s;  // a webhook has 10 s by default
constexpr Duration first_backoff = 100ms, backoff_max = 2s;
constexpr Duration visible_wait_max = 4s;
// A sender may plan the same write again at once, so these answers are delayed.
constexpr Duration unchanged_delay = 200ms, refusal_delay = 1s;

}  // namespace

bool is_about_node(const NodeRequest& request) {
  const auto* write = std::get_if<ObjectWrite>(&request.action);
  return write && (write->resource == "nodes" || write->resource == "leases" ||
                   write->resource == "csinodes");
}

void WritesActor::on(const NodeRequest& request) {
  Lane& lane = lane_of(request);
  if (lane.waiting.size() >= requests_queued_max)
    return request.reply.answer(
        Status(Code::too_many_requests, "this node has too many writes under way"));
  lane.waiting.push_back(std::make_shared<Open>(Open{request, context().now() + request_deadline}));
  send_queued(lane);
}

void WritesActor::send_queued(Lane& lane) {
  while (!lane.waiting.empty() && lane.in_flight < requests_in_flight_max) {
    const OpenPtr open = std::move(lane.waiting.front());
    lane.waiting.pop_front();
    if (context().now() >= open->deadline) {
      open->request.reply.answer(Status(Code::timeout, "the replicas are too slow for this node"));
      continue;
    }
    ++lane.in_flight;
    send(open);
  }
}

void WritesActor::finish(const Open& open, NodeAnswer answer) {
  decided(open, std::move(answer));
  Lane& lane = lane_of(open.request);
  --lane.in_flight;
  send_queued(lane);
}

// The transport answers in every case, so this needs no timer.
void WritesActor::send(const OpenPtr& open) {
  const auto ended = [this, open](Result<NodeAnswer> answer) {
    if (!answer.ok()) return failed(open, answer.status());
    finish(*open, std::move(*answer));
  };
  NodeRequest attempt = open->request;
  attempt.reply = Reply<NodeAnswer>([ended, back = context().reentry()](Result<NodeAnswer> answer) {
    back.post([ended, answer = std::move(answer)] { ended(answer); }, "answer");
  });
  setup_.ask_upstream(to_remote(WritesMail(std::move(attempt))),
                      std::clamp<Duration>(open->deadline - context().now(), 1s, attempt_deadline));
}

void WritesActor::failed(const OpenPtr& open, const Status& why) {
  const bool is_passing = why.code() == Code::unavailable || why.code() == Code::timeout ||
                          why.code() == Code::too_many_requests;
  open->backoff = next_backoff(first_backoff, backoff_max, open->backoff);
  // The workers of a lost replica must not arrive at the next one together.
  const Duration delay = open->backoff * (64 + int(context().random().next() % 64)) / 128;
  if (is_passing && context().now() + delay < open->deadline) {
    (void)context().later(delay, [this, open] { send(open); }, "retry");
    return;
  }
  finish(*open, {.refusal = why});
}

void WritesActor::decided(const Open& open, NodeAnswer answer) {
  const Reply<NodeAnswer>& reply = open.request.reply;
  if (!reply) return;
  if (!answer.token.empty()) return reply.answer(std::move(answer));
  if (!answer.revision) {
    (void)context().later(
        answer.refusal.ok() ? unchanged_delay : refusal_delay,
        [reply, answer] { reply.answer(answer); }, "delayed");
    return;
  }
  setup_.gate->wait_revision(
      answer.revision, context().now() + visible_wait_max, [reply, answer](bool reached) {
        if (reached) return reply.answer(answer);
        reply.answer(Status(Code::timeout, "this worker has not received the result of its write"));
      });
  if (!expiring_) {
    expiring_ = true;
    (void)context().later(1s, [this] { expire_waits(); }, "expire");
  }
}

void WritesActor::expire_waits() {
  expiring_ = setup_.gate->expire(context().now());
  if (expiring_) (void)context().later(1s, [this] { expire_waits(); }, "expire");
}

}  // namespace shoal::node
