#pragma once
// ProgramSender passes messages to the program of an external controller while it leads. The shard
// owns it and is the only sender, so the program gets nothing of an earlier epoch after `standBy`
// or `lead`.

#include <algorithm>

#include "actors/controllers/runner/program_link.hpp"
#include "schema/base/ids.hpp"

namespace shoal::controllers {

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
  explicit ProgramSender(ProgramLink& link) : link_(link) {}

  // Sends `standBy` for the epoch 0, and otherwise `lead` with the fencing token.
  void set_epoch(uint64_t epoch, uint64_t token) {
    if (epoch == epoch_) return;
    epoch_ = epoch;
    token_ = token;
    epoch ? link_.post(external::Lead{token}) : link_.post(external::StandBy{});
  }
  uint64_t epoch() const { return epoch_; }
  uint64_t fencing_token() const { return token_; }
  void send(external::ToProgram message) const {
    if (epoch_ != 0) link_.post(std::move(message));
  }

 private:
  ProgramLink& link_;
  uint64_t epoch_ = 0, token_ = 0;
};

}  // namespace shoal::controllers
