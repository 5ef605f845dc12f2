#pragma once
// MessageTap shows the messages of a System's actors to `shoal trace`
// (actors/runtime/tap/sessions.hpp). Thread safe.

#include <atomic>

#include "actors/runtime/tap/sessions.hpp"
#include "schema/actor/letter.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {

class ActorRegistry;

class MessageTap {
 public:
  // Whether observe() must be called. The first message after the end of the last trace resets it.
  bool active() const { return active_.load(std::memory_order_relaxed); }
  // The actor's thread calls this before the handler runs.
  void observe(std::string_view path, uint64_t generation, const Letter& letter,
               const ActorRegistry& registry, const Clock& clock);

  // Answers a poll like Sessions::poll(), and logs the beginning of a trace.
  Result<tap::Page> poll(const tap::Poll& poll, MonoTime now);

 private:
  std::atomic<bool> active_{false};
  Mutex mutex_;
  tap::Sessions sessions_ GUARDED_BY(mutex_);
};

}  // namespace shoal
