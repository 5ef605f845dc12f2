#pragma once
// Context: an actor's access to its environment. The actor's constructor gets it. It is valid while
// the incarnation lives, and only that actor may use it, except for the result of reentry().

#include <functional>
#include <memory>
#include <string>

#include "schema/actor/mailbox.hpp"
#include "schema/actor/timers.hpp"
#include "schema/base/child_spec.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"

namespace shoal {

class BlockingPool;  // schema/actor/blocking.hpp
class Spawner;       // in actors/runtime/supervision; used by supervisors

// Runs jobs in one incarnation of an actor, from any thread. Jobs that arrive after the incarnation
// has ended are dropped, so they may capture the actor's `this`.
class Reentry {
 public:
  Reentry() = default;
  Reentry(std::weak_ptr<Mailbox> mailbox, uint64_t generation)
      : mailbox_(std::move(mailbox)), generation_(generation) {}
  void post(std::function<void()> job, std::string_view name = "job") const;
  void send(std::unique_ptr<Letter> letter) const;  // for IncarnationRef
  // Ends the incarnation with an error, like Context::die().
  void fail(std::string why) const;

 private:
  std::weak_ptr<Mailbox> mailbox_;
  uint64_t generation_ = 0;
};

// Returns the incarnation that the calling thread works for: the one whose handler is running, that
// has started the thread, or that has posted the blocking job. Empty if there is none.
Reentry current_actor();

// Sets current_actor() of this thread while it lives. `actor` must outlive it.
class ActorScope {
 public:
  explicit ActorScope(const Reentry& actor);
  ~ActorScope();
  ActorScope(const ActorScope&) = delete;
  ActorScope& operator=(const ActorScope&) = delete;

 private:
  const Reentry* before_;
};

// Thrown by Context::die() to end an incarnation. The code that runs actors catches it.
struct ActorDeath {
  std::string why;
};

class Context {
 public:
  struct World {
    std::string path;  // for example "n1/raft"
    std::shared_ptr<Mailbox> mailbox;
    uint64_t generation = 0;
    const Clock* clock = nullptr;
    Timers* timers = nullptr;
    Spawner* spawner = nullptr;
    Seed seed = 0;
    BlockingPool* blocking_pool = nullptr;
    Scheduler scheduler = Scheduler::control;
  };
  explicit Context(World world) : world_(std::move(world)), random_(world_.seed) {}
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  const std::string& path() const { return world_.path; }
  uint64_t generation() const { return world_.generation; }  // 1 for the first incarnation
  MonoTime now() const { return world_.clock->mono(); }
  WallTime wall() const { return world_.clock->wall(); }
  const Clock& clock() const { return *world_.clock; }
  Random& random() { return random_; }
  Spawner& spawner() const { return *world_.spawner; }
  BlockingPool& blocking_pool() const { return *world_.blocking_pool; }
  Scheduler scheduler() const { return world_.scheduler; }  // never `inherited`
  const std::shared_ptr<Mailbox>& mailbox() const { return world_.mailbox; }

  Reentry reentry() const { return {world_.mailbox, world_.generation}; }
  // Runs `job` in this actor after `delay`, unless the incarnation ends before that. Prefer a
  // message (incarnation_ref.hpp): a trace shows only the name of a job, and no fault can name it.
  TimerId later(Duration delay, std::function<void()> job, std::string_view name = "timer");
  // For IncarnationRef. `fire` runs on the thread of the timers, so it must only send a letter.
  TimerId start_timer(Duration delay, std::function<void()> fire);
  TimerId send_later(Duration delay, std::unique_ptr<Letter> letter);
  void cancel(TimerId id) { world_.timers->cancel(id); }

  // Ends this incarnation with an error. The supervisor decides what happens next, usually a
  // restart.
  [[noreturn]] void die(std::string why) { throw ActorDeath{std::move(why)}; }
  // Ends normally after the current message.
  void stop() { stopping_ = true; }
  bool stopping() const { return stopping_; }

 private:
  World world_;
  Random random_;
  bool stopping_ = false;
};

}  // namespace shoal
