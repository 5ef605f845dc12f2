#include "node/api/sessions/session_actor.hpp"

#include "actors/controllers/external/framing.hpp"
#include "actors/controllers/runner/program_link.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "schema/base/mutex.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::sessions {
namespace {

// A session may buffer this much even if the node is at its limit.
constexpr size_t buffered_bytes_min = 1u << 20;
constexpr size_t waiting_input_max = 256u << 10;

}  // namespace

// The bytes that the I/O thread has read. They are not sent as messages, because a stream must not
// lose any. The socket is not read while many of them are waiting. It has a lock because the I/O
// thread is not an actor.
class SessionActor::Input {
 public:
  explicit Input(std::shared_ptr<http::Exchange> exchange) : exchange_(std::move(exchange)) {}

  // Returns true if no other bytes were waiting.
  bool add(std::string_view bytes) {
    const Lock lock(mutex_);
    if (discards_) return false;
    const bool is_first = bytes_.empty();
    bytes_ += bytes;
    if (bytes_.size() >= waiting_input_max) exchange_->hold_input(true);
    return is_first;
  }
  std::string take() {
    const Lock lock(mutex_);
    exchange_->hold_input(false);
    return std::exchange(bytes_, {});
  }
  // The program may read its goodbye only when it has written the rest of a message.
  void discard_all() {
    const Lock lock(mutex_);
    discards_ = true;
    bytes_ = std::string();
    exchange_->hold_input(false);
  }

 private:
  const std::shared_ptr<http::Exchange> exchange_;
  Mutex mutex_;
  std::string bytes_ GUARDED_BY(mutex_);
  bool discards_ GUARDED_BY(mutex_) = false;
};

SessionActor::SessionActor(Context& context, std::shared_ptr<const SessionsSetup> setup,
                           OpenSession opened)
    : Actor(context),
      setup_(std::move(setup)),
      opened_(std::move(opened)),
      exchange_(*opened_.exchange),
      input_(std::make_shared<Input>(opened_.exchange)) {}

SessionActor::~SessionActor() {
  setup_->totals->buffered_bytes -= counted_bytes_;
  if (!state_.end)
    state_.end = external::Goodbye{"SessionFailed", "the actor of the session has ended", true};
  report();
  exchange_.abort();
}

Status SessionActor::start() {
  const auto notify = [actor = self()] { (void)actor.send(ConnectionChanged{}); };
  exchange_.on_input([weak = std::weak_ptr(input_), notify](std::string_view bytes) {
    if (const auto input = weak.lock(); input && input->add(bytes)) notify();
  });
  exchange_.on_drained(notify);
  exchange_.on_close(notify);
  exchange_.start(
      101, {{"connection", "Upgrade"}, {"upgrade", std::string(external::upgrade_protocol)}});
  context().later(setup_->bounds.ping_every, [this] { ping(); }, "ping");
  return {};
}

void SessionActor::on(const ConnectionChanged&) {
  // The input is read after this check, so the last bytes of the program are not lost. The shard
  // must also have them, or it would blame reconciles that the program has answered.
  const bool closed = exchange_.closed();
  read();
  if (closed && !delivering_) {
    end({"Disconnected", "the program has exited or closed the connection", true});
    return context().stop();
  }
  if (state_.end) say_goodbye();
  flush();
}

void SessionActor::on(const SendToProgram& m) {
  if (!state_.end && !(m.link && m.link->closed())) send(m.message);
}

// Clients of the API cause reviews, so they must not be able to fill the session's buffer.
void SessionActor::on(const SendReview& m) {
  const SessionBounds& bounds = setup_->bounds;
  if (state_.end) return m.reply.answer(Status(Code::unavailable, "its session has ended"));
  if (reviews_.size() >= bounds.open_reviews_max || output_bytes_ > bounds.buffered_bytes_max / 4)
    return m.reply.answer(Status(Code::too_many_requests, "too many requests wait for it"));
  external::Review review = m.review;
  review.id = ++last_review_;
  reviews_[review.id] = {m.reply, pings_};
  send(std::move(review));
}

void SessionActor::expire_reviews() {
  while (!reviews_.empty()) {
    const OpenReview& oldest = reviews_.begin()->second;
    if (pings_ - oldest.sent_at_ping < setup_->bounds.review_pings) return;
    oldest.reply.answer(Status(Code::timeout, "its program has not answered in time"));
    reviews_.erase(reviews_.begin());
  }
}

void SessionActor::on(const Delivered& m) {
  delivering_ = false;
  if (m.status.code() == Code::bad_request)
    end({"BadMessage", external::printable(m.status.message()), false});
  deliver();
  on(ConnectionChanged{});
}

// One batch at a time, so that a program cannot fill the mailbox of the shard.
void SessionActor::deliver() {
  if (delivering_) return;
  undelivered_bytes_ = 0;
  auto messages = std::exchange(undelivered_, {});
  if (!link_ || messages.empty()) return;
  delivering_ = true;
  link_->deliver(std::move(messages), reply_as(Delivered{}));
}

bool SessionActor::waits_for_shard() const {
  return undelivered_bytes_ >= waiting_input_max;
}

void SessionActor::report() {
  (void)setup_->leads_actor.send(SessionReport{opened_.controller, opened_.id, state_});
}

// Only the first reason is kept.
void SessionActor::end(external::Goodbye why) {
  if (state_.end) return;
  state_.end = std::move(why);
  link_ = nullptr;
  reviews_.clear();
  input_->discard_all();
  report();
  (void)self().send(ConnectionChanged{});  // to say goodbye
}

void SessionActor::ping() {
  const SessionBounds& bounds = setup_->bounds;
  context().later(bounds.ping_every, [this] { ping(); }, "ping");
  on(ConnectionChanged{});
  if (state_.end) return report();
  expire_reviews();
  if (waits_for_shard()) unanswered_ = 0;  // its pongs are not read
  const auto pings_max =
      debugged_ ? external::debugging_deadline / bounds.ping_every : bounds.ends_after_pings;
  if (unanswered_ >= pings_max) {
    const auto seconds = std::to_string(unanswered_ * bounds.ping_every / std::chrono::seconds(1));
    return end({"Silent", "the program has sent nothing for " + seconds + " s", true});
  }
  if (unanswered_++ == bounds.silent_after_pings) state_.silent = true;
  report();
  if (state_.hello) send(++pings_);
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
  if (paused_) return false;
  paused_ = true;
  const auto resume = [this] {
    paused_ = false;
    on(ConnectionChanged{});
  };
  context().later(period_ends_ - now, resume, "resume");
  return false;
}

void SessionActor::read() {
  if (state_.end || waits_for_shard() || !may_read()) return;
  const std::string bytes = input_->take();
  period_bytes_ += bytes.size();
  undelivered_bytes_ += bytes.size();
  reader_.feed(bytes);
  while (!state_.end) {
    auto next = reader_.next();
    if (auto* message = std::get_if<external::FromProgram>(&next)) {
      handle(std::move(*message));
    } else if (auto* refusal = std::get_if<external::Goodbye>(&next)) {
      state_.replica = reader_.replica();
      end(std::move(*refusal));
    } else {
      break;
    }
  }
  deliver();
  count_buffers();
}

void SessionActor::handle(external::FromProgram message) {
  ++period_messages_;
  unanswered_ = 0;
  if (state_.silent) {
    state_.silent = false;
    report();
  }
  debugged_ |= std::holds_alternative<external::Debugging>(message);
  if (auto* hello = std::get_if<external::Hello>(&message)) {
    send(external::Welcome{external::protocol_version, setup_->node(),
                           other_servers(setup_->controllers->view().snapshot(), setup_->node()),
                           uint32_t{external::message_bytes_max}, true});
    hello->description.definition = std::string();  // it is large, and nothing here needs it
    state_.replica = hello->replica;
    state_.hello = std::make_shared<const external::Hello>(std::move(*hello));
    return report();
  }
  if (auto* reviewed = std::get_if<external::Reviewed>(&message)) {
    if (const auto open = reviews_.extract(reviewed->id))
      open.mapped().reply.answer(std::move(*reviewed));
    return;
  }
  if (auto* renewal = std::get_if<external::RenewToken>(&message)) {
    state_.token = std::move(renewal->token);  // reported with the next ping
    return;
  }
  // A standby may still send answers from the time when it was active.
  if (link_ && !std::holds_alternative<uint64_t>(message))
    undelivered_.push_back(std::move(message));
}

void SessionActor::send(const external::ToProgram& message) {
  output_bytes_ += output_.emplace_back(mail::encode(message).bytes).size();
  flush();
}

void SessionActor::flush() {
  while (!output_.empty() && exchange_.write(output_.front())) {
    output_bytes_ -= output_.front().size();
    output_.pop_front();
  }
  if (said_goodbye_ && output_.empty() && state_.end->retry) exchange_.finish();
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
    end({"SlowReader", "the program does not read its messages", true});
  else if (total > bounds.node_buffered_bytes_max && bytes > buffered_bytes_min)
    end({"NodeBusy", "the sessions of this node buffer too many bytes", true});
}

// A program that has broken the protocol may still be writing. Closing the connection would then
// reset it and destroy the goodbye, so flush() leaves it open, and the LeadsActor closes it later.
void SessionActor::say_goodbye() {
  if (said_goodbye_) return;
  said_goodbye_ = true;
  reader_ = {};
  output_.clear();
  output_bytes_ = 0;
  send(*state_.end);
}

}  // namespace shoal::sessions
