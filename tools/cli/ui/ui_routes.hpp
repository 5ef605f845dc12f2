#pragma once
// UiCluster answers the questions of the pages about a cluster; docs/reference/ui.md lists the
// routes. No answer needs a quorum. All functions block. Thread safe.

#include <future>

#include "schema/base/mutex.hpp"
#include "tools/chaos/workload/connections.hpp"
#include "tools/client/api_client.hpp"
#include "tools/operations/ui/objects.hpp"
#include "tools/operations/ui/site.hpp"

namespace shoal::cli {

class UiCluster {
 public:
  static Result<std::shared_ptr<UiCluster>> open(const client::Kubeconfig& call);

  // Makes all present and future requests fail at once.
  void cancel_requests() { stop_.request_stop(); }

  // The routes. Each asks the node of the parameter `via` first.
  Result<json::Value> cluster(const http::Query& query);
  Result<json::Value> actors(const http::Query& query);
  Result<json::Value> kill(const http::Query& query);
  Result<json::Value> resources(const http::Query& query);
  Result<json::Value> objects(const http::Query& query);
  Result<json::Value> relatives(const http::Query& query);
  Result<json::Value> storage(const http::Query& query);  // null without a pool
  Result<json::Value> why(const http::Query& query);
  Result<json::Value> timeline(const http::Query& query);

 private:
  std::shared_ptr<chaos::Connections> connections();
  void look_for_new_nodes();
  ui::Get reader(const http::Query& query);
  json::Value view_of(const std::string& node);
  Result<std::vector<ui::Resource>> known_resources(const ui::Get& get);
  Result<ui::Resource> named_resource(const ui::Get& get, const http::Query& query);

  client::Kubeconfig call_;
  std::string context_, namespace_;
  std::stop_source stop_;

  Mutex mutex_;
  std::shared_ptr<chaos::Connections> connections_ GUARDED_BY(mutex_);
  std::vector<ui::Resource> resources_ GUARDED_BY(mutex_);
  std::chrono::steady_clock::time_point discovered_ GUARDED_BY(mutex_);  // when resources_ was read
  std::chrono::steady_clock::time_point reconnected_ GUARDED_BY(mutex_);
  std::future<void> reconnecting_
      GUARDED_BY(mutex_);  // last, because its destructor waits for a thread
};

std::vector<ui::Route> cluster_routes(const std::shared_ptr<UiCluster>& cluster);

}  // namespace shoal::cli
