#include "actors/api/streams/sessions.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/streams/link_rewriter.hpp"
#include "actors/api/streams/remote_command.hpp"
#include "actors/api/writes/webhook/destination.hpp"
#include "actors/net/http/uri.hpp"

namespace shoal::streams {
namespace {

// More than the pod's node waits for a leader.
constexpr Duration upgrade_timeout = std::chrono::seconds(60);

// A WebSocket subprotocol that is translated to SPDY. The runtime serves all others itself.
struct Translation {
  std::string websocket, spdy;
  std::unique_ptr<http::Subprotocol> subprotocol;
};

Translation translation_for(const api::PodSession& session) {
  if (session.type == api::PodSession::Type::port_forward)
    return {"SPDY/3.1+portforward.k8s.io", "portforward.k8s.io",
            std::make_unique<http::Subprotocol>()};
  return {"v5.channel.k8s.io", "v4.channel.k8s.io", std::make_unique<RemoteCommand>(session)};
}

// Keeps the escapes of the client, such as %2F, unless admission has changed the path.
std::string encoded_path(const api::ProxyTarget& target, const http::Request& request) {
  const std::string sent = request.target.substr(0, request.target.find('?'));
  const bool unchanged = request.path == target.prefix + target.path;
  if (unchanged && sent.starts_with(target.prefix + "/")) return sent.substr(target.prefix.size());
  return (target.path.starts_with('/') ? "" : "/") + http::percent_encode(target.path, true);
}

}  // namespace

std::function<void(const Status&)> report_unreachable(std::string context,
                                                      std::shared_ptr<http::Exchange> client) {
  return [context = std::move(context), client = std::move(client)](const Status& why) {
    const Status status{Code::unavailable, context + ": " + why.message()};
    client->respond(
        {503, {{"content-type", "application/json"}}, Bytes::copy(api::status_json(status))});
  };
}

http::ClientRequest request_for_node(const http::Request& request, const api::PodSession& session) {
  auto out = http::forwarded_request(request);
  out.timeout = upgrade_timeout;
  out.repeatable = true;  // nothing runs before the upgrade
  out.target = http::percent_encode(request.path, true);
  char separator = '?';
  for (const auto& [name, value] : session.forwarded_query())
    out.target += std::exchange(separator, '&') + name + "=" + http::percent_encode(value, false);
  return out;
}

void connect_to_runtime(http::Proxy& proxy, const std::string& tenant, std::string_view url,
                        const http::Request& request, const api::PodSession& session,
                        std::shared_ptr<http::Exchange> client) {
  const auto unreachable = report_unreachable("the container runtime cannot be reached", client);
  constexpr std::string_view scheme = "http://";
  if (!url.starts_with(scheme))
    return unreachable({Code::unavailable, "its streaming server must use plain HTTP on loopback"});
  const auto found =
      webhook::destination_of_url("https://" + std::string(url.substr(scheme.size())));
  if (!found.ok()) return unreachable(found.status());
  http::ClientOptions server;
  server.host = found->host;
  server.port = found->port;
  server.tls = false;
  auto out = http::forwarded_request(request);
  out.target = found->path;
  out.body = {};
  out.timeout = upgrade_timeout;
  auto translation = translation_for(session);
  if (http::wants_websocket(request) &&
      std::ranges::count(http::offered_subprotocols(request), translation.websocket) > 0) {
    out.method = "POST";
    out.headers = {{"connection", "Upgrade"},
                   {"upgrade", "SPDY/3.1"},
                   {"x-stream-protocol-version", translation.spdy}};
    client = http::over_websocket(request, translation.websocket,
                                  std::move(translation.subprotocol), std::move(client));
  }
  proxy.forward(tenant, std::move(server), std::move(out), std::move(client), unreachable);
}

void proxy_to_pod(http::Proxy& proxy, const std::string& tenant, const api::ProxyTarget& target,
                  const http::Request& request, std::shared_ptr<http::Exchange> client) {
  const std::string query = request.raw_query.empty() ? "" : "?" + request.raw_query;
  auto out = http::forwarded_request(request);
  const bool reads = request.method == "GET" || request.method == "HEAD";
  // Relative links of a page work only if its URL ends with a slash.
  if (target.path.empty() && reads && !out.headers.has("upgrade"))
    return client->respond({301, {{"location", target.prefix + "/" + query}}, {}});
  const std::string path = encoded_path(target, request);
  out.target = path + query;
  if (!request.authority.empty()) out.headers.set("host", request.authority);
  out.headers.set("x-forwarded-uri", target.prefix + path);
  out.headers.remove("accept-encoding");  // links in a compressed page could not be changed
  http::ClientOptions server;
  server.host = target.host;
  server.port = target.port;
  server.tls = target.tls;
  server.insecure = true;  // as in Kubernetes: pods have no known CA, and get no credentials
  LinkRewriter links{target.prefix,
                     {request.authority, target.host + ":" + std::to_string(target.port)}};
  proxy.forward(tenant, std::move(server), std::move(out),
                rewriting_links(std::move(links), client),
                report_unreachable("error trying to reach service", client));
}

}  // namespace shoal::streams
