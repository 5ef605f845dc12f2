#pragma once
// Describes replicated volumes for the commands and the UI. The views have the objects of
// overview_kinds(). Pure.

#include <set>

#include "actors/cluster/rules/check.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "schema/base/json/value.hpp"
#include "storage/objects/view.hpp"

namespace shoal::replicated {

inline constexpr const char* pools_path = "/apis/shoal.dev/v1alpha1/storagepools";
inline constexpr const char* pool_path = "/apis/shoal.dev/v1alpha1/storagepools/replicated";
inline constexpr int64_t check_age_max_s = 60;

// It holds for every volume that is not lost.
struct Redundancy {
  std::string state;  // Healthy, Degraded, Unavailable, Starting, Unknown or Disabled
  std::string text;   // one line, which begins with the state
  int copies = 0;
  int monitors = 0;  // in the quorum
  // The number of further nodes that may fail.
  int without_outage = 0, without_loss = 0;

  bool is_healthy() const { return state == "Healthy"; }
  bool serves() const { return is_healthy() || state == "Degraded"; }
};
// The nodes in `down` count as failed, even if the last check has seen them.
Redundancy redundancy_of(const StoragePool& pool, const std::set<std::string>& down, int64_t now_s);
// The same for the nodes that the cluster has removed or declared dead.
Redundancy redundancy_of(const objects::View& view, int64_t now_s);

// Returns the nodes with a disk or a monitor.
std::set<std::string> storage_nodes(const StoragePool& pool);

// The first one is StoragePool. Without a pool, the others are not needed.
std::vector<const schema::Kind*> overview_kinds();

struct PoolOverview {
  bool healthy = false;  // the pool is, and no volume is lost, stalled or nearly full
  std::string line;
  std::string tables;
  json::Value json;
  cluster::CheckState state = cluster::CheckState::unused;  // for the verdict of `shoal status`
};
PoolOverview pool_overview(const objects::View& view, int64_t now_s);

}  // namespace shoal::replicated
