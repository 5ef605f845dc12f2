#pragma once
// Administrator does the work of a cluster's operators: it registers the first members, lets
// machines join and leave, swaps voters, and replaces lost disks. It retries each task until the
// task is done or turns out to be unsafe. One thread.

#include <functional>
#include <string_view>
#include <vector>

#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {

inline constexpr std::string_view join_token_id = "simtoken";
inline constexpr std::string_view join_token_secret = "of-a-simulated-administrator";

class Administrator {
 public:
  explicit Administrator(SimCluster& cluster) : cluster_(cluster) {}

  // Writes the records of the founders, and a join token.
  void register_members();
  // For a restored cluster, which has no token. Its founder writes its own record.
  void register_token();
  bool registered() const { return registered_; }
  bool busy() const { return busy_ > 0; }
  void stop() { running_ = false; }  // tasks in progress still finish

  using Done = std::function<void()>;
  void join(const Done& done);                         // a spare machine; its disks are new
  void leave(uint64_t random_bits, const Done& done);  // never below the number of founders
  void swap_voters(uint64_t random_bits, const Done& done);
  void lose_disks(uint64_t random_bits, const Done& done);
  void lose_state(uint64_t random_bits, const Done& done);  // the log stays
  void flip_bit(uint64_t random_bits, const Done& done);    // while the node is down for a moment

 private:
  void commit_first(const log::Transaction& transaction);
  // Repeats the attempt until it returns true.
  void soon(std::function<bool()> attempt, int tries_left);
  void ask_to_leave(SimNode& node, const Done& done);
  void gone(SimNode& node, const Done& done);
  void delete_node(const NodeName& name);
  enum class Loss : uint8_t { disks, state, bit };
  bool take_disks(uint64_t random_bits, Loss loss);
  void take_disks_when_safe(uint64_t random_bits, Loss loss, const Done& done);
  size_t members() const;
  bool all_up(const std::vector<MemberId>& members) const;

  SimCluster& cluster_;
  bool registered_ = false;
  bool running_ = true;
  size_t busy_ = 0;  // the machines that are leaving or joining
};

}  // namespace shoal::sim
