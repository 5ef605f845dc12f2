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
  auto mailbox = mailbox_.lock();
  if (!mailbox) return;
  auto letter = std::make_unique<JobLetter>(generation_, std::move(job));
  letter->name = name;
  mailbox->post_unbounded(std::move(letter));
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

TimerId Context::later(Duration delay, std::function<void()> job, std::string_view name) {
  auto fire = [back = reentry(), trace = current_trace(), job = std::move(job), name]() mutable {
    TraceScope scope(trace);
    back.post(std::move(job), name);
  };
  return world_.timers->schedule(now() + delay, std::move(fire));
}

}  // namespace shoal
