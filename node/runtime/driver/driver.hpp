#pragma once
// A Driver is the part of a runtime's actor that works on an I/O loop. It outlives the incarnations
// of the actor, and nothing else refers to it.

#include "actors/runtime/tasks/task_group.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"

namespace shoal::runtime {

class Driver {
 public:
  virtual ~Driver() = default;                    // ends the loop; all pods keep running
  virtual Capabilities capabilities() const = 0;  // thread safe
  virtual std::shared_ptr<IoLoop> loop() const = 0;
  // Begins to carry out a message. Called by the actor, so it must not block.
  virtual void serve(const RuntimeMail& mail) = 0;
  // Called on the loop when an incarnation dies. Closes the connections, which fails open calls
  // with Code::unavailable. No container is affected, and no exit is lost.
  virtual void reset() = 0;
};

// Creates the actor "runtime" for a driver.
Runtime runtime_of(std::shared_ptr<Driver> driver);

// These answer the reply with the result of a task, or with `unavailable` if it is cancelled.
template <class T>
void answer_with(TaskGroup& calls, Task<Result<T>> task, Reply<T> reply) {
  calls.start(std::move(task), [reply](Result<T> result) { reply.answer(std::move(result)); });
}
void answer_with(TaskGroup& calls, Task<Status> task, Reply<Done> reply);

}  // namespace shoal::runtime
