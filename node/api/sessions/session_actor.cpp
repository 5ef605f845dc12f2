#include "node/api/sessions/session_actor.hpp"

#include "actors/controllers/runner/external_controller.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::sessions {
namespace {

// A session may buffer this much even if the node is at its limit.
constexpr size_t buffered_bytes_min = 1u << 20;

}  // namespace

SessionActor::SessionActor(Context& context, std::shared_ptr<const SessionsSetup> setup,
                           std::shared_ptr<Session> session)
    : Actor(context), setup_(std::move(setup)), session_(std::move(session)) {}

SessionActor::~SessionActor() {
  setup_->totals->buffered_bytes -= counted_bytes_;
  session_->end({"SessionFailed", "the actor of the session has ended", true});
  session_->exchange().abort();
}

Status SessionActor::start() {
  session_->upgrade();
  context().later(setup_->bounds.ping_every, [this] { ping(); }, "ping");
  return {};
}

void SessionActor::on(const Changed&) {
  // The input is read after this check, so the last bytes of the program are not lost.
  const bool closed = session_->exchange().closed();
  read();
  if (closed) {
    session_->end({"Disconnected", "the program has exited or closed the connection", true});
    return context().stop();
  }
  if (session_->has_ended()) say_goodbye();
  flush();
}

void SessionActor::on(const SendToProgram& m) {
  if (!session_->has_ended()) send(m.message);
}

void SessionActor::ping() {
  const SessionBounds& bounds = setup_->bounds;
  context().later(bounds.ping_every, [this] { ping(); }, "ping");
  on(Changed{});
  if (session_->has_ended()) return;
  if (unanswered_ >= bounds.ends_after_pings) {
    const auto seconds = std::to_string(unanswered_ * bounds.ping_every / std::chrono::seconds(1));
    return session_->end({"Silent", "the program has sent nothing for " + seconds + " s", true});
  }
  if (unanswered_++ == bounds.silent_after_pings) session_->set_silent(true);
  if (welcomed_) send(++pings_);
}

bool SessionActor::may_read() {
  const SessionBounds& bounds = setup_->bounds;
  const MonoTime now = context().now();
  if (now >= period_ends_) {
    period_ends_ = now + bounds.input_period;
    period_bytes_ = period_messages_ = 0;
  }
  if (period_bytes_ < bounds.input_bytes_max && period_messages_ < bounds.input_messages_max)
    return true;
  if (std::exchange(paused_, true)) return false;
  const auto resume = [this] {
    paused_ = false;
    on(Changed{});
  };
  context().later(period_ends_ - now, resume, "resume");
  return false;
}

void SessionActor::read() {
  if (session_->has_ended()) return void(session_->take_input());
  if (!may_read()) return;
  const std::string bytes = session_->take_input();
  period_bytes_ += bytes.size();
  reader_.feed(bytes);
  while (!session_->has_ended()) {
    auto next = reader_.next();
    if (auto* message = std::get_if<external::FromProgram>(&next)) {
      handle(std::move(*message));
    } else if (auto* refusal = std::get_if<external::Goodbye>(&next)) {
      session_->set_replica(reader_.replica());
      session_->end(std::move(*refusal));
    } else {
      break;
    }
  }
  count_buffers();
}

void SessionActor::handle(external::FromProgram message) {
  ++period_messages_;
  if (std::exchange(unanswered_, 0) > setup_->bounds.silent_after_pings)
    session_->set_silent(false);
  if (auto* hello = std::get_if<external::Hello>(&message)) {
    welcomed_ = true;
    send(external::Welcome{external::protocol_version, setup_->node(),
                           other_servers(setup_->controllers->view().snapshot(), setup_->node()),
                           uint32_t{external::message_bytes_max}});
    return session_->set_hello(std::move(*hello));
  }
  const auto link = session_->link();
  if (!link) return;  // a pong, or an answer from the time when the program was active
  if (const Status status = link->deliver(std::move(message)); !status.ok())
    session_->end({"BadMessage", external::printable(status.message()), false});
}

void SessionActor::send(const external::ToProgram& message) {
  output_bytes_ += output_.emplace_back(mail::encode(message).bytes).size();
  flush();
}

void SessionActor::flush() {
  while (!output_.empty() && session_->exchange().write(output_.front())) {
    output_bytes_ -= output_.front().size();
    output_.pop_front();
  }
  if (said_goodbye_ && output_.empty() && session_->state().end->retry)
    session_->exchange().finish();
  count_buffers();
}

void SessionActor::count_buffers() {
  const SessionBounds& bounds = setup_->bounds;
  const size_t bytes = reader_.buffered() + output_bytes_;
  const size_t before = std::exchange(counted_bytes_, bytes);
  if (bytes == before) return;
  const size_t total = setup_->totals->buffered_bytes += bytes - before;
  if (bytes < before) return;
  // A single message may be larger than the limit; the controller's actors bound its size.
  if (bytes > bounds.buffered_bytes_max && output_.size() > 1)
    session_->end({"SlowReader", "the program does not read its messages", true});
  else if (total > bounds.node_buffered_bytes_max && bytes > buffered_bytes_min)
    session_->end({"NodeBusy", "the sessions of this node buffer too many bytes", true});
}

// A program that has broken the protocol may still be writing. Closing the connection would then
// reset it and destroy the goodbye, so flush() leaves it open, and the LeadsActor closes it later.
void SessionActor::say_goodbye() {
  if (std::exchange(said_goodbye_, true)) return;
  reader_ = {};
  output_.clear();
  output_bytes_ = 0;
  (void)session_->take_input();
  send(*session_->state().end);
}

}  // namespace shoal::sessions
