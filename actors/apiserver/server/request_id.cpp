#include "actors/apiserver/server/request_id.hpp"

#include <cinttypes>
#include <cstdio>

#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/base/random.hpp"

namespace shoal::api {
namespace {

class IdentifiedExchange final : public http::ForwardingExchange {
 public:
  IdentifiedExchange(const Call& call, std::shared_ptr<http::Exchange> under, OnFailed on_failed)
      : ForwardingExchange(std::move(under)),
        request_{call.trace, call.method, call.target.path, 0},
        on_failed_(std::move(on_failed)) {}

  void respond(http::Response response) override {
    show(response.status, response.headers);
    ForwardingExchange::respond(std::move(response));
  }
  void start(int status, http::Headers headers) override {
    show(status, headers);
    ForwardingExchange::start(status, std::move(headers));
  }

 private:
  void show(int status, http::Headers& headers) {
    headers.set("audit-id", print(request_.id));
    if (status < 500 || !on_failed_) return;
    auto failed = request_;
    failed.status = status;
    on_failed_(failed);
  }

  const FailedRequest request_;
  const OnFailed on_failed_;
};

}  // namespace

std::string print(TraceId id) {
  char text[17];
  std::snprintf(text, sizeof text, "%016" PRIx64, id.value);
  return text;
}

TraceId RequestIds::next() {
  const auto id = Random(seed_ + given_.fetch_add(1)).next();
  return {id ? id : 1};  // 0 means that there is no request
}

std::shared_ptr<http::Exchange> identified(const Call& call, std::shared_ptr<http::Exchange> under,
                                           const OnFailed& on_failed) {
  // Health checks fail by design.
  return std::make_shared<IdentifiedExchange>(call, std::move(under),
                                              call.target.resource ? on_failed : nullptr);
}

}  // namespace shoal::api
