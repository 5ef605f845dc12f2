#pragma once
// ProgramSender passes messages to the program of an external controller. Each message belongs to
// an epoch of the shard, and is dropped unless the program leads in that epoch. So the program gets
// nothing of an earlier epoch after `standBy` or `lead`. Its lock makes the check of the epoch and
// the sending one step for all actors of the controller.

#include <algorithm>
#include <atomic>
#include <mutex>

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/ids.hpp"

namespace shoal::controllers {

struct SessionMail;

// The ids of reconciles and actors begin with their epoch. An answer that was under way when the
// epoch or the link changed therefore matches nothing.
inline constexpr int id_epoch_shift = 40;
inline uint64_t next_id(uint64_t last, uint64_t epoch) {
  return std::max(last, epoch << id_epoch_shift) + 1;
}

// The token never decreases. A restore resets the epochs of shards, but it raises the cluster
// epoch, which begins at 1, to the time in microseconds.
inline uint64_t fencing_token_of(ClusterEpoch cluster, ShardEpoch shard) {
  return std::max<uint64_t>(cluster.value, 1) - 1 + shard.value;
}

class ProgramSender {
 public:
  explicit ProgramSender(Ref<SessionMail> session) : session_(std::move(session)) {}

  // Sends `standBy` for the epoch 0, and otherwise `lead` with the fencing token.
  void set_epoch(uint64_t epoch, uint64_t token) {
    const std::lock_guard lock(mutex_);
    if (!session_ || epoch == epoch_) return;
    epoch_ = epoch;
    token_ = token;
    epoch ? post(external::Lead{token}) : post(external::StandBy{});
  }
  uint64_t epoch() const {
    const std::lock_guard lock(mutex_);
    return epoch_;
  }
  uint64_t fencing_token() const {
    const std::lock_guard lock(mutex_);
    return token_;
  }
  // Returns false if the message is dropped.
  bool send(uint64_t epoch, external::ToProgram message) const {
    const std::lock_guard lock(mutex_);
    if (epoch == 0 || epoch != epoch_) return false;
    post(std::move(message));
    return true;
  }
  void close() {
    const std::lock_guard lock(mutex_);
    session_ = {};
    epoch_ = token_ = 0;
  }
  bool closed() const {
    const std::lock_guard lock(mutex_);
    return !session_;
  }
  // Whether the mailbox of the session has refused a message. The session must then end.
  bool overflowed() const { return overflowed_; }

 private:
  void post(external::ToProgram message) const;  // program_link.cpp

  mutable std::atomic<bool> overflowed_ = false;
  mutable std::mutex mutex_;
  Ref<SessionMail> session_;
  uint64_t epoch_ = 0, token_ = 0;
};

}  // namespace shoal::controllers
