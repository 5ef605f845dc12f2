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
  if (buffered_ > buffered_max / 2 || !std::exchange(refused_, false)) return;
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
  const bool streamed = std::exchange(state_, State::over) == State::streaming;
  auto waiting = std::exchange(on_close_, {});
  for (const auto& callback : waiting) callback();
  if (streamed && client_.ended) std::exchange(client_.ended, nullptr)();
}

}  // namespace shoal::sim
