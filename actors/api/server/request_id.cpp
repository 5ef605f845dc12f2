#include "actors/api/server/request_id.hpp"

#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/actor/trace.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"

namespace shoal::api {
namespace {

class IdentifiedExchange final : public http::ForwardingExchange {
 public:
  IdentifiedExchange(const Call& call, std::shared_ptr<http::Exchange> under)
      : ForwardingExchange(std::move(under)),
        id_(call.trace),
        method_(call.method),
        path_(call.target.path),
        resource_(call.target.resource) {}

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
    headers.set("audit-id", print(id_));
    const TraceScope scope({id_, 0});
    // Health checks fail by design. The query is not logged, because it may contain secrets.
    if (status >= 500 && resource_)
      log_warning("request_failed", {{"method", method_}, {"path", path_}, {"status", status}});
    else
      SHOAL_LOG_DEBUG("request", {{"method", method_}, {"path", path_}, {"status", status}});
  }

  const TraceId id_;
  const std::string method_, path_;
  const bool resource_;
};

}  // namespace

std::string print(TraceId id) {
  return to_hex(id.value);
}

TraceId RequestIds::next() {
  const auto id = Random(seed_.variant(given_.fetch_add(1))).next();
  return {id ? id : 1};  // 0 means that there is no request
}

std::shared_ptr<http::Exchange> with_request_id(const Call& call,
                                                std::shared_ptr<http::Exchange> under) {
  return std::make_shared<IdentifiedExchange>(call, std::move(under));
}

}  // namespace shoal::api
