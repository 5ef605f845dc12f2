#include "actors/net/http/client/proxy.hpp"

#include <atomic>
#include <map>
#include <optional>
#include <set>

#include "actors/net/http/shared_limit.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/text.hpp"

namespace shoal::http {
namespace {

constexpr size_t unsent_input_bytes_max = 256 * 1024;
constexpr size_t own_requests_max = 2048;  // reserved for send(), so clients cannot use them up
constexpr size_t proxy_servers_max = 64;   // above this, servers without requests are forgotten

// Removes the headers that describe one connection and not the message (RFC 9110, 7.6.1).
Headers end_to_end(const Headers& headers, bool upgrades) {
  std::set<std::string> dropped{"connection",
                                "content-length",
                                "expect",
                                "host",
                                "keep-alive",
                                "proxy-authenticate",
                                "proxy-authorization",
                                "proxy-connection",
                                "te",
                                "trailer",
                                "transfer-encoding",
                                "upgrade"};
  for (const auto& name : headers.items("connection")) dropped.insert(to_lower(name));
  Headers kept;
  for (const auto& [name, value] : headers.fields())
    if (!dropped.contains(name)) kept.add(name, value);
  if (!upgrades) return kept;
  kept.add("connection", "Upgrade");
  kept.add("upgrade", std::string(headers.find("upgrade")));
  return kept;
}

void join_values(Headers& headers, std::string_view name, std::string_view separator) {
  std::string joined;
  for (const auto value : headers.find_all(name))
    joined.append(joined.empty() ? "" : separator).append(value);
  headers.remove(name);
  if (!joined.empty()) headers.add(std::string(name), std::move(joined));
}

// One forwarded request. Runs on the proxy's thread, except receive(). The
// callbacks of the call own it, and those of the exchange while the end of the response waits for
// the client.
class ProxySession final : public std::enable_shared_from_this<ProxySession> {
 public:
  ProxySession(std::shared_ptr<IoLoop> loop, std::shared_ptr<Exchange> client,
               std::function<void(const Status&)> on_unreachable)
      : loop_(std::move(loop)),
        client_(std::move(client)),
        on_unreachable_(std::move(on_unreachable)) {}

  void run(Client& server, ClientRequest request, std::function<void()> on_end) {
    request.response_max = SIZE_MAX;
    const auto self = shared_from_this();
    StreamEvents events;
    events.on_start = [self](int status, const Headers& headers) { self->start(status, headers); };
    events.on_body = [self](std::string_view piece) { self->take(piece); };
    events.on_sent = [self] { self->sent(); };
    events.on_end = [self, on_end = std::move(on_end)](const Status& status) {
      self->end(status);
      on_end();
    };
    call_ = server.stream(std::move(request), std::move(events));
    client_->on_close(on_own_thread(&ProxySession::client_closed));
  }

 private:
  std::function<void()> on_own_thread(void (ProxySession::*function)()) {
    return [weak = weak_from_this(), function] {
      if (const auto self = weak.lock())
        self->loop_->post([weak, function] {
          if (const auto alive = weak.lock()) (*alive.*function)();
        });
    };
  }

  void start(int status, const Headers& headers) {
    started_ = true;
    client_->on_drained(on_own_thread(&ProxySession::flush));
    client_->on_input([weak = weak_from_this()](std::string_view bytes) {
      if (const auto self = weak.lock()) self->receive(bytes);
    });
    Headers kept = end_to_end(headers, status == 101);
    // The parser has made sure that the body ends after this number of bytes, or fails.
    if (headers.has("content-length") && !headers.has("transfer-encoding"))
      kept.add("content-length", std::string(headers.find("content-length")));
    client_->start(status < 100 ? 502 : status, std::move(kept));
  }

  void receive(std::string_view bytes) {
    // Input is held before the bytes are posted, so a call of sent() always follows.
    const size_t unsent = unsent_bytes_ += bytes.size();
    if (unsent > unsent_input_bytes_max) client_->hold_input(true);
    loop_->post([weak = weak_from_this(), bytes = std::string(bytes)]() mutable {
      const auto self = weak.lock();
      if (!self || !self->call_) return;
      self->written_bytes_ += bytes.size();
      self->call_->write(std::move(bytes));
    });
  }

  void sent() {
    const size_t unsent = unsent_bytes_ -= written_bytes_;
    written_bytes_ = 0;
    if (unsent <= unsent_input_bytes_max) client_->hold_input(false);
  }

  void take(std::string_view piece) {
    if (waiting_.empty() && client_->write({}) && client_->write(Bytes::copy(piece))) return;
    waiting_ += piece;
    call_->hold(true);
  }

  void flush() {
    if (!waiting_.empty() && !client_->write(Bytes::copy(waiting_))) return;
    waiting_.clear();
    call_ ? call_->hold(false) : client_->finish();
  }

  void client_closed() {
    if (call_) call_->finish();
  }

  void end(const Status& status) {
    call_ = nullptr;
    if (!started_) return on_unreachable_(status);
    if (!status.ok()) return client_->abort();
    if (!waiting_.empty()) client_->on_close([self = shared_from_this()] {});
    flush();
  }

  const std::shared_ptr<IoLoop> loop_;
  const std::shared_ptr<Exchange> client_;
  const std::function<void(const Status&)> on_unreachable_;
  std::shared_ptr<Call> call_;  // null after its end
  bool started_ = false;
  std::string waiting_;                   // output that the client has no room for
  std::atomic<size_t> unsent_bytes_ = 0;  // input on its way to the server
  size_t written_bytes_ = 0;              // the part of it that the call already has
};

std::vector<std::string> pool_key(const ClientOptions& server) {
  return {server.host,
          std::to_string(server.port),
          !server.tls       ? "plain"
          : server.insecure ? "insecure"
                            : "verified",
          server.server_name,
          server.ca_pem,
          server.ca_pin,
          server.certificate.certificate_pem,
          server.bearer_token,
          std::to_string(server.connect_timeout.count())};
}

}  // namespace

ClientRequest forwarded_request(const Request& request) {
  ClientRequest out;
  out.method = request.method;
  out.target = request.target;
  out.body = request.body;
  out.timeout = proxy_response_timeout;
  // After an upgrade to HTTP/2, the client could send further requests that nobody has authorized.
  const std::string upgrade = wanted_upgrade(request);
  const Headers kept =
      end_to_end(request.headers, !upgrade.empty() && upgrade.find("h2") == std::string::npos);
  for (const auto& [name, value] : kept.fields())
    if (name != "authorization" && !name.starts_with("impersonate-") &&
        !name.starts_with("x-remote-"))
      out.headers.add(name, value);
  out.headers.add("x-forwarded-for", request.remote_address);
  join_values(out.headers, "cookie", "; ");  // HTTP/2 sends each cookie as a field of its own
  join_values(out.headers, "x-forwarded-for", ", ");
  return out;
}

class Proxy::Impl {
 public:
  // Starts a request, and calls `release` when it has ended.
  using Job = std::function<void(Client& server, std::function<void()> release)>;

  // The requests of this node itself have no tenant.
  Status submit(std::optional<std::string> tenant, ClientOptions options, Job job) {
    Lock lock(mutex_);
    if (closed_) return {Code::unavailable, "this node is shutting down"};
    if (!(tenant ? forwarded_.take(*tenant, 1) : own_requests_ < own_requests_max))
      return {Code::too_many_requests, "this node forwards too many requests; try again"};
    if (!tenant) ++own_requests_;
    if (!started_) {
      started_ = true;
      loop->run_in_thread("http-proxy");
    }
    loop->post([this, tenant, options = std::move(options), job = std::move(job)]() mutable {
      Pooled& server = find(std::move(options));
      ++server.requests;
      job(*server.client, [this, tenant, &server] {
        --server.requests;
        Lock lock(mutex_);
        if (tenant)
          forwarded_.give_back(*tenant, 1);
        else
          --own_requests_;
      });
    });
    return {};
  }

  ActorSpec actor(std::string id) {
    Lock lock(mutex_);
    started_ = true;
    return client_service(std::move(id), loop);
  }

  void close() {
    {
      Lock lock(mutex_);
      if (closed_) return;
      closed_ = true;
      if (!started_) return;
    }
    loop->call([] {});  // the jobs that are still waiting post the start of their requests
    loop->call([this] {
      for (auto& [key, server] : servers_) server.client.reset();
    });
    loop->stop();
  }

  const std::shared_ptr<IoLoop> loop = std::make_shared<IoLoop>();

 private:
  struct Pooled {
    size_t requests = 0;
    std::unique_ptr<Client> client;
  };

  Pooled& find(ClientOptions options) {
    auto key = pool_key(options);
    if (const auto found = servers_.find(key); found != servers_.end()) return found->second;
    if (servers_.size() >= proxy_servers_max)
      std::erase_if(servers_, [](const auto& entry) { return entry.second.requests == 0; });
    options.loop = loop;
    return servers_[std::move(key)] = {0, std::make_unique<Client>(std::move(options))};
  }

  Mutex mutex_;
  bool started_ GUARDED_BY(mutex_) = false;
  bool closed_ GUARDED_BY(mutex_) = false;
  SharedLimit forwarded_ GUARDED_BY(mutex_){proxy_sessions_max};
  size_t own_requests_ GUARDED_BY(mutex_) = 0;
  std::map<std::vector<std::string>, Pooled> servers_;  // used on the I/O thread only
};

Proxy::Proxy() : impl_(std::make_unique<Impl>()) {}

Proxy::~Proxy() {
  close();
}

ActorSpec Proxy::actor(std::string id) {
  return impl_->actor(std::move(id));
}

const std::shared_ptr<IoLoop>& Proxy::loop() const {
  return impl_->loop;
}

void Proxy::close() {
  impl_->close();
}

void Proxy::forward(std::string tenant, ClientOptions server, ClientRequest request,
                    std::shared_ptr<Exchange> client,
                    std::function<void(const Status&)> on_unreachable) {
  auto session = std::make_shared<ProxySession>(impl_->loop, std::move(client), on_unreachable);
  const Status accepted =
      impl_->submit(std::move(tenant), std::move(server),
                    [session, request = std::move(request)](Client& to, auto release) {
                      session->run(to, request, std::move(release));
                    });
  if (!accepted.ok()) on_unreachable(accepted);
}

void Proxy::send(ClientOptions server, ClientRequest request,
                 std::function<void(Result<Response>)> done) {
  const Status accepted =
      impl_->submit(std::nullopt, std::move(server),
                    [done, request = std::move(request)](Client& to, auto release) {
                      (void)to.send(request, [done, release](Result<Response> response) {
                        release();
                        done(std::move(response));
                      });
                    });
  if (!accepted.ok()) done(accepted);
}

}  // namespace shoal::http
