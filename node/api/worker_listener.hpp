#pragma once
// WorkerListener owns the kubelet port of a worker. The port is bound from the start, and is served
// once a replica has signed a certificate. Thread safe.

#include "actors/net/http/listener.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/identity/kubelet_port/credentials.capnp.hpp"
#include "node/options/options.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::api {

class WorkerListener {
 public:
  // With port 0, the kernel chooses a free port.
  static Result<std::shared_ptr<WorkerListener>> open(const options::Endpoint& endpoint);
  ~WorkerListener() { stop(); }

  // Call this before install(). The actor of the port will start below `supervisor`.
  void set_responder(std::shared_ptr<http::Responder> responder, SupervisorRef supervisor);
  Status install(const identity::WorkerCertificate& issued, const std::string& key_pem);
  bool serves() const;
  // Needs no lock, because the port does not change once it is open.
  uint16_t port() const NO_THREAD_SAFETY_ANALYSIS { return server_.port; }
  void stop();

 private:
  WorkerListener() = default;

  std::shared_ptr<http::Responder> responder_;
  SupervisorRef supervisor_;
  mutable Mutex mutex_;
  http::ServerOptions server_ GUARDED_BY(mutex_);  // owns the socket until `listener_` takes it
  std::shared_ptr<http::Listener> listener_ GUARDED_BY(mutex_);
  std::vector<std::string> client_authorities_ GUARDED_BY(mutex_);  // fingerprints
  bool stopped_ GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::api
