#pragma once
// OpenReconciles lists the reconciles that wait for the program, and passes its reads and decisions
// to their workload actors. For each reconcile, it accepts one read at a time and one decision, so
// a program cannot fill their mailboxes. The session, the shard and the workload actors write it
// under a lock, because an owner would need several more messages for each reconcile.

#include <map>
#include <mutex>

#include "actors/controllers/runner/controllers.capnp.hpp"
#include "actors/controllers/runner/program_sender.hpp"
#include "schema/actor/ref.hpp"

namespace shoal::controllers {

class OpenReconciles {
 public:
  OpenReconciles(const ProgramSender& to_program, size_t decided_bytes_max)
      : to_program_(to_program), decided_bytes_max_(decided_bytes_max) {}

  // For workload actors. open() sends the message and returns its id, or 0 if the epoch has ended.
  uint64_t open(uint64_t epoch, const ObjectName& name, Ref<WorkloadMail> workload,
                external::Reconcile message);
  void answer_read(external::Objects message);
  void abandon(uint64_t id);
  // Changes whenever the program works on this reconcile or ends an older one.
  uint64_t progress(uint64_t id) const;
  // The size of the objects that the program may not have received yet.
  size_t unanswered_bytes() const;
  bool is_oldest(uint64_t id) const;

  // Counts the memory of an object's decision, and later of its proposals, until release(). Fails,
  // and counts nothing, if other objects hold some and the total would exceed the bound.
  Status hold(const ObjectName& name, size_t bytes);
  void release(const ObjectName& name) { (void)hold(name, 0); }

  // For the session. A decision that cannot be held is passed on as an error.
  Status deliver(external::Read read);
  void deliver(external::Decision decision);

  // Abandons all reconciles, and returns their objects; the oldest first.
  std::vector<ObjectName> clear();

 private:
  struct Open {
    uint64_t epoch = 0;
    ObjectName name;
    Ref<WorkloadMail> workload;
    size_t bytes = 0;  // of the last message to the program
    uint32_t reads = 0;
    bool reading = false;
    uint64_t progress = 0;
  };
  void set_bytes(Open& open, size_t bytes);
  Status hold_locked(const ObjectName& name, size_t bytes);

  const ProgramSender& to_program_;
  const size_t decided_bytes_max_;
  mutable std::mutex mutex_;
  std::map<uint64_t, Open> open_;
  uint64_t last_id_ = 0;
  size_t bytes_ = 0;
  std::map<ObjectName, size_t> decided_bytes_;
};

}  // namespace shoal::controllers
