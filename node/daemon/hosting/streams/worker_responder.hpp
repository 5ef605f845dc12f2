#pragma once
// WorkerResponder receives the requests to the kubelet port of a worker:
//
//   /readyz, /livez    from anybody
//   /api/...           from replicas, which have authorized and admitted them: logs, exec, attach,
//                      portforward, and the proxy of a node
//   all other paths    the kubelet API, for callers that a replica authorizes
//
// It must be owned by a shared_ptr.

#include "actors/api/server/health.hpp"
#include "actors/api/server/setup.hpp"
#include "actors/net/http/exchange.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::daemon {

struct WorkerResponderSetup {
  NodeName node;
  const api::Streams* streams = nullptr;  // must outlive all requests
  std::function<objects::View()> view;
  replica::CatchUp catch_up;
  std::function<void(Duration delay, std::function<void()> job)> later;
  std::vector<api::HealthCheck> health;
  // See CallerChecks::check.
  std::function<void(const api::Credentials&, const std::string& method, const std::string& path,
                     const Reply<Done>&)>
      check_caller;
};

class WorkerResponder final : public http::IdentifyingResponder,
                              public std::enable_shared_from_this<WorkerResponder> {
 public:
  explicit WorkerResponder(WorkerResponderSetup setup) : setup_(std::move(setup)) {}
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) override;
  void identify(const http::Request& head, Identified done) override;

 private:
  void serve_kubelet_api(const http::Request& request, std::shared_ptr<http::Exchange> exchange);
  void serve_replica(http::Request request, std::shared_ptr<http::Exchange> exchange);
  Status open_stream(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) const;

  const WorkerResponderSetup setup_;
};

}  // namespace shoal::daemon
