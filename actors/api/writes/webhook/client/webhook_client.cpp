#include "actors/api/writes/webhook/client/webhook_client.hpp"

#include <atomic>

#include "actors/api/writes/webhook/client/response_text.hpp"
#include "actors/net/http/client/client.hpp"

namespace shoal::webhook {
namespace {

constexpr size_t answer_bytes_max = 16u << 20;

http::ClientOptions options_for(const Destination& destination, const std::string& ca_pem,
                                std::shared_ptr<IoLoop> loop) {
  http::ClientOptions options;
  options.host = destination.host;
  options.port = destination.port;
  options.server_name = destination.server_name;
  options.ca_pem = ca_pem;
  options.connect_timeout = std::chrono::seconds(30);  // the request has its own, shorter timeout
  options.loop = std::move(loop);
  return options;
}

http::ClientRequest request_for(const ReviewRequest& review_request,
                                const Destination& destination) {
  http::ClientRequest request;
  request.method = "POST";
  request.target = destination.path;
  if (review_request.timeout_s > 0)
    request.target += "?timeout=" + std::to_string(review_request.timeout_s) + "s";
  request.headers = {{"host", destination.authority},
                     {"content-type", "application/json"},
                     {"accept", "application/json, */*"},
                     {"user-agent", "kube-apiserver-admission"}};
  request.body = Bytes::copy(review_request.body);
  request.timeout = std::chrono::seconds(review_request.timeout_s);
  request.response_max = answer_bytes_max;
  request.repeatable = true;
  return request;
}

// The URL as Go prints it in errors. An empty path is the root.
std::string shown_url(const ReviewRequest& review_request) {
  std::string url = review_request.address.url;
  constexpr size_t host = std::string_view("https://").size();
  if (url.find('/', host) == std::string::npos) url += "/";
  return url + "?timeout=" + std::to_string(review_request.timeout_s) + "s";
}

}  // namespace

struct WebhookClient::Server {
  explicit Server(http::ClientOptions options) : client(std::move(options)) {}
  http::Client client;
  std::atomic<size_t> under_way = 0;
  uint64_t last_used = 0;
};

WebhookClient::WebhookClient(std::function<objects::View()> view, OnFailed on_failed,
                             std::shared_ptr<IoLoop> loop)
    : view_(std::move(view)), on_failed_(std::move(on_failed)), loop_(std::move(loop)) {}

WebhookClient::~WebhookClient() = default;

// Connections that are in use stay open, so there can be a few more than the limit.
void WebhookClient::close_idle_server() {
  if (servers_.size() < servers_max) return;
  auto oldest = servers_.end();
  for (auto at = servers_.begin(); at != servers_.end(); ++at)
    if (at->second->under_way == 0 &&
        (oldest == servers_.end() || at->second->last_used < oldest->second->last_used))
      oldest = at;
  if (oldest != servers_.end()) servers_.erase(oldest);
}

WebhookClient::Server& WebhookClient::server(const Destination& destination,
                                             const std::string& ca_pem) {
  const std::string key = destination.host + " " + std::to_string(destination.port) + " " +
                          destination.server_name + " " + ca_pem;
  auto found = servers_.find(key);
  if (found == servers_.end()) {
    close_idle_server();
    auto made = std::make_unique<Server>(options_for(destination, ca_pem, loop_));
    found = servers_.emplace(key, std::move(made)).first;
  }
  found->second->last_used = asked_;
  return *found->second;
}

void WebhookClient::ask(ReviewRequest review_request, std::function<void(Response)> done) {
  const auto fail = [url = shown_url(review_request), done,
                     on_failed = on_failed_](std::string why) {
    if (on_failed) on_failed(url, why);
    done(Status(Code::unavailable, std::move(why)));
  };
  const std::string post = "Post \"" + shown_url(review_request) + "\": ";
  Lock lock(mutex_);
  const auto to = destination_of(review_request.address, view_(), asked_++);
  if (!to.ok()) return fail(post + to.status().message());
  Server& used = server(*to, review_request.address.ca_pem);
  if (!has_room_for_call(used.under_way, *under_way_))
    return done(Status(Code::too_many_requests, post + "this node calls too many webhooks"));
  ++used.under_way;
  ++*under_way_;
  // The server is not removed while it is in use.
  (void)used.client.send(
      request_for(review_request, *to),
      [&used, total = under_way_, post, to = *to, fail, done](Result<http::Response> response) {
        --*total;
        --used.under_way;
        if (!response.ok()) return fail(post + explain(response.status(), to));
        if (response->status / 100 != 2) return fail(explain(*response));
        done(std::string(response->body.view()));
      });
}

}  // namespace shoal::webhook
