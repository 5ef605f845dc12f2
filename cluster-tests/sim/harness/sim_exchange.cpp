#include "cluster-tests/sim/harness/sim_exchange.hpp"

#include <algorithm>

namespace shoal::sim {
namespace {

constexpr size_t buffered_max = 1 << 20;  // bytes of a stream that a client has not read
constexpr int dropped = 500;              // the status of a request that the server dropped

}  // namespace

SimExchange::~SimExchange() {
  on_close_.clear();  // the listeners may no longer exist
  respond({dropped, {}, {}});
  if (state_ != State::over) over();
}

void SimExchange::respond(http::Response response) {
  if (state_ != State::waiting) return;
  response.body = response.whole_body();
  response.rest.clear();
  auto answered = std::exchange(client_.answered, nullptr);
  over();
  if (answered) answered(std::move(response));
}

void SimExchange::start(int, http::Headers) {
  if (state_ == State::waiting) state_ = State::streaming;
}

bool SimExchange::write(Bytes chunk) {
  if (state_ != State::streaming) return false;
  if (buffered_ > 0 && buffered_ + chunk.size() > buffered_max) {
    refused_ = true;
    return false;
  }
  if (chunk.empty()) return true;
  buffered_ += chunk.size();
  if (client_.received) client_.received(std::move(chunk));
  return true;
}

void SimExchange::took(size_t bytes) {
  buffered_ -= std::min(bytes, buffered_);
  if (buffered_ > buffered_max / 2 || !refused_) return;
  refused_ = false;
  if (on_drained_) on_drained_();
}

void SimExchange::hang_up() {
  client_ = {};
  over();
}

void SimExchange::on_close(std::function<void()> callback) {
  if (state_ == State::over) return callback();
  on_close_.push_back(std::move(callback));
}

void SimExchange::over() {
  const bool streamed = state_ == State::streaming;
  state_ = State::over;
  auto waiting = std::exchange(on_close_, {});
  for (const auto& callback : waiting) callback();
  if (streamed && client_.ended) std::exchange(client_.ended, nullptr)();
}

namespace {

constexpr Duration way_back_max = 200us;
constexpr Duration send_again_after = 500ms;

struct Request {
  std::function<void(const http::Response&)> then;
  SimNode* node = nullptr;
  uint64_t gone = 0;

  void end(const http::Response& response) {
    if (!then) return;
    if (gone) node->forget_gone(gone);
    std::exchange(then, nullptr)(response);
  }
};

}  // namespace

void send_request(SimCluster& cluster, SimNode& node, http::Request request,
                  std::function<void(const http::Response&)> then) {
  const http::Response nothing{no_answer, {}, {}};
  auto sent = std::make_shared<Request>(Request{std::move(then), &node});
  sent->gone = node.when_gone([sent, nothing] {
    sent->gone = 0;
    sent->end(nothing);
  });
  cluster.loop().after(request_timeout, [sent, nothing] { sent->end(nothing); });
  SimExchange::Client client;
  client.answered = [&cluster, sent](const http::Response& response) {
    const Duration way(static_cast<int64_t>(cluster.random().below(way_back_max.count()) + 1));
    cluster.loop().after(way, [sent, response] { sent->end(response); });
  };
  node.api().handle(std::move(request), std::make_shared<SimExchange>(std::move(client)));
}

void send_until_done(SimCluster& cluster, const http::Request& request) {
  auto again = [&cluster, request](const http::Response& response) {
    if (response.status == 200 || response.status == 201 || response.status == 409) return;
    cluster.loop().after(send_again_after,
                         [&cluster, request] { send_until_done(cluster, request); });
  };
  SimNode* node = any_node(cluster, cluster.random());
  node ? send_request(cluster, *node, request, again) : again({no_answer, {}, {}});
}

SimNode* any_node(SimCluster& cluster, Random& random) {
  size_t place = random.below(cluster.size());
  for (size_t i = 0; i < cluster.size(); ++i, ++place)
    if (auto& node = cluster.node(place % cluster.size()); node.serves()) return &node;
  return nullptr;
}

}  // namespace shoal::sim
