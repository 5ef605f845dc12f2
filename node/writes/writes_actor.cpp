#include "node/writes/writes_actor.hpp"

#include <algorithm>

namespace shoal::node {
namespace {

constexpr Duration attempt_deadline = 15s;  // a webhook has 10 s by default
constexpr Duration first_backoff = 100ms, backoff_max = 2s;
constexpr Duration visible_wait_max = 4s;
// A sender may plan the same write again at once, so these answers are delayed.
constexpr Duration unchanged_delay = 200ms, refusal_delay = 1s;
constexpr size_t lane_queued_min = 16;  // even if other tenants have filled the queue

}  // namespace

std::string tenant_of(const NodeRequest& request) {
  if (const auto* order = std::get_if<PodTokenOrder>(&request.action)) return order->namespace_;
  const auto* write = std::get_if<ObjectWrite>(&request.action);
  if (!write) return "/strikes";
  if (write->resource == "nodes" || write->resource == "leases" || write->resource == "csinodes")
    return "";
  return write->namespace_.empty() ? "/cluster" : write->namespace_;
}

void WritesActor::on(const NodeRequest& request) {
  auto& waiting = lanes_[tenant_of(request)].waiting;
  if (queued_ >= requests_queued_max && waiting.size() >= lane_queued_min)
    return request.reply.answer(
        Status(Code::too_many_requests, "this node has too many writes under way"));
  waiting.push_back(std::make_shared<Open>(Open{request, context().now() + request_deadline}));
  ++queued_;
  send_queued();
}

// A lane takes at most as many places as remain free, so slow requests cannot occupy all of them.
WritesActor::Lanes::iterator WritesActor::next_lane() {
  const auto may_send = [free = requests_in_flight_max - in_flight_](const auto& each) {
    return !each.second.waiting.empty() && each.second.in_flight < free;
  };
  if (const auto own = lanes_.find(""); own != lanes_.end() && may_send(*own)) return own;
  auto next = std::find_if(lanes_.upper_bound(last_tenant_), lanes_.end(), may_send);
  if (next == lanes_.end()) next = std::ranges::find_if(lanes_, may_send);
  if (next != lanes_.end()) last_tenant_ = next->first;
  return next;
}

void WritesActor::send_queued() {
  while (queued_ > 0) {
    const auto next = next_lane();
    if (next == lanes_.end()) return;
    Lane& lane = next->second;
    const OpenPtr open = std::move(lane.waiting.front());
    lane.waiting.pop_front();
    --queued_;
    if (context().now() >= open->deadline) {
      open->request.reply.answer(Status(Code::timeout, "the replicas are too slow for this node"));
      if (lane.waiting.empty() && lane.in_flight == 0) lanes_.erase(next);
      continue;
    }
    ++lane.in_flight, ++in_flight_;
    send(open);
  }
}

void WritesActor::finish(const Open& open, NodeAnswer answer) {
  decided(open, std::move(answer));
  const auto lane = lanes_.find(tenant_of(open.request));
  --in_flight_;
  if (--lane->second.in_flight == 0 && lane->second.waiting.empty()) lanes_.erase(lane);
  send_queued();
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
  open->backoff = std::clamp<Duration>(2 * open->backoff, first_backoff, backoff_max);
  // The workers of a lost replica must not arrive at the next one together.
  const Duration delay = open->backoff * (64 + int(context().random().next() % 64)) / 128;
  if (is_passing && context().now() + delay < open->deadline) {
    (void)context().later(
        delay, [this, open] { send(open); }, "retry");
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
  if (!std::exchange(expiring_, true))
    (void)context().later(
        1s, [this] { expire_waits(); }, "expire");
}

void WritesActor::expire_waits() {
  expiring_ = setup_.gate->expire(context().now());
  if (expiring_)
    (void)context().later(
        1s, [this] { expire_waits(); }, "expire");
}

}  // namespace shoal::node
