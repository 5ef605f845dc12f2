#pragma once
// Session is the program's side of one session (docs/reference/controller-protocol.md). Its thread
// only moves messages and answers pings; reconciles and actors run on other threads.

#include "actors/controllers/external/framing.hpp"
#include "tools/sdk/cpp/runtime/actor_thread.hpp"
#include "tools/sdk/cpp/runtime/channel.hpp"
#include "tools/sdk/cpp/runtime/reconcile_pool.hpp"

namespace shoal::sdk {

struct SessionEnd {
  std::string why;
  bool retry = true;                 // false: shoald will never accept this program
  std::vector<std::string> servers;  // the other nodes, from the welcome
};

class Session {
 public:
  // A session is `local` if the program has inherited its socket. It then has no timeout, and does
  // not print its state.
  Session(const Program& program, ReconcilePool& pool, Channel& channel, bool local);
  Session(const Session&) = delete;
  ~Session();

  // Returns when the session has ended. Each new content of the file renews its token.
  SessionEnd run(const std::string& replica, std::string token_file = "",
                 Duration silence_max = 10s);

 private:
  Status receive();
  Status flush();
  void stand_by();
  void report_debugger();
  void tell(const std::string& text) const;
  void on(external::Welcome& welcome);
  void on(external::Lead& lead);
  void on(external::StandBy&);
  void on(external::Reconcile& reconcile);
  void on(external::Objects& objects);
  void on(uint64_t& ping);
  void on(external::Review& review);
  void on(external::Goodbye& goodbye);
  void on(external::StartActor& start);
  void on(external::ConfigureActor& config);
  void on(external::ActorMessage& message);
  void on(external::StopActor& stop);
  void on(external::StepActor& step);
  std::shared_ptr<ActorThread> find_actor(uint64_t id) const;

  const Program& program_;
  ReconcilePool& pool_;
  Channel& channel_;
  const bool local_;
  const std::shared_ptr<SendQueue> send_queue_ = std::make_shared<SendQueue>();
  external::MessageSplitter splitter_;
  std::string unsent_;
  size_t sent_ = 0;  // bytes of unsent_
  std::string token_file_, sent_token_;
  MonoTime heard_;
  bool welcomed_ = false;
  std::shared_ptr<ActivePeriod> period_;
  std::map<uint64_t, std::weak_ptr<ActorThread>> actors_;
  size_t actors_swept_ = 0;  // the size of actors_ after the ended ones were last removed
  // The thread of each review has a copy of this pointer.
  const std::shared_ptr<const Reviews> reviews_ = std::make_shared<Reviews>(program_.reviews);
  SessionEnd end_;
};

}  // namespace shoal::sdk
