#pragma once
// OpenReconciles relays the messages between the workload actors and the program. A read or a
// decision reaches a workload actor only as the answer to its AskProgram, so a program cannot fill
// their mailboxes. It also enforces the deadlines and `decided_bytes_max`. The shard owns it.

#include <map>

#include "actors/controllers/runner/program_sender.hpp"

namespace shoal::controllers {

class OpenReconciles {
 public:
  static constexpr int deadline_checks = 10;  // within answer_deadline

  OpenReconciles(ProgramLink& link, const ProgramSender& to_program, const ExternalBounds& bounds)
      : link_(link), to_program_(to_program), bounds_(bounds) {}

  // A task lasts until the writes of its decision have their outcomes. begin() returns its number.
  uint64_t begin(const ObjectName& name);
  void end(const ObjectName& name);
  void clear();  // after the epoch has ended

  // Ignores the request if its task has ended.
  void ask(const AskProgram& request, MonoTime now);
  // Abandons the reconciles that are overdue. Returns true if others are still open.
  bool check_deadlines(MonoTime now);
  void wait_for_debugger() { debugged_ = true; }

  // Counts the memory of an object's decision, and later of its proposals, until end(). Fails, and
  // counts nothing, if other objects hold some and the total would exceed the bound.
  Status hold(const ObjectName& name, size_t bytes);

  // An error means that the program has broken the protocol.
  Status deliver(const external::Read& read);
  // A decision that cannot be held is passed on as an error.
  void deliver(const external::Decision& decision);

 private:
  struct Task {
    uint64_t number = 0;
    uint64_t id = 0;  // of its reconcile in the program
    MonoTime asked_at{};
    int idle_checks = 0;  // since the program has worked on it, or has ended an older one
    size_t held_bytes = 0;
    Reply<ProgramAnswer> reply = {};  // not set while the workload actor serves a read
    std::optional<Result<ProgramAnswer>> last_answer = {};  // waits for the next `reply`
  };
  void close(Task& task, Result<ProgramAnswer> answer);
  void publish();

  ProgramLink& link_;
  const ProgramSender& to_program_;
  const ExternalBounds bounds_;
  std::map<ObjectName, Task> tasks_;
  std::map<uint64_t, ObjectName> open_;  // the tasks that wait for a decision, by id
  uint64_t last_number_ = 0, last_id_ = 0;
  bool debugged_ = false;
};

}  // namespace shoal::controllers
