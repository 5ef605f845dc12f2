// The flags of the Ingress.

#include <algorithm>

#include "node/options/flags.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/addresses.hpp"

namespace shoal::options {
namespace {

Status set_ingress_endpoint(const po::variables_map& given, bool secure, Options& o) {
  const char* flag = secure ? "listen-https" : "listen-http";
  Endpoint& target = secure ? o.listen_https : o.listen_http;
  const uint16_t standard = secure ? 443 : 80;
  if (!given.count(flag)) {
    if (o.manage_network && o.listen_api.port != standard && o.listen_peer.port != standard)
      target = {"0.0.0.0", standard};
    return {};
  }
  const auto& text = given[flag].as<std::string>();
  if (text == "none") return {};
  const auto endpoint = parse_endpoint(text);
  if (!endpoint.ok()) return wrong(flag, endpoint.status().message());
  target = *endpoint;
  return {};
}

Status add_gateway_ports(const po::variables_map& given, bool secure, Options& o) {
  const char* flag = secure ? "gateway-https-ports" : "gateway-http-ports";
  std::vector<std::string> texts;
  set_texts(given, flag, true, texts);
  if (!texts.empty() && (secure ? o.listen_https : o.listen_http).port == 0)
    return wrong(flag, secure ? "needs --listen-https" : "needs --listen-http");
  for (const auto& text : texts) {
    const auto endpoint = parse_endpoint("0.0.0.0:" + text);
    if (!endpoint.ok() || endpoint->port == 0) return wrong(flag, "'" + text + "' is not a port");
    const uint16_t taken[] = {
        80, 443, o.listen_http.port, o.listen_https.port, o.listen_api.port, o.listen_peer.port};
    if (std::ranges::count(taken, endpoint->port) > 0 ||
        !o.gateway_ports.emplace(endpoint->port, secure).second)
      return wrong(flag, "the port " + text + " has another purpose");
  }
  return {};
}

bool is_address_or_range(const std::string& text) {
  const size_t slash = text.find('/');
  if (!address_bytes(text.substr(0, slash))) return false;
  if (slash == text.npos) return true;
  const auto bits = parse_integer<unsigned>(text.substr(slash + 1));
  return bits && *bits <= (text.find(':') == text.npos ? 32u : 128u);
}

Status set_ingress_proxies(const po::variables_map& given, Options& o) {
  const char* flag = "ingress-proxy-protocol";
  set_texts(given, flag, true, o.ingress_proxies);
  if (given.count(flag) && !o.serves_ingress())
    return wrong(flag, "needs --listen-http or --listen-https");
  for (const auto& text : o.ingress_proxies)
    if (!is_address_or_range(text))
      return wrong(flag, "'" + text + "' is not an address or a range, such as 192.0.2.0/28");
  return {};
}

}  // namespace

void add_ingress_flags(po::options_description& flags) {
  auto add = flags.add_options();
  add("listen-http", po::value<std::string>(),
      "address:port at which this node serves Ingresses with HAProxy, or none (default: 0.0.0.0:80 "
      "with --manage-network, otherwise none). 0.0.0.0 includes all IPv6 addresses");
  add("listen-https", po::value<std::string>(),
      "the same with TLS (default: 0.0.0.0:443 with --manage-network, otherwise none)");
  add("gateway-http-ports", po::value<std::vector<std::string>>(),
      "further ports that listeners of Gateways may use, such as 8080,8081. They are open at the "
      "address of --listen-http");
  add("gateway-https-ports", po::value<std::vector<std::string>>(), "the same for --listen-https");
  add("ingress-proxy-protocol", po::value<std::vector<std::string>>(),
      "addresses or ranges of the load balancers in front of the Ingress. Their connections must "
      "begin with a header of the PROXY protocol, which names the real client");
  add("ingress-access-log", po::value<std::string>(),
      "file with one line of JSON for each request to the Ingress, or none (default: "
      "DATA/ingress/access.log)");
}

Status set_ingress_options(const po::variables_map& given, Options& o) {
  for (const bool secure : {false, true}) SHOAL_TRY(set_ingress_endpoint(given, secure, o));
  for (const bool secure : {false, true}) SHOAL_TRY(add_gateway_ports(given, secure, o));
  if (o.serves_ingress() && (o.api_only || o.witness))
    return wrong("listen-http", "nodes with --api-only or --witness cannot serve Ingresses");
  if (o.serves_ingress() && o.listen_http.port == o.listen_https.port)
    return wrong("listen-https", "needs another port than --listen-http");
  SHOAL_TRY(set_ingress_proxies(given, o));
  if (!given.count("ingress-access-log")) return {};
  o.ingress_access_log = given["ingress-access-log"].as<std::string>();
  if (o.ingress_access_log != "none" && !o.ingress_access_log.starts_with('/'))
    return wrong("ingress-access-log", "must be an absolute path, or none");
  return o.serves_ingress() ? Status()
                            : wrong("ingress-access-log", "needs --listen-http or --listen-https");
}

}  // namespace shoal::options
