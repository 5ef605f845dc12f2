#pragma once
// Site answers the requests of the browser: the files of the pages, and a fixed table of routes.
// docs/reference/ui.md explains how it keeps out other sites and other users. Thread safe.

#include <functional>
#include <future>
#include <list>
#include <string>
#include <vector>

#include "actors/net/http/exchange.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"

namespace shoal::ui {

// At most this many routes run at the same time. Further requests get status 429.
constexpr size_t running_routes_max = 32;

struct Route {
  std::string method;
  std::string path;  // begins with /api/
  // Runs on a thread of its own and may block. An error becomes {"message": ...} with its status.
  std::function<Result<json::Value>(const http::Query& query)> answer;
};

class Site final : public http::Responder {
 public:
  // A route needs the header "Authorization: Bearer TOKEN". The files hold no secrets, so they need
  // no token.
  Site(std::string token, std::vector<Route> routes)
      : token_(std::move(token)), routes_(std::move(routes)) {}

  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) override;

 private:
  Result<const Route*> admit(const http::Request& request) const;
  Status start(const Route& route, http::Query query, std::shared_ptr<http::Exchange> exchange);

  const std::string token_;
  const std::vector<Route> routes_;
  Mutex mutex_;
  std::list<std::future<void>> running_
      GUARDED_BY(mutex_);  // last, because its destructor waits for the routes
};

}  // namespace shoal::ui
