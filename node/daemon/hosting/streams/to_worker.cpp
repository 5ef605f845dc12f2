#include "node/daemon/hosting/streams/to_worker.hpp"

#include <algorithm>

#include "actors/net/http/forwarding_exchange.hpp"

namespace shoal::daemon {
namespace {

constexpr std::string_view passed_headers[] = {"connection",
                                               "content-length",
                                               "content-type",
                                               "sec-websocket-accept",
                                               "sec-websocket-key",
                                               "sec-websocket-protocol",
                                               "sec-websocket-version",
                                               "upgrade",
                                               "x-accepted-stream-protocol-versions",
                                               "x-stream-protocol-version"};

// A browser would run a page with the permissions of its user.
bool is_harmless_type(std::string_view type) {
  const std::string_view media = type.substr(0, type.find(';'));
  return (media == "application/json" || media == "text/plain") && type.find(',') == type.npos;
}

class WorkerAnswer final : public http::ForwardingExchange {
 public:
  WorkerAnswer(std::shared_ptr<http::Exchange> client, std::function<void(const Status&)> refuse)
      : ForwardingExchange(std::move(client)), refuse_(std::move(refuse)) {}

  void start(int status, http::Headers headers) override {
    refused_ = status >= 300 && status < 400;
    if (refused_) return refuse_({Code::unavailable, "the worker has answered with a redirect"});
    http::Headers kept = stream_headers(headers);
    if (status != 101) {
      const std::string type(kept.find("content-type"));
      kept.remove("content-type");
      kept.add("content-type", is_harmless_type(type) ? type : "text/plain");
      kept.add("x-content-type-options", "nosniff");
    }
    ForwardingExchange::start(status, std::move(kept));
  }
  bool write(Bytes chunk) override {
    return !refused_ && ForwardingExchange::write(std::move(chunk));
  }
  void finish() override {
    if (!refused_) ForwardingExchange::finish();
  }
  void abort() override {
    if (!refused_) ForwardingExchange::abort();
  }

 private:
  const std::function<void(const Status&)> refuse_;
  bool refused_ = false;  // the proxy calls this exchange on one thread
};

}  // namespace

http::Headers stream_headers(const http::Headers& headers) {
  http::Headers kept;
  for (const auto& [name, value] : headers.fields())
    if (std::ranges::count(passed_headers, name) > 0) kept.add(name, value);
  return kept;
}

std::shared_ptr<http::Exchange> answered_by_worker(std::shared_ptr<http::Exchange> client,
                                                   std::function<void(const Status&)> refuse) {
  return std::make_shared<WorkerAnswer>(std::move(client), std::move(refuse));
}

}  // namespace shoal::daemon
