#include "actors/net/link/peer.hpp"

#include <boost/asio/post.hpp>

#include "actors/net/link/frame_codec.hpp"
#include "actors/net/link/link_metrics.hpp"
#include "schema/actor/caller_runs.hpp"
#include "schema/base/backoff.hpp"

namespace shoal::link {
namespace {

// When a process dies, its sockets are closed one after the other. Its port may therefore still
// accept a connection after the old connection was closed, and reset it later.
constexpr Duration silent_dial_min = std::chrono::seconds(1);
constexpr int tries_at_once_max = 3;
constexpr int probes_max = 12;
constexpr Duration probe_pause = std::chrono::milliseconds(1);
// If the port accepts a connection and does not close it for this long, the process is alive.
constexpr Duration probe_timeout = std::chrono::milliseconds(200);

constexpr size_t failures_max = 32;

// A peer that is not trusted could close each connection at once, and cause a handshake each time.
constexpr PeerLimits connection_limits{.messages_per_second = 1, .burst = 10s};

std::string text_of(const PeerAddress& address) {
  return address.host + ":" + std::to_string(address.port);
}

Tcp::endpoint endpoint(const PeerAddress& address) {
  boost::system::error_code ignored;
  return {asio::ip::make_address(address.host, ignored), address.port};
}

// All peers use the same multiples of a period, so that the thread wakes up only once.
asio::steady_timer::time_point next_multiple_of(Duration period) {
  const auto now = asio::steady_timer::clock_type::now();
  return now - now.time_since_epoch() % period + period;
}

}  // namespace

Peer::Peer(PeerContext context, NodeName name)
    : context_(std::move(context)),
      name_(std::move(name)),
      control_(context_.io, context_.options.control_queue_bytes_max,
               context_.options.control_window_bytes, context_.options.frame_bytes_max),
      bulk_(context_.io, context_.options.bulk_queue_bytes_max, context_.options.bulk_window_bytes,
            context_.options.frame_bytes_max),
      ticker_(context_.io),
      probe_timer_(context_.io),
      flush_timer_(context_.io) {
  const auto& options = context_.options;
  if (!options.metrics) return;
  metrics_ = std::make_unique<PeerMetrics>(*options.metrics, options.name, name_);
  control_.lane.show_queue(metrics_->control_queue);
  bulk_.lane.show_queue(metrics_->bulk_queue);
}

Peer::~Peer() = default;

void Peer::set_address(const PeerAddress& address) {
  if (address == address_) return;
  address_ = address;
  if (suggested_ == address) suggested_ = {};
  for (auto lane : {LinkClass::control, LinkClass::bulk}) state_of(lane).dials = 0;
  connect_now();
}

void Peer::suggest(const PeerAddress& address) {
  if (address == suggested_ || address == address_) return;
  suggested_ = address;
  for (auto lane : {LinkClass::control, LinkClass::bulk}) state_of(lane).dials = 1;
  connect_now();
}

// Alternates between the known address and the suggested one.
const PeerAddress& Peer::next_address(LaneState& state) const {
  if (address_.port == 0) return suggested_;
  return suggested_.port != 0 && state.dials++ % 2 ? suggested_ : address_;
}

void Peer::connect_now() {
  for (auto lane : {LinkClass::control, LinkClass::bulk}) {
    LaneState& state = state_of(lane);
    if (context_.options.client && lane == LinkClass::bulk) continue;
    if (state.lane.up() || (state.dialing && state.greeted)) continue;
    // The pending attempt may use an outdated address.
    auto dialing = std::exchange(state.dialing, nullptr);
    if (dialing) dialing->close(Connection::CloseReason::local, "new address");
    state.wait = {};
    if (dials_first())
      dial(lane);
    else
      redial_later(lane);
  }
}

bool Peer::accepts(LinkClass lane, const Connection& offered) const {
  const LaneState& state = state_of(lane);
  if (is_blocked(state)) return false;
  if (!dials_first()) return true;
  if (state.dialing && state.greeted) return false;
  // Refuse a connection that is older than the current one.
  return !state.lane.up() || offered.began() > state.up_since;
}

void Peer::forget() {
  forgotten_ = true;
  ticker_.cancel();
  probe_timer_.cancel();
  flush_timer_.cancel();
  for (auto lane : {LinkClass::control, LinkClass::bulk}) {
    state_of(lane).retry.cancel();
    if (auto dialing = state_of(lane).dialing)
      dialing->close(Connection::CloseReason::local, "forgotten");
    bool was_up = state_of(lane).lane.up();
    auto connection = state_of(lane).lane.connection();
    state_of(lane).lane.detach();
    if (connection) connection->close(Connection::CloseReason::local, "forgotten");
    fail_pending(lane, "the peer was forgotten");
    if (metrics_) metrics_->active.set(0);
    if (was_up) report(lane, LinkDown::forgotten, "forgotten");
  }
}

void Peer::reconnect() {
  for (auto lane : {LinkClass::control, LinkClass::bulk}) {
    const auto connection = state_of(lane).lane.connection();
    if (!connection) continue;
    state_of(lane).lane.flush();  // the answer to the request that has asked for this
    connection->close(Connection::CloseReason::closed, "its actor has restarted");
  }
  if (has_address()) connect_now();
}

void Peer::dial(LinkClass lane) {
  LaneState& state = state_of(lane);
  if (forgotten_ || state.lane.up() || !has_address()) return;
  if (is_blocked(state)) return redial_later(lane);
  state.dialed = next_address(state);
  state.dialed_at = asio::steady_timer::clock_type::now();
  state.greeted = false;
  auto connection = std::make_shared<Connection>(context_.io, context_.client_tls,
                                                 context_.options.handshake_max);
  connection->subject_to(context_.options.faults, name_);
  state.dialing = connection;
  Connection::Events events;
  auto self = shared_from_this();
  events.on_ready = [self, lane, raw = connection.get()] { self->dialed(lane, *raw); };
  events.on_message = [self, lane](Wire type, Bytes body) {
    if (type == Wire::answer) self->answered(lane, body);
  };
  events.on_closed = [self, lane, raw = connection.get()](Connection::CloseReason why,
                                                          const std::string& text) {
    if (self->state_of(lane).dialing.get() == raw) self->dial_failed(lane, why, text);
  };
  connection->set_events(std::move(events));
  connection->connect(endpoint(state.dialed));
}

void Peer::dialed(LinkClass lane, Connection& connection) {
  const NodeName owner = context_.callbacks.is_pinned(connection.pin());
  if (owner != name_) {
    // A peer that is not trusted may have passed this connection on.
    update_limits();
    if (!owner.empty() && context_.on_found && !limits_)
      context_.on_found({owner, state_of(lane).dialed.host, state_of(lane).dialed.port});
    report(lane, LinkDown::wrong_peer, "its key is not the one pinned to " + name_);
    return connection.close(Connection::CloseReason::local, "wrong key");
  }
  Hello hello;
  hello.cluster = context_.options.cluster;
  hello.name = context_.options.name;
  hello.purpose = context_.options.client      ? Purpose::client
                  : lane == LinkClass::control ? Purpose::control
                                               : Purpose::bulk;
  state_of(lane).greeted = true;
  connection.write(Wire::hello, encode(hello));
}

void Peer::answered(LinkClass lane, const Bytes& message) {
  auto connection = state_of(lane).dialing;
  auto answer = decode_answer(message.view());
  if (answer.ok() && std::holds_alternative<Welcome>(*answer)) return adopt(lane, connection);
  std::string text = "malformed answer";
  if (answer.ok() && std::holds_alternative<Refusal>(*answer)) {
    const auto& refusal = std::get<Refusal>(*answer);
    text = refusal.text;
    // This is not a failure: the peer keeps another connection, or a later attempt succeeds.
    if (refusal.reason == RefusalReason::busy && !context_.options.client) {
      state_of(lane).tries_at_once = 0;
      return connection->close(Connection::CloseReason::local, text);
    }
  }
  report(lane, LinkDown::handshake, text);
  connection->close(Connection::CloseReason::local, text);
}

void Peer::dial_failed(LinkClass lane, Connection::CloseReason why, const std::string& text) {
  LaneState& state = state_of(lane);
  state.dialing = nullptr;
  if (forgotten_ || state.lane.up()) return;
  const std::string place = text_of(state.dialed) + ": " + text;
  // A refused connection is always evidence that the process has died; report() reports it only
  // once.
  if (why == Connection::CloseReason::refused && lane == LinkClass::control)
    report(lane, LinkDown::peer_refused, place);
  else if (state.refused &&
           asio::steady_timer::clock_type::now() - state.dialed_at >= silent_dial_min)
    report(lane, LinkDown::silent, place);  // its machine is gone too
  else if (state.tries_at_once > 0) {
    --state.tries_at_once;
    return dial(lane);
  } else if (why != Connection::CloseReason::local && lane == LinkClass::control &&
             is_news(lane, place))
    context_.log("link: cannot connect to " + name_ + " at " + place + "; trying again");
  redial_later(lane);
}

void Peer::redial_later(LinkClass lane) {
  LaneState& state = state_of(lane);
  const auto& options = context_.options;
  state.wait = next_backoff(options.reconnect_first, options.reconnect_max, state.wait);
  state.retry.expires_after(state.wait + (dials_first() ? Duration() : options.second_waits));
  state.retry.async_wait([self = shared_from_this(), lane](boost::system::error_code error) {
    if (!error && !self->state_of(lane).dialing) self->dial(lane);
  });
}

bool Peer::is_news(LinkClass lane, const std::string& failure) {
  auto& failures = state_of(lane).failures;
  if (failures.size() >= failures_max) failures.clear();
  return failures.insert(failure).second;
}

void Peer::report(LinkClass lane, LinkDown down, const std::string& text) {
  state_of(lane).refused = down == LinkDown::peer_refused;
  if (is_news(lane, std::to_string(static_cast<int>(down)) + text))
    context_.callbacks.on_down(name_, lane, down, text);
}

void Peer::adopt(LinkClass lane, std::shared_ptr<Connection> connection) {
  LaneState& state = state_of(lane);
  if (auto old = state.lane.connection()) {
    lost(lane, Connection::CloseReason::closed, "replaced by a new connection");
    old->close(Connection::CloseReason::local, "replaced");
  }
  const auto dialing = std::exchange(state.dialing, nullptr);
  if (dialing == connection)
    state.dials = state.dialed == suggested_ ? 1 : 0;  // next time, try this address first
  else if (dialing)
    dialing->close(Connection::CloseReason::local, "the peer connected first");
  state.up_since = asio::steady_timer::clock_type::now();
  state.retry.cancel();
  state.wait = {};
  state.tries_at_once = 0;
  state.failures.clear();
  Connection::Events events;
  auto self = shared_from_this();
  std::weak_ptr<Connection> weak = connection;
  events.on_message = [self, lane](Wire type, Bytes body) {
    self->message(lane, type, std::move(body));
  };
  events.on_writable = [self, lane] { self->state_of(lane).lane.flush(); };
  events.on_closed = [self, lane, weak](Connection::CloseReason why, const std::string& text) {
    auto current = self->state_of(lane).lane.connection();
    if (current && current == weak.lock()) self->lost(lane, why, text);
  };
  connection->trust(peer_message_max);
  connection->set_events(std::move(events));
  state.lane.attach(connection);
  update_limits();
  if (const MonoTime now = context_.clock.mono(); limits_)
    state.blocked_until = now + state.connections.spend(connection_limits, 0, now);
  if (lane == LinkClass::control) {
    suspicion_ = std::make_unique<Suspicion>(suspicion_options(), context_.clock.mono());
    suspected_ = false;
    if (metrics_) metrics_->active.set(1);
    tick();
  }
  context_.callbacks.on_up(name_, lane);
}

void Peer::lost(LinkClass lane, Connection::CloseReason why, const std::string& text) {
  LaneState& state = state_of(lane);
  state.lane.detach();
  if (lane == LinkClass::control) ticker_.cancel();
  if (metrics_ && lane == LinkClass::control) {
    metrics_->active.set(0);
    metrics_->lost.add();
  }
  LinkDown down = why == Connection::CloseReason::protocol ? LinkDown::protocol_error
                  : why == Connection::CloseReason::silent ? LinkDown::silent
                                                           : LinkDown::closed;
  // First find out whether the port still answers, because an election may depend on it.
  if (forgotten_ || !has_address()) {
    // There is no port to check.
  } else if (dials_first()) {
    state.tries_at_once = tries_at_once_max;
    dial(lane);
  } else {
    if (lane == LinkClass::control && address_.port != 0) {
      probes_left_ = probes_max;
      probe();
    }
    redial_later(lane);
  }
  report(lane, down, text);
  fail_pending(lane, "the link to " + name_ + " went down");
}

// Checks the peer's port without delay, on the side that has to wait before it reconnects. If the
// connection is refused, the process is dead. If it is accepted and then reset, the process is
// exiting, and the check is repeated. If it stays open, the process is alive.
void Peer::probe() {
  if (!wants_evidence()) return;
  --probes_left_;
  auto socket = std::make_shared<Tcp::socket>(context_.io);
  socket->async_connect(endpoint(address_),
                        [self = shared_from_this(), socket](boost::system::error_code error) {
                          if (!error) return self->probe_connected(socket);
                          if (error != asio::error::connection_refused) return self->probe_again();
                          if (!self->forgotten_ && !self->control_.lane.up())
                            self->report(LinkClass::control, LinkDown::peer_refused,
                                         text_of(self->address_) + ": " + error.message());
                        });
}

void Peer::probe_connected(std::shared_ptr<Tcp::socket> socket) {
  auto timeout = std::make_shared<asio::steady_timer>(context_.io, probe_timeout);
  timeout->async_wait([socket](boost::system::error_code error) {
    boost::system::error_code ignored;
    if (!error) socket->cancel(ignored);
  });
  auto byte = std::make_shared<char>();
  auto* where = byte.get();
  socket->async_read_some(asio::buffer(where, 1), [self = shared_from_this(), socket, timeout,
                                                   byte](boost::system::error_code error, size_t) {
    timeout->cancel();
    if (error && error != asio::error::operation_aborted) self->probe_again();
  });
}

void Peer::probe_again() {
  probe_timer_.expires_after(probe_pause);
  probe_timer_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error) self->probe();
  });
}

Sent Peer::queue(const Frame& frame, LinkClass lane) {
  const Sent sent = state_of(lane).lane.queue(frame);
  if (metrics_ && sent == Sent::queued) metrics_->sent_bytes.add(frame.payload.size());
  if (metrics_ && sent != Sent::queued) metrics_->not_sent.add();
  return sent;
}

Sent Peer::send(Frame frame, LinkClass lane) {
  const Sent sent = queue(frame, lane);
  if (sent != Sent::queued || !state_of(lane).lane.claim_flush()) return sent;
  // A thread that runs actors itself (CallerRuns) is not busy, so it sends the frame at once.
  // Otherwise, the I/O thread later sends all queued frames together.
  if (CallerRuns::is_running() && !context_.io.get_executor().running_in_this_thread())
    state_of(lane).lane.flush();
  else
    asio::post(context_.io,
               [self = shared_from_this(), lane] { self->state_of(lane).lane.flush(); });
  return sent;
}

// The timer is not cancelled when the next frame comes, because that would cost a system call.
Sent Peer::send_with_next(Frame frame) {
  const Sent sent = queue(frame, LinkClass::control);
  if (sent != Sent::queued || flush_timer_set_.exchange(true)) return sent;
  asio::post(context_.io, [self = shared_from_this()] {
    if (self->forgotten_) return;
    self->flush_timer_.expires_at(next_multiple_of(self->context_.options.next_frame_wait_max));
    self->flush_timer_.async_wait([self](boost::system::error_code) {
      self->flush_timer_set_ = false;
      self->control_.lane.flush();
    });
  });
  return sent;
}

void Peer::request(Frame frame, LinkClass lane, Duration deadline,
                   std::function<void(Result<Frame>)> done) {
  uint64_t correlation = next_correlation_++;
  frame.kind = FrameKind::request;
  frame.correlation = correlation;
  Sent sent = send(std::move(frame), lane);
  if (sent != Sent::queued) {
    return done(sent == Sent::refused_down
                    ? Status(Code::unavailable, "no link to " + name_)
                    : Status(Code::too_many_requests, "the link to " + name_ + " is full"));
  }
  Pending pending{lane, std::move(done),
                  std::make_unique<asio::steady_timer>(context_.io, deadline)};
  pending.deadline->async_wait(
      [weak = weak_from_this(), correlation](boost::system::error_code error) {
        auto self = weak.lock();
        if (!error && self) self->finish(correlation, Status(Code::timeout, "no answer in time"));
      });
  pending_.emplace(correlation, std::move(pending));
}

void Peer::finish(uint64_t correlation, Result<Frame> result) {
  auto pending = pending_.extract(correlation);
  if (!pending.empty()) pending.mapped().done(std::move(result));
}

void Peer::fail_pending(LinkClass lane, const std::string& why) {
  std::vector<uint64_t> failed;
  for (const auto& [correlation, pending] : pending_) {
    if (pending.lane == lane) failed.push_back(correlation);
  }
  for (uint64_t correlation : failed) finish(correlation, Status(Code::unavailable, why));
}

void Peer::message(LinkClass lane, Wire type, Bytes body) {
  LaneState& state = state_of(lane);
  if (!state.lane.up()) return;
  if (limits_) {
    const Duration pause = state.budget.spend(*limits_, body.size(), context_.clock.mono());
    state.lane.connection()->pause(pause);
    // The limits may have been raised. That matters only for much data and for large frames.
    if (pause > Duration() || type == Wire::part) update_limits();
  }
  if (suspicion_ && lane == LinkClass::control) {
    suspicion_->heard(context_.clock.mono(), type == Wire::heartbeat);
  }
  if (type == Wire::heartbeat) return;
  if (lane == LinkClass::control && (type == Wire::part || type == Wire::credit))
    note_progress(*state.lane.connection(), type);
  if (type == Wire::credit) return state.lane.credit(body);
  if (type != Wire::frame && type != Wire::part) {
    return state.lane.connection()->close(Connection::CloseReason::protocol,
                                          "unexpected handshake message");
  }
  auto frame =
      state.lane.receive(type, std::move(body), limits_ ? limits_->frame_bytes_max : SIZE_MAX);
  if (!frame.ok()) {
    return state.lane.connection()->close(Connection::CloseReason::protocol,
                                          frame.status().message());
  }
  if (*frame) deliver(std::move(**frame));
}

// A credit of no bytes tells the sender that a part has arrived.
void Peer::note_progress(Connection& connection, Wire type) {
  if (!connection.is_distant()) return;
  if (type == Wire::part) connection.write(Wire::credit, std::string(sizeof(uint64_t), '\0'));
  if (context_.callbacks.on_progress) context_.callbacks.on_progress(name_, type == Wire::part);
}

void Peer::update_limits() {
  if (context_.options.limits_of) limits_ = context_.options.limits_of(name_);
}

void Peer::deliver(Frame frame) {
  if (metrics_) metrics_->received_bytes.add(frame.payload.size());
  const auto correlation = frame.correlation;
  if (frame.kind == FrameKind::response) return finish(correlation, std::move(frame));
  if (frame.kind == FrameKind::failure) return finish(correlation, failure_in(frame));
  context_.callbacks.on_frame(name_, std::move(frame));
}

const SuspicionOptions& Peer::suspicion_options() const {
  const LinkOptions& options = context_.options;
  return options.is_quiet(name_) ? options.quiet_suspicion : options.suspicion;
}

void Peer::tick() {
  auto connection = control_.lane.connection();
  if (!connection || forgotten_) return;
  MonoTime now = context_.clock.mono();
  const bool beating = beat();
  // No heartbeat is needed if something else was sent.
  if (!connection->wrote() && !beating) {
    connection->write(Wire::heartbeat, {});
    (void)connection->wrote();
  }
  const Duration allowance = context_.options.allowance(name_);
  if (allowance > Duration())
    for (const LaneState* state : {&control_, &bulk_})
      if (const auto& distant = state->lane.connection()) distant->set_distant();
  bool suspected = suspicion_->suspected(now, allowance);
  if (suspected != suspected_) {
    suspected_ = suspected;
    if (context_.callbacks.on_suspect) {
      context_.callbacks.on_suspect(name_, suspected, suspicion_->silence(now));
    }
  }
  if (suspicion_->silence(now) > context_.options.silence_max) {
    return connection->close(Connection::CloseReason::silent, "nothing heard");
  }
  tick_after(beating ? beat_every : suspicion_options().interval);
}

bool Peer::beat() {
  auto frame = context_.callbacks.beat ? context_.callbacks.beat(name_) : std::nullopt;
  return frame && send(std::move(*frame), LinkClass::control) == Sent::queued;
}

// The next tick may be too late for the receiver of the heartbeat.
void Peer::beats_began() {
  if (control_.lane.connection() && !forgotten_) tick_after(beat_every);
}

void Peer::tick_after(Duration period) {
  ticker_.expires_at(next_multiple_of(period));
  ticker_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error) self->tick();
  });
}

}  // namespace shoal::link
