#pragma once
// SimExchange carries the response of one request to a simulated client, in place of a socket. The
// callbacks get the server's output at once; the client decides when it has read it. One thread.

#include <functional>
#include <vector>

#include "actors/net/http/exchange.hpp"
#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {

class SimExchange final : public http::Exchange {
 public:
  struct Client {
    std::function<void(http::Response)> answered;  // once, when the server responds
    std::function<void(Bytes)> received;           // a chunk of a stream
    std::function<void()> ended;                   // of a stream
  };
  explicit SimExchange(Client client) : client_(std::move(client)) {}
  ~SimExchange() override;

  // The client's side.
  void took(size_t bytes);  // the client has read this much of the stream
  void hang_up();

  void respond(http::Response response) override;
  void start(int status, http::Headers headers) override;
  bool write(Bytes chunk) override;
  void finish() override { over(); }
  void abort() override { over(); }
  size_t buffered() const override { return buffered_; }
  bool closed() const override { return state_ == State::over; }
  void on_close(std::function<void()> callback) override;
  void on_drained(std::function<void()> callback) override { on_drained_ = std::move(callback); }

 private:
  enum class State : uint8_t { waiting, streaming, over };
  void over();

  Client client_;
  State state_ = State::waiting;
  size_t buffered_ = 0;
  bool refused_ = false;  // a write was refused since the buffer was half empty
  std::vector<std::function<void()>> on_close_;
  std::function<void()> on_drained_;
};

inline constexpr Duration request_timeout = 4s;
inline constexpr int no_answer = 0;  // the status if the node died or the request timed out

// Calls `then` once and never synchronously, also without an answer. `node` must be up.
void send_request(SimCluster& cluster, SimNode& node, http::Request request,
                  std::function<void(const http::Response&)> then);

// Sends the request to any node, again and again, until it succeeds or its object already exists.
void send_until_done(SimCluster& cluster, const http::Request& request);

// A node that is up, drawn from `random`; null when none is.
SimNode* any_node(SimCluster& cluster, Random& random);

}  // namespace shoal::sim
