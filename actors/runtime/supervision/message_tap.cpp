#include "actors/runtime/supervision/message_tap.hpp"

#include "actors/runtime/supervision/actor_record.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal {

void MessageTap::observe(std::string_view path, uint64_t generation, const Letter& letter,
                         const ActorRegistry& registry, const Clock& clock) {
  const MonoTime now = clock.mono();
  const auto describe = [&] {
    tap::Message message;
    message.time = clock.wall();
    message.actor = path;
    message.generation = generation;
    message.type = letter.name;
    // A letter has no time if it was sent before the first start of its actor.
    if (letter.posted != MonoTime{}) message.waited = now - letter.posted;
    message.sender = registry.sender_of(letter);
    message.trace = letter.trace.value;
    if (!dynamic_cast<const JobLetter*>(&letter)) message.content = letter.render();
    return message;
  };
  const Lock lock(mutex_);
  sessions_.offer(path, letter.name, now, std::cref(describe));
  active_.store(!sessions_.empty(), std::memory_order_relaxed);
}

Result<tap::Page> MessageTap::poll(const tap::Poll& poll, MonoTime now) {
  Lock lock(mutex_);
  auto page = sessions_.poll(poll, now);
  active_.store(!sessions_.empty(), std::memory_order_relaxed);
  lock.unlock();
  if (page.ok() && page->began)
    log_info("trace_started", {{"path", poll.path}, {"user", poll.user}});
  return page;
}

}  // namespace shoal
