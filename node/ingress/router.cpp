#include "node/ingress/router.hpp"

#include <algorithm>

#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

constexpr size_t attempts_max = 3;
constexpr size_t forwarded_bytes_max = 128 << 20;
// The last attempt has a longer timeout, which allows for one lost SYN, for example.
constexpr Duration connect_before_retry = 600ms, connect_before_failure = 1500ms;
// See ClientRequest::silence_max.
constexpr Duration silence_before_retry = 300ms, silence_before_failure = 5s;
// Longer than the cluster needs to remove the endpoints of a dead node.
constexpr Duration avoid_for = 5s;
constexpr size_t authority_bytes_max = 260;
constexpr std::string_view challenge_prefix = "/.well-known/acme-challenge/";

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

// Returns the host in lower case, or nothing unless the text is HOST or HOST:PORT. Backends and
// redirects build URLs from it, in which "a.test:@b.test" or "b.test/.a.test" would lead to b.test.
std::optional<std::string> host_of(std::string_view authority) {
  const bool ipv6 = authority.starts_with('[');
  const size_t end =
      std::min(authority.find(':', ipv6 ? authority.find(']') : 0), authority.size());
  auto host = to_lower(std::string(authority.substr(0, end)));
  const bool valid_host =
      ipv6 ? host.ends_with(']') &&
                 host.find_first_not_of("0123456789abcdef:.", 1) + 1 == host.size()
           : host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-._") == host.npos;
  const bool valid_port = authority.find_first_not_of("0123456789", end + 1) == authority.npos;
  if (!valid_host || !valid_port || authority.size() > authority_bytes_max) return std::nullopt;
  if (host.ends_with('.')) host.pop_back();
  return host;
}

// Also removes X_User for X-User, because CGI and its successors do not tell them apart.
void remove_headers(http::Headers& headers,
                    const std::function<bool(const std::string&)>& is_unwanted) {
  http::Headers kept;
  for (const auto& [name, value] : headers.fields()) {
    auto with_dashes = name;
    std::ranges::replace(with_dashes, '_', '-');
    if (!is_unwanted(name) && !is_unwanted(with_dashes)) kept.add(name, value);
  }
  headers = std::move(kept);
}

http::ClientRequest backend_request(const http::Request& request, bool secure) {
  auto out = http::forwarded_request(request);
  for (const auto value : request.headers.find_all("authorization"))
    out.headers.add("authorization", std::string(value));
  // Backends trust these, so clients must not set them.
  remove_headers(out.headers, [](const std::string& name) {
    return name.starts_with("x-forwarded-") || name == "forwarded" || name == "x-real-ip" ||
           name == "proxy";
  });
  out.headers.set("host", request.authority);
  out.headers.set("x-forwarded-for", request.remote_address);
  out.headers.set("x-forwarded-host", request.authority);
  out.headers.set("x-forwarded-proto", secure ? "https" : "http");
  return out;
}

void change_headers(const routing::HeaderChanges& changes, http::Headers& headers) {
  if (!changes.remove.empty())
    remove_headers(headers,
                   [&](const auto& name) { return std::ranges::count(changes.remove, name) > 0; });
  for (const auto& [name, value] : changes.add) headers.add(name, value);
}

class ChangedResponse final : public http::ForwardingExchange {
 public:
  ChangedResponse(std::shared_ptr<http::Exchange> client, routing::HeaderChanges changes)
      : ForwardingExchange(std::move(client)), changes_(std::move(changes)) {}
  void start(int status, http::Headers headers) override {
    change_headers(changes_, headers);
    ForwardingExchange::start(status, std::move(headers));
  }

 private:
  const routing::HeaderChanges changes_;
};

// Returns an empty string if the request is not an ACME challenge for this cluster.
std::string challenge_answer(const Router::Config& config, const routing::Request& request) {
  if (!request.target.starts_with(challenge_prefix) || config.acme_thumbprint.empty()) return "";
  const auto* entry = config.table->find_tls(request.host);
  if (!entry || entry->first != request.host || !entry->second.tls->acme) return "";
  const std::string token(request.target.substr(challenge_prefix.size()));
  const bool valid =
      std::ranges::all_of(token, [](uint8_t c) { return std::isalnum(c) || c == '-' || c == '_'; });
  return valid ? token + "." + config.acme_thumbprint : "";
}

}  // namespace

// The cluster knows only that shoald is silent there. The pods may still answer.
void Router::set_dead(std::set<uint32_t> ips) {
  std::vector<std::shared_ptr<http::Forwarding>> affected;
  {
    std::lock_guard lock(mutex_);
    if (ips == dead_) return;
    for (const auto& [ip, request] : attempts_)
      if (ips.contains(ip) && !dead_.contains(ip)) affected.push_back(request.lock());
    dead_ = std::move(ips);
  }
  for (const auto& request : affected)
    if (request) request->suspect_machine();
}

void Router::track(const Attempt& attempt) {
  std::lock_guard lock(mutex_);
  if (attempts_.size() == attempts_.capacity()) {
    std::erase_if(attempts_, [](const auto& each) { return each.request.expired(); });
    attempts_.reserve(2 * attempts_.size());
  }
  attempts_.push_back(attempt);
}

void Router::set_service(const std::string& id, std::vector<Port> ports) {
  std::lock_guard lock(mutex_);
  services_.erase(id);
  if (!ports.empty()) services_[id] = std::move(ports);
}

Router::Certificate Router::certificate_for(const std::string& host) const {
  const auto config = config_.load();
  const auto* entry = config->table->find_tls(host);
  if (!entry) return nullptr;
  const auto found = config->certificates.find(entry->first);
  return found != config->certificates.end() ? found->second : issue_(entry->first);
}

// Returns the endpoints to try, or nothing if the Service or its port does not exist.
std::optional<std::vector<Address>> Router::choose_endpoints(const routing::Backend& backend) {
  std::lock_guard lock(mutex_);
  const auto service = services_.find(backend.service);
  if (service == services_.end()) return std::nullopt;
  for (auto& port : service->second) {
    if (backend.port ? backend.port != port.number : backend.port_name != port.name) continue;
    const size_t count = port.endpoints.size(), attempts = std::min(count, attempts_max);
    std::vector<Address> chosen;
    // Neighbours in the list are often on the same node, so further attempts skip them.
    for (size_t i = 0; i < attempts; ++i)
      chosen.push_back(port.endpoints[(port.turn + i * count / attempts) % count]);
    ++port.turn;
    std::ranges::stable_partition(chosen, [&](const Address& endpoint) {
      if (dead_.contains(endpoint.ip)) return false;
      const auto found = avoided_until_.find(endpoint);
      return found == avoided_until_.end() || found->second < system_clock().mono();
    });
    return chosen;
  }
  return std::nullopt;
}

void Router::avoid(Address endpoint) {
  std::lock_guard lock(mutex_);
  const auto now = system_clock().mono();
  std::erase_if(avoided_until_, [&](const auto& each) { return each.second < now; });
  avoided_until_[endpoint] = now + avoid_for;
}

void Router::handle(const http::Request& request, routing::ListenerPort port,
                    std::shared_ptr<http::Exchange> client) {
  if (!request.target.starts_with('/') || has_dot_segments(request.path))
    return refuse(*client, 400, "The path must start with / and must not contain . or ..");
  const auto host = host_of(request.authority);
  if (!host) return refuse(*client, 400, "The header Host is not valid");
  const routing::Request asked{port,
                               *host,
                               request.target,
                               request.method,
                               request.headers.fields(),
                               request.query.parameters()};
  const auto config = config_.load();
  if (const auto answer = challenge_answer(*config, asked); !answer.empty())
    return client->respond({200, {{"content-type", "text/plain"}}, Bytes::copy(answer)});
  if (port == routing::ListenerPort{.secure = false} && https_port_ != 0 &&
      config->table->redirects_to_https(*host))
    return client->respond(
        {308,
         {{"location",
           redirect_location({.scheme = "https", .port = https_port_}, {}, asked, 0)}}});
  const auto [rule, match] = config->table->find(asked);
  if (!rule) return refuse(*client, 404, "No Ingress or HTTPRoute matches this request");
  if (rule->url.redirect_status != 0) {
    const size_t colon = request.authority.find(':', host->size());
    const auto own_port =
        colon == host->npos ? 0 : std::strtol(&request.authority[colon + 1], nullptr, 10);
    http::Headers headers{{"location", redirect_location(rule->url, *match, asked, own_port)}};
    change_headers(rule->response, headers);
    return client->respond({rule->url.redirect_status, std::move(headers)});
  }
  auto out = backend_request(request, port.secure);
  out.target = changed_target(rule->url, *match, request.target);
  carry_out(*rule, std::move(out), std::move(client));
}

void Router::carry_out(const routing::Rule& rule, http::ClientRequest request,
                       std::shared_ptr<http::Exchange> client) {
  const auto* backend = rule.backend_for(Random(++requests_).next());
  if (!backend) return refuse(*client, 500, "The route has no valid backend");
  auto endpoints = choose_endpoints(*backend);
  if (!endpoints)
    return refuse(*client, backend->status_if_missing, "The route has no valid backend");
  if (endpoints->empty())
    return refuse(*client, 503, "The Service has no ready endpoints for this port");
  if (const size_t size = request.body.size()) {
    const bool full = (*body_bytes_ += size) > forwarded_bytes_max;
    client->on_close([bytes = body_bytes_, size] { *bytes -= size; });
    if (full) return refuse(*client, 503, "Too many requests");
  }
  if (!rule.url.host.empty()) request.headers.set("host", rule.url.host);
  if (rule.timeout > 0s) request.timeout = std::min(request.timeout, rule.timeout);
  change_headers(rule.request, request.headers);
  change_headers(backend->request, request.headers);
  for (const auto* changes : {&backend->response, &rule.response})
    if (!changes->remove.empty() || !changes->add.empty())
      client = std::make_shared<ChangedResponse>(client, *changes);
  forward(backend->service.substr(0, backend->service.find('/')), std::move(request),
          std::move(*endpoints), std::move(client));
}

void Router::forward(const std::string& namespace_, http::ClientRequest request,
                     std::vector<Address> endpoints, std::shared_ptr<http::Exchange> client) {
  const Address endpoint = endpoints[0];
  endpoints.erase(endpoints.begin());
  const http::ClientOptions server{
      .host = print_ipv4(endpoint.ip),
      .port = endpoint.port,
      .tls = false,
      .connect_timeout = endpoints.empty() ? connect_before_failure : connect_before_retry};
  // An endpoint that gave no answer may still have carried out the request.
  const bool repeatable =
      !endpoints.empty() && (request.method == "GET" || request.method == "HEAD");
  request.silence_max = repeatable ? silence_before_retry : silence_before_failure;
  const auto sent = std::make_shared<bool>(false);
  request.before_sending = [sent] { *sent = true; };
  const auto deadline = system_clock().mono() + request.timeout;
  auto on_unreachable = [=, this](const Status& status) mutable {
    if (client->closed()) return;
    if (status.code() == Code::too_many_requests) return refuse(*client, 503, "Too many requests");
    request.timeout = deadline - system_clock().mono();
    if (request.timeout <= 0s) return refuse(*client, 504, "The Service did not answer in time");
    avoid(endpoint);
    const bool retry = repeatable || (!endpoints.empty() && !*sent);
    if (!retry) return refuse(*client, 502, "The Service did not answer");
    forward(namespace_, request, endpoints, client);
  };
  track({endpoint.ip,
         proxy_.forward(namespace_, server, request, client, std::move(on_unreachable))});
}

}  // namespace shoal::network
