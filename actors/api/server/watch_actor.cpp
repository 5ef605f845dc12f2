#include "actors/api/server/watch_actor.hpp"

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/request_metrics.hpp"
#include "actors/api/writes/webhook/client/ask_all.hpp"
#include "actors/net/http/cork.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/kinds/custom/custom_kind.hpp"

namespace shoal::api {
namespace {

constexpr shoal::Duration check_every = std::chrono::milliseconds(500);
constexpr size_t running_conversions_max = 16;    // of one user
constexpr size_t waiting_conversions_max = 1024;  // then the user's new watches are refused

// A round over all watches costs about the same for one change as for ten. With many watches, the
// actor therefore pauses after a round, and lets changes accumulate.
constexpr size_t pausing_watches_min = 100;
constexpr shoal::Duration round_pause_per_watch = std::chrono::microseconds(20);
constexpr shoal::Duration round_pause_max = std::chrono::milliseconds(50);

// A watch outlives changes of its CustomResourceDefinition. With the old kind, it could not read
// objects that are stored in a new version.
void follow_definition(WatchSession& session, const ApiSetup& setup) {
  const schema::Kind& kind = *session.call().kind;
  if (!custom::as_custom(kind)) return;
  if (auto current = setup.view().find_kind(kind.group, kind.version, kind.plural))
    session.set_kind(std::move(current));
}

}  // namespace

WatchActor::WatchActor(Context& context, std::shared_ptr<const ApiSetup> setup)
    : Actor(context), setup_(std::move(setup)) {}

WatchActor::~WatchActor() {
  for (auto& [id, watch] : watches_) watch.exchange->finish();
  setup_->watches->store(0);
}

Status WatchActor::start() {
  return {};
}

// Runs only while there are watches. All actors that poll do so at the same multiples of the
// period, so that the process wakes up only once.
void WatchActor::check_later() {
  if (reconciling_ || watches_.empty()) return;
  reconciling_ = true;
  context().later(
      poll_delay(context().now(), check_every), [this] { check_timeouts(); }, "check_timeouts");
}

void WatchActor::on(const OpenWatch& m) {
  // Set this before reading the view, so that this actor is notified about all later changes.
  setup_->watches->store(watches_.size() + 1);
  if (!needs_conversion(*setup_, m.call)) return open(m, setup_->view(), nullptr);
  if (const auto queue = conversions_.find(std::string(tenant_of(m.call.caller.user)));
      queue != conversions_.end() && queue->second.waiting.size() >= waiting_conversions_max) {
    const Status full(Code::too_many_requests,
                      "too many watches of this user wait for a conversion; try again later");
    return respond(*m.exchange, status_answer(full, m.call.response_format));
  }
  const auto webhook_calls = setup_->webhooks.new_webhook_calls();
  OpenWatch converted = m;
  converted.call.kind = custom::with_converter(*m.call.kind, webhook_calls->conversions());
  open(converted, setup_->view(), webhook_calls);
}

void WatchActor::open(const OpenWatch& m, const objects::View& view,
                      const std::shared_ptr<webhook::WebhookCalls>& webhook_calls) {
  auto session = WatchSession::open(m.call, view);
  if (webhook_calls && webhook_calls->is_waiting())
    return convert(m.call.caller.user, {m.exchange, webhook_calls, [this, m, view, webhook_calls] {
                                          open(m, view, webhook_calls);
                                        }});
  if (webhook_calls && !webhook_calls->conversions()->failure().ok())
    session = webhook_calls->conversions()->failure();
  if (session.ok() && !places_.take(tenant_of(m.call.caller.user), 1))
    session = Status(Code::too_many_requests,
                     "this node has no room for another watch of this user; close some watches");
  if (!session.ok()) return respond(*m.exchange, error_with_warnings(m.call, session.status()));
  if (webhook_calls) session->set_kind(custom::as_custom(*m.call.kind)->origin);
  uint64_t id = next_id_++;
  auto seconds = session->timeout_s();
  shoal::Duration lasts =
      seconds ? std::chrono::seconds(std::max<int64_t>(*seconds, 0))
              : watch_timeout_min + shoal::Duration(context().random().below(
                                        static_cast<uint64_t>(watch_timeout_min.count())));
  auto now = context().now();
  Answer head;
  add_kind_warnings(m.call, head);
  with_warnings(std::move(head.warnings), m.exchange)
      ->start(200, {{"content-type", std::string(content_type(m.call.response_format, true))}});
  auto back = context().reentry();
  m.exchange->on_close([back, this, id] { back.post([this, id] { close(id); }, "closed"); });
  m.exchange->on_drained([back, this, id] { back.post([this, id] { resume(id); }, "drained"); });
  auto [place, fresh] = watches_.emplace(
      id, Watch{std::move(*session), m.exchange, now + lasts, now + bookmark_every});
  if (setup_->request_metrics)
    place->second.events = &setup_->request_metrics->watch_events(m.call);
  pump(id, place->second);
  check_later();
}

void WatchActor::on(const Changed& m) {
  // If there are many changes, several notifications wait; the first one handles all of them.
  if (m.revision > seen_ && !pausing_) send_changes();
}

void WatchActor::send_changes() {
  seen_ = setup_->store->window().last();
  pump_all();
  if (watches_.size() < pausing_watches_min) return;
  pausing_ = true;
  const auto end_pause = [this] {
    pausing_ = false;
    if (setup_->store->window().last() > seen_) send_changes();
  };
  context().later(std::min(round_pause_per_watch * std::ssize(watches_), round_pause_max),
                  end_pause, "end_pause");
}

void WatchActor::pump_all() {
  const http::Cork cork;
  for (auto& [id, watch] : watches_) pump(id, watch);
  encoded_ = {};
  for (uint64_t id : closed_) close(id);
  closed_.clear();
  setup_->watches->store(watches_.size());
}

Result<Bytes> WatchActor::next(Watch& watch) {
  return watch.session.next(setup_->store->window(), *setup_->cache, encoded_, watch_chunk_bytes,
                            context().wall());
}

// Returns an empty chunk until the webhook has answered. The same events are then computed again.
Result<Bytes> WatchActor::next_converted(uint64_t id, Watch& watch) {
  if (watch.converting) return Bytes();
  if (!watch.webhook_calls) {
    watch.webhook_calls = setup_->webhooks.new_webhook_calls();
    watch.until = setup_->store->window().last();
  }
  const auto webhook_calls = watch.webhook_calls;
  const schema::KindPtr kind = watch.session.call().kind;
  WatchSession session = watch.session;
  session.set_kind(custom::with_converter(*kind, webhook_calls->conversions()));
  EventCache unshared;  // these events depend on the answers of the webhook
  auto chunk = session.next(setup_->store->window(), *setup_->cache, unshared, watch_chunk_bytes,
                            context().wall(), watch.until);
  if (webhook_calls->is_waiting()) {
    watch.converting = true;
    const auto converted = [this, id] {
      const auto found = watches_.find(id);
      if (found == watches_.end()) return;
      found->second.converting = false;
      pump(id, found->second);
    };
    convert(session.call().caller.user, {watch.exchange, webhook_calls, converted});
    return Bytes();
  }
  watch.webhook_calls = nullptr;
  if (!webhook_calls->conversions()->failure().ok()) return webhook_calls->conversions()->failure();
  session.set_kind(kind);
  watch.session = std::move(session);
  return chunk;
}

void WatchActor::convert(const std::string& user, Conversion conversion) {
  const std::string tenant(tenant_of(user));
  conversions_[tenant].waiting.push_back(std::move(conversion));
  start_conversions(tenant);
}

void WatchActor::start_conversions(const std::string& tenant) {
  ConversionQueue& queue = conversions_[tenant];
  while (queue.running < running_conversions_max && !queue.waiting.empty()) {
    Conversion next = std::move(queue.waiting.front());
    queue.waiting.pop_front();
    if (next.client->closed()) continue;
    ++queue.running;
    webhook::ask_all(setup_->webhooks.webhook_dispatcher, next.calls, context().reentry(),
                     [this, tenant, then = std::move(next.then)] {
                       --conversions_[tenant].running;
                       start_conversions(tenant);
                       then();
                     });
  }
  if (queue.running == 0) conversions_.erase(tenant);
}

void WatchActor::pump(uint64_t id, Watch& watch) {
  for (size_t sent = 0; !watch.full;) {
    if (sent >= watch_chunk_bytes) {  // other watches come first
      watch.full = true;
      return context().reentry().post([this, id] { resume(id); }, "resume");
    }
    // The watches of a connection must not each keep a chunk that the client does not read.
    watch.full = watch.unsent.empty() && !watch.exchange->write({});
    if (watch.full) return;
    if (watch.unsent.empty() && !prepare_chunk(id, watch)) return;
    // A refused chunk is sent again when the client has read more.
    watch.full = !watch.exchange->write(watch.unsent);
    if (watch.full) return;
    sent += std::exchange(watch.unsent, {}).size();
    if (!watch.failed) continue;
    watch.exchange->finish();
    return closed_.push_back(id);
  }
}

void WatchActor::resume(uint64_t id) {
  const auto found = watches_.find(id);
  if (found == watches_.end()) return;
  found->second.full = false;
  pump(id, found->second);
}

// Returns false if there is nothing to send.
bool WatchActor::prepare_chunk(uint64_t id, Watch& watch) {
  follow_definition(watch.session, *setup_);
  const auto before = watch.session.events();
  auto chunk =
      needs_conversion(*setup_, watch.session.call()) ? next_converted(id, watch) : next(watch);
  if (watch.events) watch.events->add(watch.session.events() - before);
  watch.failed = !chunk.ok();
  if (watch.failed) chunk = Bytes::copy(watch.session.error_chunk(chunk.status()));
  if (chunk->empty()) return false;
  watch.unsent = std::move(*chunk);
  return true;
}

void WatchActor::close(uint64_t id) {
  if (const auto watch = watches_.extract(id))
    places_.give_back(tenant_of(watch.mapped().session.call().caller.user), 1);
  setup_->watches->store(watches_.size());
}

void WatchActor::check_timeouts() {
  reconciling_ = false;
  auto now = context().now();
  for (auto& [id, watch] : watches_) {
    if (watch.full && watch.exchange->buffered() <= watch_chunk_bytes) watch.full = false;
    if (now >= watch.ends) {
      watch.exchange->finish();
      closed_.push_back(id);
    } else if (now >= watch.bookmark_due && watch.unsent.empty()) {
      watch.bookmark_due = now + bookmark_every;
      auto bookmark = watch.session.bookmark(context().wall());
      if (!bookmark.empty()) watch.exchange->write(Bytes::copy(bookmark));
    }
  }
  pump_all();
  check_later();
}

}  // namespace shoal::api
