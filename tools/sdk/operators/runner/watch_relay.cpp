#include "tools/sdk/operators/runner/watch_relay.hpp"

#include "actors/net/http/websocket.hpp"
#include "tools/sdk/operators/analysis/events.hpp"
#include "tools/sdk/operators/runner/exec.hpp"

namespace shoal::operators {
namespace {

constexpr size_t held_events_max = 10'000;  // then the watch goes on

class TextMessages final : public http::Subprotocol {
 public:
  void from_producer(std::string_view event, Output& out) override {
    out.to_client.push_back({http::Opcode::text, std::string(event)});
  }
};

}  // namespace

WatchRelay::WatchRelay(const http::Request& request, std::shared_ptr<http::Exchange> client)
    : client_(http::wants_websocket(request)
                  ? http::over_websocket(request, "", std::make_unique<TextMessages>(), client)
                  : client),
      websocket_(http::wants_websocket(request)) {}

void WatchRelay::start(http::Client& cluster, http::ClientRequest request) {
  if (websocket_) request.headers.set("accept", "application/json");
  request.response_max = SIZE_MAX;
  const auto self = shared_from_this();
  const auto call = cluster.stream(
      std::move(request),
      {[self](int status, const http::Headers& headers) { self->begin(status, headers); },
       [self](std::string_view bytes) { self->receive(bytes); },
       [self](const Status& status) { self->end(status); }});
  client_->on_close([call] { call->cancel(); });
}

void WatchRelay::begin(int status, const http::Headers& headers) {
  Lock lock(mutex_);
  const std::string type(headers.find("content-type"));
  started_ = true;
  refused_ = status != 200;
  protobuf_ = type.starts_with("application/vnd.kubernetes.protobuf");
  client_->start(status, {{"content-type", type}});
}

void WatchRelay::receive(std::string_view bytes) {
  Lock lock(mutex_);
  if (refused_) return (void)client_->write(Bytes::copy(bytes));
  partial_ += bytes;
  for (auto& event : take_events(partial_, protobuf_)) events_.push_back(std::move(event));
  if (!held_ || events_.size() > held_events_max) flush();
}

void WatchRelay::end(const Status& status) {
  Lock lock(mutex_);
  ended_ = true;
  if (!started_) return answer_with_error(*client_, status);
  if (!held_ || refused_) flush();
}

void WatchRelay::flush() {
  for (const auto& event : std::exchange(events_, {}))
    if (!client_->write(Bytes::copy(event))) return client_->abort();
  if (ended_) client_->finish();
}

void WatchRelay::hold() {
  Lock lock(mutex_);
  held_ = true;
}

size_t WatchRelay::release(bool merges) {
  Lock lock(mutex_);
  size_t affected = events_.size();
  if (merges) {
    events_ = merge_events(events_, protobuf_);
    affected -= events_.size();
  }
  held_ = false;
  flush();
  return affected;
}

}  // namespace shoal::operators
