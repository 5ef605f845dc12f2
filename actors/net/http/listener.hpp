#pragma once
// Listener is a port of this node and the actor that serves it. Each incarnation of the actor runs
// a new Server, so killing it closes all connections. The port stays open meanwhile, and new
// clients wait in the kernel's queue. Thread safe. Must be owned by a shared_ptr.

#include <memory>
#include <string>

#include "actors/net/http/server.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {

class Listener : public std::enable_shared_from_this<Listener> {
 public:
  // Opens the port. Requests are served when the actor has started.
  static Result<std::shared_ptr<Listener>> open(ServerOptions options,
                                                std::shared_ptr<Responder> responder);
  ~Listener();

  ActorSpec actor(std::string id);
  // Needs no lock, because the port does not change once it is open.
  uint16_t port() const NO_THREAD_SAFETY_ANALYSIS { return options_.port; }
  // See Server for these two functions.
  Status set_certificate(const tls::KeyPair& certificate, const std::string& client_ca_pem);
  void disconnect_clients(Duration drain);
  // Closes the port for good, and waits up to `drain` for open requests.
  void stop(Duration drain);

 private:
  Listener(ServerOptions options, std::shared_ptr<Responder> responder)
      : options_(std::move(options)), responder_(std::move(responder)) {}
  Result<std::shared_ptr<Server>> start_server();

  Mutex mutex_;
  ServerOptions options_ GUARDED_BY(mutex_);  // `listener` is the port's socket; -1 after stop()
  const std::shared_ptr<Responder> responder_;
  std::weak_ptr<Server> server_ GUARDED_BY(mutex_);  // of the current incarnation
};

}  // namespace shoal::http
