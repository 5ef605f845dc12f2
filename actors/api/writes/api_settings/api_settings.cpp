#include "actors/api/writes/api_settings/api_settings.hpp"

#include <algorithm>
#include <sstream>

#include "schema/base/characters.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {
namespace {

// A name whose last label is a number is a mistyped address.
bool is_dns_name(std::string_view text) {
  const auto allowed = [](char c) { return is_digit(c) || (c >= 'a' && c <= 'z') || c == '-'; };
  const auto is_label = [&](std::string_view label) {
    return !label.empty() && label.size() <= 63 && std::ranges::all_of(label, allowed) &&
           label.front() != '-' && label.back() != '-';
  };
  const auto labels = split_at(text, '.');
  return text.size() <= 253 && std::ranges::all_of(labels, is_label) &&
         !std::ranges::all_of(labels.back(), is_digit);
}

bool is_unicast(uint32_t ip) {
  const uint32_t first = ip >> 24;
  return first != 0 && first != 127 && first < 224;
}

Result<std::vector<std::string>> parse_names(std::string text) {
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(to_lower(text));
  std::vector<std::string> names;
  for (std::string word; words >> word;) {
    if (!parse_ipv4(word) && !is_dns_name(word))
      return Status(Code::invalid, "names: '" + word.substr(0, 256) +
                                       "' is neither a DNS name nor an IPv4 address");
    if (names.size() == api_names_max)
      return Status(Code::invalid,
                    "names: there may be at most " + std::to_string(api_names_max) + " names");
    names.push_back(word);
  }
  return names;
}

// Returns what uses the address, or "".
std::string user_of(uint32_t ip, const objects::View& view) {
  const auto covers = [&](const std::string& text) {
    const auto range = parse_ipv4_range(text);
    return range && ip - range->base < range->size();
  };
  for (const auto& node : view.list<core::Node>("")) {
    if (covers(node->spec.podCIDR)) return "the pods of the node " + node->metadata.name;
    for (const auto& each : node->status.addresses)
      if (parse_ipv4(each.address) == ip) return "the node " + node->metadata.name;
  }
  for (const auto& range : view.list<networking::ServiceCIDR>(""))
    if (std::ranges::any_of(range->spec.cidrs, covers)) return "the range of Services";
  return view.get<networking::IPAddress>("", print_ipv4(ip)) ? "a load balancer" : "";
}

}  // namespace

std::vector<std::string> ApiSettings::hosts() const {
  std::vector<std::string> all = names;
  if (address) all.insert(all.begin(), print_ipv4(*address));
  return all;
}

Result<ApiSettings> parse_api_settings(const core::ConfigMap& config) {
  if (!config.binaryData.empty()) return Status(Code::invalid, "binaryData is not used; use data");
  ApiSettings settings;
  for (const auto& [key, value] : config.data) {
    if (key == "names") {
      SHOAL_ASSIGN(settings.names, parse_names(value));
    } else if (key == "address") {
      settings.address = parse_ipv4(trim(value));
      if (!settings.address || !is_unicast(*settings.address))
        return Status(Code::invalid,
                      "address: must be an unused IPv4 address of the nodes' network; a DNS name "
                      "belongs into the key names");
    } else {
      return Status(Code::invalid, key + ": unknown key; the keys are address and names");
    }
  }
  return settings;
}

Status check_api_settings(const core::ConfigMap& config, const objects::View& view) {
  SHOAL_ASSIGN(const auto settings, parse_api_settings(config));
  const std::string user = settings.address ? user_of(*settings.address, view) : "";
  if (user.empty()) return {};
  return {Code::invalid, "address: " + print_ipv4(*settings.address) + " belongs to " + user +
                             "; choose an unused address of the nodes' network"};
}

ApiSettings api_settings_of(const objects::View& view) {
  const auto config = view.get<core::ConfigMap>("kube-system", api_settings_name);
  if (!config) return {};
  auto settings = parse_api_settings(*config);
  return settings.ok() ? std::move(*settings) : ApiSettings();
}

Result<std::string> api_settings_json(const std::string& host) {
  const auto ip = parse_ipv4(host);
  if (ip ? !is_unicast(*ip) : !is_dns_name(to_lower(host)))
    return Status(Code::bad_request,
                  "--api-address must be an unused IPv4 address of the nodes' network, or a DNS "
                  "name for all nodes, not '" +
                      host + "'");
  return std::string(R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")") +
         api_settings_name + R"(","namespace":"kube-system"},"data":{")" +
         (ip ? "address" : "names") + R"(":")" + to_lower(host) + R"("}})";
}

}  // namespace shoal::api
