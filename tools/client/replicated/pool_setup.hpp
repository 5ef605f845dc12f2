#pragma once
// The decisions of `shoal storage enable`. Pure.

#include <map>

#include "schema/base/result.hpp"
#include "tools/client/replicated/pool_overview.hpp"

namespace shoal::replicated {

inline constexpr int64_t file_bytes_default = int64_t(50) << 30, file_bytes_min = int64_t(2) << 30;

struct PoolWish {
  std::map<std::string, std::string> devices;  // by node
  int64_t file_bytes = 0;                      // 0: unchanged
  bool anew = false;
  bool force = false;  // with `anew`: although the old pool may have its data
};

enum class Candidate : uint8_t { running, down, without_replica };
using Candidates = std::map<std::string, Candidate>;  // all members

// Returns the spec for the nodes to check. `spec` is the present one, or empty.
Result<StoragePoolSpec> wanted_spec(StoragePoolSpec spec, const PoolWish& wish,
                                    const Candidates& members);

// Returns an error if a member, even one that is down, still has a disk of this pool.
Status check_disks_are_gone(const StoragePool& pool, const Candidates& members);

struct NodeChecks {
  bool complete = true;               // all running replicas have answered
  bool has_absent = false;            // a member is down, or has no replica
  std::vector<std::string> problems;  // "NODE: TEXT"
  int32_t ceph_release = 0;           // for the spec of a new pool
  Status verdict;
};
NodeChecks judge_checks(const StoragePool& pool, const PoolWish& wish, const Candidates& members);

// Returns the errors that the nodes and the last check have reported.
std::vector<std::string> known_problems(const StoragePool& pool);

// Returns what the command still waits for, or "".
std::string awaited_of(const StoragePool& pool, const PoolWish& wish, const Candidates& members);

}  // namespace shoal::replicated
