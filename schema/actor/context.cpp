#include "schema/actor/context.hpp"

#include "schema/actor/trace.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal {
namespace {
thread_local const Reentry* working_for = nullptr;
thread_local uint64_t current_message;

// The log keeps the request id, because it adds the id to each line.
void set_trace(TraceContext context) {
  log_context().request = context.trace;
  current_message = context.message;
}
}  // namespace

TraceContext current_trace() {
  return {log_context().request, current_message};
}
TraceScope::TraceScope(TraceContext context) : before_(current_trace()) {
  set_trace(context);
}
TraceScope::~TraceScope() {
  set_trace(before_);
}

void Reentry::post(std::function<void()> job, std::string_view name) const {
  auto letter = std::make_unique<JobLetter>(std::move(job));
  letter->name = name;
  send(std::move(letter));
}

void Reentry::send(std::unique_ptr<Letter> letter) const {
  letter->generation = generation_;
  if (const auto mailbox = mailbox_.lock()) mailbox->post_unbounded(std::move(letter));
}

void Reentry::fail(std::string why) const {
  post([why = std::move(why)] { throw ActorDeath{why}; }, "failure");
}

Reentry current_actor() {
  return working_for ? *working_for : Reentry();
}
ActorScope::ActorScope(const Reentry& actor) : before_(working_for) {
  working_for = &actor;
}
ActorScope::~ActorScope() {
  working_for = before_;
}

TimerId Context::start_timer(Duration delay, std::function<void()> fire) {
  return world_.timers->schedule(now() + delay, [trace = current_trace(), fire = std::move(fire)] {
    const TraceScope scope(trace);
    fire();
  });
}

TimerId Context::send_later(Duration delay, std::unique_ptr<Letter> letter) {
  const auto held = std::make_shared<std::unique_ptr<Letter>>(std::move(letter));
  return start_timer(delay, [back = reentry(), held] { back.send(std::move(*held)); });
}

TimerId Context::later(Duration delay, std::function<void()> job, std::string_view name) {
  auto letter = std::make_unique<JobLetter>(std::move(job));
  letter->name = name;
  return send_later(delay, std::move(letter));
}

}  // namespace shoal
