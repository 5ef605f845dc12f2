#pragma once
// ActorThread runs one long-lived actor. Its public functions are for the session, and do not wait.
// The thread keeps this object alive, so that nobody has to wait for a handler that blocks.

#include <atomic>
#include <deque>
#include <map>
#include <optional>

#include "tools/sdk/cpp/runtime/run.hpp"
#include "tools/sdk/cpp/runtime/send_queue.hpp"

namespace shoal::sdk {

class ActorThread {
 public:
  static constexpr size_t messages_max = 1000;        // further ones are lost
  static constexpr size_t json_bytes_max = 64 << 10;  // of a report or message, as in shoald

  // Throws std::system_error if no thread can be started.
  static std::shared_ptr<ActorThread> start(MakeActor make, external::StartActor start,
                                            std::shared_ptr<SendQueue> send_queue);
  ActorThread(external::StartActor start, std::shared_ptr<SendQueue> send_queue);

  void configure(external::ConfigureActor config);  // replaces one that is still waiting
  void deliver(external::ActorMessage message);
  void stop();
  void abandon();  // stops the actor, and drops all that it still sends

 private:
  friend class UntypedActor;
  void run(MakeActor make);
  // Waits for work and calls its handlers. Returns false if the actor should stop.
  bool step(UntypedActor& actor);
  std::map<std::string, MonoTime>::iterator next_timer();
  void send(const external::FromProgram& message);

  const external::StartActor start_;
  const std::shared_ptr<SendQueue> send_queue_;
  std::atomic<bool> stopping_ = false, abandoned_ = false;

  std::mutex mutex_;
  std::condition_variable woken_;
  std::optional<external::ConfigureActor> config_;
  std::deque<external::ActorMessage> messages_;

  // Only the actor's thread uses these.
  uint64_t config_number_ = 0;
  std::map<std::string, MonoTime> timers_;
};

}  // namespace shoal::sdk
