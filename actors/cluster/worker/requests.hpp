#pragma once
// The two ends of the requests that workers send to replicas (Cluster::ask_upstream and
// Cluster::serve_workers). Thread safe. For this folder only.

#include <map>

#include "actors/cluster/context/cluster_context.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

// Requests and answers can be large, and must not delay the heartbeats of the control connection.
inline constexpr LinkClass worker_lane = LinkClass::bulk;

// The requests of one worker for one target that may wait for their answers.
inline constexpr size_t worker_requests_max = 1024, worker_request_bytes_max = 16u << 20;

// Bounds everything that this worker sends to another member, also frames that are refused.
link::PeerLimits link_limits_of(const Member& worker);

// On a replica.
class WorkerRequests : public std::enable_shared_from_this<WorkerRequests> {
 public:
  void serve(std::string_view target, WorkerService service);
  void take(const Member& from, const std::string& target, RemoteMessage request);

 private:
  using Sender = std::pair<NodeName, std::string>;  // a worker and a target
  struct Load {
    size_t requests = 0, bytes = 0;
  };
  Result<WorkerService> admit(const Sender& sender, size_t bytes);
  void release(const Sender& sender, size_t bytes);

  Mutex mutex_;
  std::map<std::string, WorkerService> services_ GUARDED_BY(mutex_);
  std::map<Sender, Load> waiting_ GUARDED_BY(mutex_);
};

// On a worker.
class UpstreamRequests : public std::enable_shared_from_this<UpstreamRequests> {
 public:
  explicit UpstreamRequests(ClusterContextPtr cluster) : cluster_(std::move(cluster)) {}

  void ask(std::string_view target, RemoteMessage request, Duration deadline);
  // Sends further requests to this replica, or nowhere if the name is empty. If it is another one
  // than before, the open requests fail.
  void set_upstream(const NodeName& upstream);

 private:
  ClusterContextPtr cluster_;
  Mutex mutex_;
  NodeName upstream_ GUARDED_BY(mutex_);
  uint64_t asked_ GUARDED_BY(mutex_) = 0;
  std::map<uint64_t, Reply<Bytes>> open_ GUARDED_BY(mutex_);
};

}  // namespace shoal::cluster
