#pragma once
// SessionActor serves the connection of one program. It decodes the input and passes it to the
// controller's shard, writes its messages, and pings the program. It owns the SessionState, and
// reports it to the LeadsActor. It runs on the scheduler of API requests, so a program that sends a
// lot cannot delay controllers. It is not restarted: its end closes the connection, and the program
// opens a new session.

#include <deque>
#include <map>

#include "actors/controllers/external/session_reader.hpp"
#include "node/api/sessions/setup.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::sessions {

class SessionActor final : public Actor<SessionActor, SessionMail> {
 public:
  SessionActor(Context& context, std::shared_ptr<const SessionsSetup> setup, OpenSession opened);
  ~SessionActor() override;
  Status start() override;
  void on(const ConnectionChanged&);
  void on(const SendToProgram& m);
  void on(const SendReview& m);
  void on(const SetLink& m) { link_ = m.link; }
  void on(const Delivered& m);
  void on(const EndSession& m) { end(m.why); }

 private:
  class Input;
  struct OpenReview {
    Reply<external::Reviewed> reply;
    uint64_t sent_at_ping = 0;
  };

  void report();
  void end(external::Goodbye why);
  void ping();
  void expire_reviews();
  void read();
  bool may_read();
  bool waits_for_shard() const;
  void deliver();
  void handle(external::FromProgram message);
  void send(const external::ToProgram& message);
  void flush();
  void count_buffers();
  void say_goodbye();

  const std::shared_ptr<const SessionsSetup> setup_;
  const OpenSession opened_;
  http::Exchange& exchange_;
  const std::shared_ptr<Input> input_;
  SessionState state_;
  std::shared_ptr<controllers::ProgramLink> link_;  // null while the program is a standby
  external::SessionReader reader_;
  std::vector<external::FromProgram> undelivered_;
  size_t undelivered_bytes_ = 0;
  bool delivering_ = false;   // the shard has not answered the last batch yet
  std::deque<Bytes> output_;  // messages for which the connection has no room yet
  size_t output_bytes_ = 0;
  size_t counted_bytes_ = 0;  // this session's part of SessionTotals::buffered_bytes
  MonoTime period_ends_ = MonoTime::min();
  size_t period_bytes_ = 0, period_messages_ = 0;
  bool paused_ = false;  // until the period ends
  uint64_t pings_ = 0;
  bool debugged_ = false;
  uint32_t unanswered_ = 0;  // pings since the last message
  bool said_goodbye_ = false;
  std::map<uint64_t, OpenReview> reviews_;  // by id
  uint64_t last_review_ = 0;
};

}  // namespace shoal::sessions
