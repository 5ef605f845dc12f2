#include "actors/dns/dns_settings.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

#include "schema/base/ipv4.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/model/walk/names.hpp"
#include "storage/objects/view.hpp"

namespace shoal::dns {
namespace {

constexpr size_t stub_domains_max = 256, servers_max = 8;
// The longest name of a Service has 202 characters before the domain, and DNS allows 253.
constexpr size_t domain_bytes_max = 50;

Status wrong_setting(const std::string& message) {
  return {Code::invalid, message};
}

bool is_below_or_at(const std::string& name, std::string_view parent) {
  return name == parent || name.ends_with("." + std::string(parent));
}

Result<std::string> parse_domain(std::string_view text) {
  std::string name = to_lower(trim(text));
  if (name.ends_with('.')) name.pop_back();
  const auto is_label = [](auto label) { return schema::check_dns1123_label(label).empty(); };
  if (name.size() > 253 || !std::ranges::all_of(split_at(name, '.'), is_label))
    return wrong_setting("'" + std::string(text) + "' is not a domain name");
  return name;
}

Result<std::string> parse_server(std::string_view text) {
  const Status refusal =
      wrong_setting("'" + std::string(text) +
                    "' is not the address of a name server, such as 192.0.2.53, 192.0.2.53:8600 or "
                    "[2001:db8::53]:53");
  std::string host(text), suffix;
  const size_t colon = text.rfind(':');
  if (colon != text.npos && (text.find(':') == colon || text[colon - 1] == ']')) {
    uint16_t port = 0;
    const auto [end, error] = std::from_chars(text.begin() + colon + 1, text.end(), port);
    if (error != std::errc() || end != text.end() || port == 0) return refusal;
    host.resize(colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (port != 53) suffix = "@" + std::to_string(port);
  }
  in6_addr ipv6;
  if (host.find('\0') != host.npos ||
      (!parse_ipv4(host) && inet_pton(AF_INET6, host.c_str(), &ipv6) != 1))
    return refusal;
  return host + suffix;
}

Result<std::vector<std::string>> parse_servers(const json::Value& list) {
  if (!list.is_array() || list.elements().empty() || list.elements().size() > servers_max ||
      !std::ranges::all_of(list.elements(), &json::Value::is_text))
    return wrong_setting(R"(name servers must be a JSON list of 1 to 8 texts: ["192.0.2.53"])");
  std::vector<std::string> servers;
  for (const auto& element : list.elements()) {
    SHOAL_ASSIGN(auto server, parse_server(element.text()));
    servers.push_back(std::move(server));
  }
  return servers;
}

Status read_cluster_domain(const std::string& text, Settings& settings) {
  SHOAL_ASSIGN(settings.domain, parse_domain(text));
  if (settings.domain.size() > domain_bytes_max)
    return wrong_setting("the domain must have at most 50 characters");
  if (settings.domain != default_domain &&
      (is_below_or_at(settings.domain, default_domain) || settings.domain == "local"))
    return wrong_setting("the domain must not overlap with cluster.local, which keeps working");
  return {};
}

Status read_stub_domains(const std::string& text, Settings& settings) {
  const auto object = json::parse_or_null(text);
  if (!object.is_object() || object.members().size() > stub_domains_max)
    return wrong_setting(
        R"(must be a JSON object with at most 256 domains: {"corp.example": ["192.0.2.53"]})");
  for (const auto& [key, value] : object.members()) {
    SHOAL_ASSIGN(const auto domain, parse_domain(key));
    SHOAL_ASSIGN(auto servers, parse_servers(value));
    if (!settings.stub_domains.emplace(domain, std::move(servers)).second)
      return wrong_setting("the domain " + domain + " is listed twice");
  }
  return {};
}

Status read_setting(const std::string& key, const std::string& text, Settings& settings) {
  if (key == "clusterDomain") return read_cluster_domain(text, settings);
  if (key == "stubDomains") return read_stub_domains(text, settings);
  if (key != "upstreamNameservers")
    return wrong_setting("unknown key; use clusterDomain, stubDomains or upstreamNameservers");
  SHOAL_ASSIGN(settings.upstreams, parse_servers(json::parse_or_null(text)));
  return {};
}

}  // namespace

Result<Settings> parse_settings(const core::ConfigMap& map) {
  if (map.binaryData.size() > 0) return wrong_setting("binaryData: settings belong in data");
  Settings settings;
  for (const auto& [key, text] : map.data)
    if (const Status status = read_setting(key, text, settings); !status.ok())
      return wrong_setting("data." + key + ": " + status.message());
  for (const auto& [domain, servers] : settings.stub_domains)
    if (is_below_or_at(domain, settings.domain) || is_below_or_at(domain, default_domain))
      return wrong_setting("data.stubDomains: " + domain + " is a part of the cluster's domain");
  return settings;
}

Result<Settings> settings_of(const objects::View& view) {
  const auto map = view.get<core::ConfigMap>("kube-system", std::string(settings_name));
  if (!map) return Settings();
  return parse_settings(*map.value);
}

std::string cluster_domain_of(const objects::View& view) {
  const auto settings = settings_of(view);
  return settings.ok() ? settings->domain : std::string(default_domain);
}

}  // namespace shoal::dns
