#include "actors/net/http/listener.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "actors/net/http/tls_channel.hpp"
#include "actors/runtime/services/service.hpp"

namespace shoal::http {
namespace {

// Lets the server answer the request that has killed its actor.
constexpr Duration drain_after_death = 100ms;

class ServerService final : public Service {
 public:
  explicit ServerService(std::shared_ptr<Server> server) : server_(std::move(server)) {}
  ~ServerService() override { server_->stop(drain_after_death); }
  std::vector<std::shared_ptr<IoLoop>> loops() const override { return server_->loops(); }

 private:
  const std::shared_ptr<Server> server_;
};

}  // namespace

Result<std::shared_ptr<Listener>> Listener::open(ServerOptions options,
                                                 std::shared_ptr<Responder> responder) {
  if (!options.plain && !options.tls) {
    SHOAL_ASSIGN(options.tls,
                 TlsContext::server(options.certificate, options.client_ca_pem, options.clock));
  }
  SHOAL_TRY(open_port(options));
  return std::shared_ptr<Listener>(new Listener(std::move(options), std::move(responder)));
}

Listener::~Listener() {
  stop(Duration::zero());
}

ActorSpec Listener::actor(std::string id) {
  return service(
      std::move(id), "HttpListener",
      [self = shared_from_this()](Context&) -> Result<std::unique_ptr<Service>> {
        SHOAL_ASSIGN(auto server, self->start_server());
        if (!server) return std::make_unique<Service>();
        return std::unique_ptr<Service>(std::make_unique<ServerService>(std::move(server)));
      });
}

// Returns null after stop().
Result<std::shared_ptr<Server>> Listener::start_server() {
  Lock lock(mutex_);
  if (options_.listener < 0) return std::shared_ptr<Server>();
  ServerOptions options = options_;
  options.listener = fcntl(options_.listener, F_DUPFD_CLOEXEC, 0);
  if (options.listener < 0)
    return Status(Code::unavailable,
                  "cannot serve port " + std::to_string(port()) + ": " + std::strerror(errno));
  SHOAL_ASSIGN(std::shared_ptr<Server> server, Server::start(std::move(options), responder_));
  server_ = server;
  return server;
}

Status Listener::set_certificate(const tls::KeyPair& certificate,
                                 const std::string& client_ca_pem) {
  Lock lock(mutex_);
  SHOAL_ASSIGN(options_.tls, TlsContext::server(certificate, client_ca_pem, options_.clock));
  const auto server = server_.lock();
  return server ? server->set_certificate(certificate, client_ca_pem) : Status();
}

void Listener::disconnect_clients(Duration drain) {
  Lock lock(mutex_);
  if (const auto server = server_.lock()) server->disconnect_clients(drain);
}

void Listener::stop(Duration drain) {
  Lock lock(mutex_);
  if (options_.listener >= 0) ::close(std::exchange(options_.listener, -1));
  const auto server = server_.lock();
  lock.unlock();
  if (server) server->stop(drain);
}

}  // namespace shoal::http
