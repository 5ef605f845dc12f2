#include "tools/client/api_client.hpp"

#include <fmt/format.h>

#include <future>

#include "schema/base/json/lookup.hpp"

namespace shoal::client {
namespace {

constexpr size_t line_bytes_max = 4 * 1024 * 1024;
constexpr size_t failure_bytes_max = 64 * 1024;
constexpr size_t shown_bytes_max = 400;

}  // namespace

std::string Reply::failure() const {
  if (status == 0) return body;
  const std::string beginning = body.substr(0, shown_bytes_max);
  return fmt::format("{} (HTTP {})", json::text_at(json::parse_or_null(body), "message", beginning),
                     status);
}

Status Reply::error() const {
  for (const Code code : {Code::bad_request, Code::unauthorized, Code::forbidden, Code::not_found,
                          Code::conflict, Code::invalid, Code::too_many_requests})
    if (code_mapping(code).http == status) return {code, failure()};
  return {Code::unavailable, failure()};
}

Result<std::string> Reply::result() const {
  if (ok()) return body;
  return status == 0 ? Status(Code::unavailable, "cannot reach the cluster: " + body) : error();
}

ApiClient::ApiClient(http::ClientOptions options, std::string node, std::string user_agent)
    : node_(std::move(node)),
      user_agent_(std::move(user_agent)),
      http_(std::make_unique<http::Client>(std::move(options))) {}

http::ClientRequest ApiClient::http_request(const Request& request) const {
  http::ClientRequest out;
  out.method = request.method;
  out.target = request.target;
  out.timeout = request.timeout;
  if (!user_agent_.empty()) out.headers.add("user-agent", user_agent_);
  if (!request.accept.empty()) out.headers.add("accept", request.accept);
  if (request.body.empty()) return out;
  const char* usual =
      request.method == "PATCH" ? "application/merge-patch+json" : "application/json";
  out.headers.add("content-type", request.content_type.empty() ? usual : request.content_type);
  out.body = Bytes::copy(request.body);
  return out;
}

// Passes the body to `on_body`, which returns false to end the request, and waits for the end.
Reply ApiClient::exchange(const Request& request, size_t response_max,
                          const std::function<bool(Reply&, std::string_view)>& on_body) {
  Reply reply{.node = node_};
  if (request.stop.stop_requested()) return {.node = node_, .body = "the request was cancelled"};
  const auto ended = std::make_shared<std::promise<Status>>();
  auto end = ended->get_future();
  std::stop_source enough;
  auto sending = http_request(request);
  sending.response_max = response_max;
  sending.before_sending = [&] { reply.sent = true; };
  http::StreamEvents events;
  events.on_start = [&](int status, const http::Headers& headers) {
    reply.status = status;
    for (const auto value : headers.find_all("warning")) reply.warnings.emplace_back(value);
  };
  events.on_body = [&](std::string_view bytes) {
    if (!enough.stop_requested() && !on_body(reply, bytes)) enough.request_stop();
  };
  events.on_end = [ended](Status status) { ended->set_value(std::move(status)); };
  const auto call = http_->stream(std::move(sending), std::move(events));
  const auto cancel = [&] { call->cancel(); };
  const std::stop_callback on_stop(request.stop, cancel), on_enough(enough.get_token(), cancel);
  if (const Status status = end.get(); !status.ok() && !enough.stop_requested()) {
    reply.status = 0;
    reply.body = status.message();
  }
  return reply;
}

Reply ApiClient::send(const Request& request) {
  return exchange(request, http::response_bytes_max, [](Reply& reply, std::string_view bytes) {
    reply.body += bytes;
    return true;
  });
}

void ApiClient::send(const Request& request, std::function<void(Reply)> done) {
  http_->send(http_request(request),
              [node = node_, done = std::move(done)](Result<http::Response> answer) {
                done(answer.ok() ? Reply{node, answer->status, std::string(answer->body.view())}
                                 : Reply{node, 0, answer.status().message()});
              });
}

Reply ApiClient::stream(const Request& request,
                        const std::function<bool(std::string_view)>& on_line) {
  http::LineSplitter lines(line_bytes_max);
  bool wanted = true;
  return exchange(request, SIZE_MAX, [&](Reply& reply, std::string_view bytes) {
    if (!reply.ok()) return (reply.body += bytes).size() < failure_bytes_max;
    return lines.push(bytes, [&](auto line) { wanted = wanted && on_line(line); }) && wanted;
  });
}

Reply send_once(const Kubeconfig& kubeconfig, const Request& request) {
  const auto access = access_of(kubeconfig.text, kubeconfig.context);
  if (!access.ok()) return {.body = access.status().message()};
  return ApiClient(client_options(*access)).send(request);
}

}  // namespace shoal::client
