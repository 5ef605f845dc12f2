#pragma once
// LiveExports lets programs of this node read its state while the node is running. Each export is a
// consistent snapshot at one applied index and is transferred in parts. An open export needs disk
// space for later changes, so their number is limited. An export is closed when its client's link
// ends. A client of the API has no link, so exports that are idle for too long are closed at the
// next write. Thread safe. For this folder only.

#include <atomic>
#include <map>
#include <memory>

#include "schema/actor/reply.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/store/state_store.hpp"

namespace shoal::cluster {

struct ClusterContext;
struct ReadSnapshot;

inline constexpr size_t live_exports_max = 4;
inline constexpr Duration live_export_idle_max = std::chrono::minutes(1);

class LiveExports {
 public:
  using Source = std::shared_ptr<store::SnapshotSource>;
  // Reserves an export for `client` before it is created. Returns an id, which is never 0, or
  // too_many_requests if too many exports are open.
  [[nodiscard]] Result<uint64_t> reserve(const NodeName& client, MonoTime now);
  void fill(uint64_t id, Source source);
  // Returns null if the export was closed, never existed, or belongs to another client.
  Source find(uint64_t id, const NodeName& client, MonoTime now);
  void close(uint64_t id);
  void close_all_of(const NodeName& client);
  // Call this after each write, to close idle exports. Costs nothing if there are none.
  void written(MonoTime now);
  size_t open() const { return count_.load(); }

 private:
  struct Open {
    NodeName client;
    Source source;  // null while it is being created
    MonoTime used;
  };
  void expire(MonoTime now) REQUIRES(mutex_);
  Mutex mutex_;
  std::map<uint64_t, Open> open_ GUARDED_BY(mutex_);
  std::atomic<size_t> count_{0};
  uint64_t last_ GUARDED_BY(mutex_) = 0;
};

// Does not block; the parts are read on another thread.
void read_snapshot(const std::shared_ptr<ClusterContext>& cluster, const NodeName& client,
                   const ReadSnapshot& request);

}  // namespace shoal::cluster
