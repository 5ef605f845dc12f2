#include "node/api/sessions/session.hpp"

#include "actors/controllers/external/framing.hpp"
#include "node/api/sessions/sessions.capnp.hpp"

namespace shoal::sessions {
namespace {

constexpr size_t waiting_input_max = 256u << 10;
constexpr size_t session_letters_max = 65536;

}  // namespace

Session::Session(Setup setup, Notifier leads)
    : setup_(std::move(setup)),
      leads_(std::move(leads)),
      actor_(std::make_shared<Mailbox>(session_letters_max)) {}

SessionState Session::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

bool Session::has_ended() const {
  const std::lock_guard lock(mutex_);
  return state_.end.has_value();
}

void Session::end(external::Goodbye why) {
  {
    const std::lock_guard lock(mutex_);
    if (state_.end) return;
    state_.end = std::move(why);
  }
  leads_.notify();
  (void)actor_.send(Changed{});
}

void Session::set_link(std::shared_ptr<controllers::ProgramLink> link) {
  const std::lock_guard lock(mutex_);
  link_.swap(link);
}

std::shared_ptr<controllers::ProgramLink> Session::link() const {
  const std::lock_guard lock(mutex_);
  return link_;
}

void Session::set_replica(std::string replica) {
  const std::lock_guard lock(mutex_);
  state_.replica = std::move(replica);
}

void Session::set_hello(external::Hello hello) {
  hello.description.definition = std::string();  // it is large, and nothing here needs it
  {
    const std::lock_guard lock(mutex_);
    state_.replica = hello.replica;
    state_.hello = std::make_shared<const external::Hello>(std::move(hello));
  }
  leads_.notify();
}

void Session::set_silent(bool silent) {
  const std::lock_guard lock(mutex_);
  state_.silent = silent;
}

void Session::upgrade() {
  exchange().on_input([weak = weak_from_this()](std::string_view bytes) {
    if (const auto self = weak.lock()) self->receive(bytes);
  });
  exchange().on_drained([actor = actor_] { (void)actor.send(Changed{}); });
  exchange().on_close([actor = actor_] { (void)actor.send(Changed{}); });
  exchange().start(
      101, {{"connection", "Upgrade"}, {"upgrade", std::string(external::upgrade_protocol)}});
}

void Session::receive(std::string_view bytes) {
  std::unique_lock lock(mutex_);
  // The program may read its goodbye only when it has written the rest of a message.
  if (state_.end) return;
  const bool is_first = input_.empty();
  input_ += bytes;
  if (input_.size() >= waiting_input_max) exchange().hold_input(true);
  lock.unlock();
  if (is_first) (void)actor_.send(Changed{});
}

std::string Session::take_input() {
  const std::lock_guard lock(mutex_);
  exchange().hold_input(false);
  return std::exchange(input_, {});
}

}  // namespace shoal::sessions
