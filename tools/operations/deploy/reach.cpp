#include "tools/operations/deploy/steps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netdb.h>

#include <future>
#include <set>

#include "actors/net/http/client/client.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::deploy {
namespace {

constexpr Duration url_poll_gap = 200ms;
constexpr Duration status_patience = 20s;       // until a node reports that it serves the Ingress
constexpr Duration certificate_patience = 90s;  // until ACME delivers or fails
constexpr Duration acme_retry_patience = 12s;   // the first retry begins after 5 seconds
constexpr Duration not_found_patience = 3s;     // the proxy answers 404 until it knows the host
constexpr size_t addresses_max = 4;

std::set<std::string> resolved(const std::string& host) {
  std::set<std::string> addresses;
  addrinfo* list = nullptr;
  if (getaddrinfo(host.c_str(), nullptr, nullptr, &list) != 0) return addresses;
  for (const addrinfo* each = list; each; each = each->ai_next)
    if (char text[NI_MAXHOST]; getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof text,
                                           nullptr, 0, NI_NUMERICHOST) == 0)
      addresses.insert(text);
  freeaddrinfo(list);
  return addresses;
}

Result<std::vector<std::string>> await_addresses(const ClusterApi& api,
                                                 const Application& application) {
  for (const MonoTime end = api.clock->mono() + status_patience; api.clock->mono() < end;
       api.pause(url_poll_gap)) {
    SHOAL_ASSIGN(const json::Value ingress, get_object(api, ingress_path(application)));
    std::vector<std::string> addresses;
    for (const json::Value& each :
         json::list_at(json::at(ingress, {"status", "loadBalancer"}), "ingress"))
      addresses.emplace_back(json::at(each, each.find("ip") ? "ip" : "hostname").text_or_empty());
    if (!addresses.empty()) return addresses;
  }
  return Status(Code::unavailable,
                fmt::format("the pods run, but no node serves the Ingress. `kubectl -n {} describe "
                            "ingress {}` may say why",
                            application.namespace_, application.name));
}

// Returns an empty string if the cluster has none, or if the user may not read the setting.
std::string api_address(const ClusterApi& api) {
  const auto settings = get_object(api, "/api/v1/namespaces/kube-system/configmaps/shoal-api");
  return settings.ok() ? std::string(trim(json::at(*settings, {"data", "address"}).text_or_empty()))
                       : "";
}

// Returns the pin of the certificate in the application's Secret, or an empty string.
std::string pin_in_secret(const ClusterApi& api, const Application& application) {
  const auto secret =
      get_object(api, fmt::format("/api/v1/namespaces/{}/secrets/{}", application.namespace_,
                                  application.secret_name()));
  if (!secret.ok()) return "";
  const auto pem = decode_base64(json::at(json::at(*secret, "data"), "tls.crt").text_or_empty());
  const auto certificate = tls::Certificate::from_pem(pem.ok() ? *pem : "");
  return certificate.ok() ? certificate->pin() : "";
}

std::string acme_failure(const ClusterApi& api, const Application& application) {
  const auto ingress = get_object(api, ingress_path(application));
  if (!ingress.ok()) return ingress.status().message();
  const auto events = get_object(
      api,
      fmt::format("/api/v1/namespaces/{}/events?fieldSelector=reason%3DCertificateFailed,"
                  "involvedObject.uid%3D{}",
                  application.namespace_, json::at(*ingress, {"metadata", "uid"}).text_or_empty()));
  if (!events.ok()) return events.status().message();
  const json::Array& items = json::list_at(*events, "items");
  return items.empty() ? "" : std::string(json::at(items.back(), "message").text_or_empty());
}

class UrlProbe {
 public:
  UrlProbe(const ClusterApi& api, const Application& application,
           std::vector<std::string> addresses)
      : api_(api), application_(application), addresses_(std::move(addresses)) {}

  // Returns the first answer of the application. With a pin, the certificate must have that key.
  Result<Reached> attempt(const std::string& pin) {
    Status failure;
    std::optional<Reached> not_found;
    for (const std::string& address : addresses_) {
      const auto status = request(address, pin);
      if (status.ok() && *status == 404 && !not_found) not_found = Reached{address, 404, ""};
      if (status.ok() && *status != 404 && (*status < 502 || *status > 504))
        return Reached{address, *status, ""};
      const std::string why =
          status.ok() ? fmt::format("status {}", *status) : status.status().message();
      if (failure.ok() || status.ok()) failure = {Code::unavailable, address + ": " + why};
    }
    if (!not_found) return failure;
    if (!first_not_found_) first_not_found_ = api_.clock->mono();
    if (api_.clock->mono() - *first_not_found_ < not_found_patience) return failure;
    return *not_found;
  }

 private:
  Result<int> request(const std::string& address, const std::string& pin) const {
    SHOAL_TRY(local::reach(address));  // the nodes of `shoal up` have networks of their own
    http::ClientOptions server;
    server.host = address;
    server.port = application_.tls ? 443 : 80;
    server.tls = application_.tls;
    server.server_name = application_.host;
    server.ca_pin = pin;
    server.insecure = pin.empty();
    server.connect_timeout = 2s;
    http::ClientRequest get{.timeout = 10s};
    get.headers.add("host", application_.host);
    // The body may have no end.
    std::promise<Result<int>> head;
    bool started = false;
    const auto start = [&](int status, const http::Headers&) {
      if (!started) {
        started = true;
        head.set_value(status);
      }
    };
    const auto end = [&](const Status& why) {
      if (!started) head.set_value(why.ok() ? Status(Code::unavailable, "no answer") : why);
    };
    auto answer = head.get_future();
    http::Client client(server);
    client.stream(std::move(get), {start, [](std::string_view) {}, end});
    return answer.get();
  }

  const ClusterApi& api_;
  const Application& application_;
  const std::vector<std::string> addresses_;
  std::optional<MonoTime> first_not_found_;
};

// Returns whether the site has the certificate of its Secret, and that is valid for the host.
bool await_certificate(const ClusterApi& api, const Application& application, UrlProbe& probe,
                       MonoTime deadline) {
  MonoTime end = std::min(deadline, api.clock->mono() + certificate_patience);
  for (bool first = true;; first = false, api.pause(url_poll_gap)) {
    const std::string pin = pin_in_secret(api, application);
    if (!pin.empty() && probe.attempt(pin).ok()) return true;
    if (!application.acme) return false;
    if (first) api.say("Waiting for the certificate of the ACME server");
    const std::string failure = pin.empty() ? acme_failure(api, application) : "";
    if (!failure.empty()) end = std::min(end, api.clock->mono() + acme_retry_patience);
    if (api.clock->mono() < end) continue;
    api.say(
        fmt::format("warning: {} has no certificate from ACME yet{}{}\nThe cluster keeps trying. "
                    "The name must lead to a node, and port 80 must be open.",
                    application.host, failure.empty() ? "" : ": ", failure));
    return false;
  }
}

}  // namespace

std::vector<std::string> addresses_for_dns(const ClusterApi& api, std::vector<std::string> nodes,
                                           const std::string& reached) {
  if (std::ranges::count(nodes, reached) == 0) return {reached};
  if (const std::string address = api_address(api); !address.empty()) return {address};
  return nodes;
}

Result<Reached> await_url(const ClusterApi& api, const Application& application,
                          const std::string& api_host, MonoTime deadline) {
  SHOAL_ASSIGN(const auto nodes, await_addresses(api, application));
  // The addresses of the nodes may be private, while the user reaches the API from outside.
  // A loopback address is a tunnel for the API alone.
  std::vector<std::string> own;
  for (const std::string& address : resolved(api_host))
    if (!address.starts_with("127.") && address != "::1" && !std::ranges::count(nodes, address))
      own.push_back(address);
  own.resize(std::min(own.size(), addresses_max / 2));
  own.insert(own.end(), nodes.begin(), nodes.end());
  if (const auto address = api_address(api); !address.empty() && !std::ranges::count(own, address))
    own.push_back(address);
  const std::set<std::string> named = resolved(application.host);
  const auto is_named = [&](const std::string& address) { return named.contains(address); };
  const bool leads_here = std::ranges::any_of(own, is_named);
  std::ranges::stable_partition(own, is_named);
  own.resize(std::min(own.size(), addresses_max));
  UrlProbe probe(api, application, own);
  auto reached = probe.attempt("");
  for (; !reached.ok() && api.clock->mono() < deadline; reached = probe.attempt(""))
    api.pause(url_poll_gap);
  if (!reached.ok())
    return Status(
        Code::timeout,
        fmt::format("the pods run, but {} does not answer from here ({}). Does a firewall "
                    "block port {}? `shoal doctor` checks the nodes",
                    application.url(), reached.status().message(), application.tls ? 443 : 80));
  if (!leads_here)
    api.say(
        fmt::format("note: {} {}. Point its DNS record to {}.", application.host,
                    named.empty() ? "does not resolve" : "resolves to no address of the cluster",
                    fmt::join(addresses_for_dns(api, nodes, reached->address), ", ")));
  reached->certificate = !application.tls                                       ? "none"
                         : await_certificate(api, application, probe, deadline) ? "secret"
                                                                                : "cluster";
  return reached;
}

}  // namespace shoal::deploy
