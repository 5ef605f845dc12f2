#include "node/api/worker_listener.hpp"

#include <unistd.h>

#include <algorithm>

namespace shoal::api {
namespace {

// Its requests have no bodies, but each stream of a pod is a connection.
constexpr http::ServerLimits worker_port_limits{
    .body_bytes_max = 64 * 1024, .streams_max = 25, .server_body_bytes_max = 16 << 20};
constexpr shoal::Duration retired_authority_grace = std::chrono::seconds(1);

}  // namespace

Result<std::shared_ptr<WorkerListener>> WorkerListener::open(const options::Endpoint& endpoint) {
  std::shared_ptr<WorkerListener> self(new WorkerListener());
  const Lock lock(self->mutex_);
  self->server_ = {.address = endpoint.host, .port = endpoint.port, .limits = worker_port_limits};
  if (const Status opened = http::open_port(self->server_); !opened.ok())
    return Status(opened.code(), opened.message() + "; see --listen-kubelet");
  return self;
}

void WorkerListener::set_responder(std::shared_ptr<http::Responder> responder,
                                   SupervisorRef supervisor) {
  responder_ = std::move(responder);
  supervisor_ = std::move(supervisor);
}

Status WorkerListener::install(const identity::WorkerCertificate& issued,
                               const std::string& key_pem) {
  const tls::KeyPair pair{issued.certificate, key_pem};
  const auto authorities = tls::fingerprints_in(issued.client_authorities);
  const auto is_retired = [&](const auto& each) { return !std::ranges::count(authorities, each); };
  const Lock lock(mutex_);
  if (stopped_) return {Code::unavailable, "this node is shutting down"};
  if (listener_) {
    SHOAL_TRY(listener_->set_certificate(pair, issued.client_authorities));
    // A connection is authenticated only when it begins, so it would outlive its credentials.
    if (std::ranges::any_of(client_authorities_, is_retired))
      listener_->disconnect_clients(retired_authority_grace);
  } else {
    http::ServerOptions options = server_;
    options.certificate = pair;
    options.client_ca_pem = issued.client_authorities;
    SHOAL_ASSIGN(listener_, http::Listener::open(std::move(options), responder_));
    server_.listener = -1;
    supervisor_.start_child_unbounded(listener_->actor("kubelet-listener"));
  }
  client_authorities_ = authorities;
  return {};
}

bool WorkerListener::serves() const {
  const Lock lock(mutex_);
  return listener_ != nullptr;
}

void WorkerListener::stop() {
  Lock lock(mutex_);
  stopped_ = true;
  if (server_.listener >= 0) close(std::exchange(server_.listener, -1));
  const auto listener = listener_;
  lock.unlock();
  if (listener) listener->stop(shoal::Duration::zero());
}

}  // namespace shoal::api
