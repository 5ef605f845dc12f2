#include "node/network/ingress/router.hpp"

#include <algorithm>

namespace shoal::network {
namespace {

constexpr size_t attempts_max = 3;
constexpr size_t forwarded_bytes_max = 128 << 20;
constexpr Duration connect_timeout = std::chrono::milliseconds(1500);  // allows for one lost SYN

void refuse(http::Exchange& client, int status, const std::string& why) {
  client.respond({status, {{"content-type", "text/plain"}}, Bytes::copy(why + "\n")});
}

// A backend may resolve such a path to one that its Ingress does not publish.
bool has_dot_segments(std::string path) {
  std::ranges::replace_if(
      path, [](char c) { return c == '\\' || c == ';'; }, '/');
  path += '/';
  return path.find("/../") != std::string::npos || path.find("/./") != std::string::npos;
}

http::ClientRequest backend_request(const http::Request& request, bool secure) {
  auto out = http::forwarded_request(request);
  for (const auto& [name, value] : request.headers.fields()) {
    if (name == "authorization") out.headers.add(name, value);
    // Backends trust these, so clients must not set them.
    if (name.starts_with("x-forwarded-") || name == "forwarded" || name == "x-real-ip" ||
        name == "proxy")
      out.headers.remove(name);
  }
  out.headers.set("host", request.authority);
  out.headers.set("x-forwarded-for", request.remote_address);
  out.headers.set("x-forwarded-host", request.authority);
  out.headers.set("x-forwarded-proto", secure ? "https" : "http");
  return out;
}

}  // namespace

void Router::set_routes(std::shared_ptr<const controllers::IngressRoutes> routes,
                        Certificates certificates) {
  std::lock_guard lock(mutex_);
  routes_.swap(routes);
  certificates_.swap(certificates);
}

void Router::set_service(const std::string& id, std::vector<Port> ports) {
  std::lock_guard lock(mutex_);
  services_.erase(id);
  if (!ports.empty()) services_[id] = std::move(ports);
}

std::optional<Router::Certificates::mapped_type> Router::certificate_for(const std::string& host) {
  std::lock_guard lock(mutex_);
  for (const auto& name : {host, controllers::wildcard_of(host)})
    if (const auto found = certificates_.find(name); found != certificates_.end())
      return found->second;
  return std::nullopt;
}

// Returns nothing if no rule matches.
std::optional<std::vector<Address>> Router::choose_endpoints(const std::string& host,
                                                             const std::string& path) {
  std::lock_guard lock(mutex_);
  const auto* backend = routes_->find(host, path);
  if (!backend) return std::nullopt;
  std::vector<Address> chosen;
  const auto service = services_.find(backend->service);
  if (service == services_.end()) return chosen;
  for (auto& port : service->second) {
    if (backend->port ? backend->port != port.number : backend->port_name != port.name) continue;
    const size_t count = port.endpoints.size(), attempts = std::min(count, attempts_max);
    // Neighbours in the list are often on the same node, so further attempts skip them.
    for (size_t i = 0; i < attempts; ++i)
      chosen.push_back(port.endpoints[(port.turn + i * count / attempts) % count]);
    ++port.turn;
  }
  return chosen;
}

void Router::handle(const http::Request& request, bool secure,
                    std::shared_ptr<http::Exchange> client) {
  if (!request.target.starts_with('/') || has_dot_segments(request.path))
    return refuse(*client, 400, "The path must start with / and must not contain . or ..");
  auto host = http::to_lower(request.authority.substr(0, request.authority.find(':')));
  if (host.ends_with('.')) host.pop_back();
  if (!secure && https_port_ != 0 && certificate_for(host)) {
    const auto port = https_port_ == 443 ? "" : ":" + std::to_string(https_port_);
    return client->respond({308, {{"location", "https://" + host + port + request.target}}});
  }
  auto endpoints = choose_endpoints(host, request.path);
  if (!endpoints) return refuse(*client, 404, "No Ingress has this host and path");
  if (endpoints->empty())
    return refuse(*client, 503, "The Service has no ready endpoints for this port");
  if (const size_t size = request.body.size()) {
    const bool full = (*body_bytes_ += size) > forwarded_bytes_max;
    client->on_close([bytes = body_bytes_, size] { *bytes -= size; });
    if (full) return refuse(*client, 503, "Too many requests");
  }
  // An endpoint that gave no answer may still have carried out the request.
  if (request.method != "GET" && request.method != "HEAD") endpoints->resize(1);
  forward(backend_request(request, secure), std::move(*endpoints), std::move(client));
}

void Router::forward(http::ClientRequest request, std::vector<Address> endpoints,
                     std::shared_ptr<http::Exchange> client) {
  const http::ClientOptions server{.host = print_ipv4(endpoints[0].ip),
                                   .port = endpoints[0].port,
                                   .tls = false,
                                   .connect_timeout = connect_timeout};
  endpoints.erase(endpoints.begin());
  proxy_.forward(server, request, client, [=, this](const Status& status) {
    if (status.code() == Code::too_many_requests) return refuse(*client, 503, "Too many requests");
    if (endpoints.empty() || client->closed())
      return refuse(*client, 502, "The Service did not answer");
    forward(request, endpoints, client);
  });
}

}  // namespace shoal::network
