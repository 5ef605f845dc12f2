#pragma once
// Session is the state of one program's connection. The I/O thread, the SessionActor and the
// LeadsActor share it. They notify each other without data, so a lost message only causes a delay.
// Thread safe; nothing blocks.

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>

#include "actors/net/http/exchange.hpp"
#include "node/api/sessions/rules/access.hpp"
#include "schema/actor/notifier.hpp"

namespace shoal::controllers {
class ProgramLink;
}

namespace shoal::sessions {

struct SessionMail;

struct SessionState {
  std::string replica;                           // empty until the program has sent its name
  std::shared_ptr<const external::Hello> hello;  // null until the program was welcomed
  bool silent = false;                           // it has not answered for some seconds
  std::optional<external::Goodbye> end;
};

class Session : public std::enable_shared_from_this<Session> {
 public:
  struct Setup {
    std::string controller;
    Access access;
    std::string address;  // of the program, for the audit log
    std::shared_ptr<http::Exchange> exchange;
  };
  Session(Setup setup, Notifier leads);

  const std::string& controller() const { return setup_.controller; }
  const Access& access() const { return setup_.access; }
  const std::string& address() const { return setup_.address; }
  http::Exchange& exchange() const { return *setup_.exchange; }
  const Ref<SessionMail>& actor() const { return actor_; }
  // Returns true only once, although the message that carries the session may be repeated.
  bool claim() { return !claimed_.exchange(true); }
  SessionState state() const;
  // Ends the session. Only the first reason is kept.
  void end(external::Goodbye why);
  // Sets the receiver of the program's messages. Null: the program is a standby.
  void set_link(std::shared_ptr<controllers::ProgramLink> link);

  // These functions are for the SessionActor.
  void upgrade();  // answers the request with 101
  // Returns the bytes that have arrived. The socket is not read while many of them are waiting.
  std::string take_input();
  std::shared_ptr<controllers::ProgramLink> link() const;
  bool has_ended() const;
  void set_replica(std::string replica);
  void set_hello(external::Hello hello);
  void set_silent(bool silent);

 private:
  void receive(std::string_view bytes);

  const Setup setup_;
  const Notifier leads_;
  const Ref<SessionMail> actor_;
  std::atomic<bool> claimed_ = false;
  mutable std::mutex mutex_;  // guards the members below
  SessionState state_;
  std::string input_;
  std::shared_ptr<controllers::ProgramLink> link_;
};

}  // namespace shoal::sessions
