#include <set>

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/discovery/validation.hpp"

namespace shoal {
namespace {

void validate_slice_address(const std::string& type, const std::string& address,
                            const std::string& list, size_t i, Faults& faults) {
  const std::string place = list + "[" + std::to_string(i) + "]";
  const size_t known = faults.size();
  if (type == "FQDN") {
    const std::string name = address.substr(0, address.size() - address.ends_with('.'));
    add_unless_name(faults, place, name);
    if (faults.size() == known && name.find('.') == name.npos)
      add_invalid(faults, place, name,
                  {"should be a domain with at least two segments separated by dots"});
    return;
  }
  add_invalid(faults, place, address, schema::check_ip(address));
  if (type == "IPv6") validate_canonical(address, place, faults);
  const auto bytes = address_bytes(address);
  if (!bytes || faults.size() > known) return;
  if (type == "IPv4" && !is_mapped_ipv4(*bytes))
    faults.push_back(schema::invalid(list, schema::quoted(address), "must be an IPv4 address"));
  if (type == "IPv6" && is_mapped_ipv4(*bytes))
    faults.push_back(schema::invalid(list, schema::quoted(address), "must be an IPv6 address"));
  validate_endpoint_address(address, place, faults);
}

constexpr size_t hints_max = 8;
constexpr size_t topology_max = 16;

template <class Hint>
void validate_hints(const std::vector<Hint>& hints, schema::Faults (*check)(std::string_view),
                    const std::string& path, Faults& faults) {
  if (hints.size() > hints_max)
    return faults.push_back(schema::too_many(path, hints.size(), hints_max));
  std::set<std::string_view> names;
  for (size_t i = 0; i < hints.size(); ++i) {
    const std::string place = path + "[" + std::to_string(i) + "].name";
    if (!names.insert(hints[i].name).second)
      faults.push_back(schema::duplicate(place, schema::quoted(hints[i].name)));
    add_invalid(faults, place, hints[i].name, check(hints[i].name));
  }
}

void validate_subset_addresses(const std::vector<core::EndpointAddress>& addresses,
                               const std::string& list, Faults& faults) {
  for (size_t i = 0; i < addresses.size(); ++i) {
    const auto& address = addresses[i];
    const std::string place = list + "[" + std::to_string(i) + "]";
    const schema::Faults wrong = schema::check_ip(address.ip);
    add_invalid(faults, place + ".ip", address.ip, wrong);
    if (!wrong.empty() && wrong[0].starts_with("must be"))
      add_invalid(faults, place + ".ip", address.ip, {"must be a valid IP address"});
    validate_endpoint_address(address.ip, place + ".ip", faults);
    if (!address.hostname.empty())
      add_invalid(faults, place + ".hostname", address.hostname,
                  schema::check_dns1123_label(address.hostname));
    if (address.nodeName)
      add_invalid(faults, place + ".nodeName", *address.nodeName,
                  schema::check_dns1123_subdomain(*address.nodeName));
  }
}

void validate_endpoint(const discovery::Endpoint& endpoint, const std::string& path,
                       Faults& faults) {
  const size_t labels = endpoint.deprecatedTopology.size();
  if (labels > topology_max)
    faults.push_back(schema::too_many(path + ".deprecatedTopology", labels, topology_max));
  validate_labels(endpoint.deprecatedTopology, path + ".deprecatedTopology", faults);
  if (!endpoint.hints) return;
  validate_hints(endpoint.hints->forZones, schema::check_label_value, path + ".hints.forZones",
                 faults);
  validate_hints(endpoint.hints->forNodes, schema::check_dns1123_subdomain,
                 path + ".hints.forNodes", faults);
}

}  // namespace

void validate_endpoint_slice(const discovery::EndpointSlice& slice, const std::string&,
                             Faults& faults) {
  const std::string& type = slice.addressType;
  const bool known = type == "IPv4" || type == "IPv6" || type == "FQDN";
  for (size_t i = 0; known && i < slice.endpoints.size(); ++i) {
    const std::string list = item_path("", "endpoints", i) + ".addresses";
    for (size_t k = 0; k < slice.endpoints[i].addresses.size(); ++k)
      validate_slice_address(type, slice.endpoints[i].addresses[k], list, k, faults);
  }
  for (size_t i = 0; i < slice.endpoints.size(); ++i)
    validate_endpoint(slice.endpoints[i], item_path("", "endpoints", i), faults);
  std::set<std::string> names;
  for (size_t i = 0; i < slice.ports.size(); ++i) {
    const std::string name = slice.ports[i].name.value_or("");
    const std::string place = item_path("", "ports", i) + ".name";
    if (!name.empty()) add_invalid(faults, place, name, schema::check_dns1123_label(name));
    if (!names.insert(name).second)
      faults.push_back(schema::duplicate(place, schema::quoted(name)));
    if (slice.ports[i].appProtocol)
      add_invalid(faults, item_path("", "ports", i) + ".appProtocol", *slice.ports[i].appProtocol,
                  schema::check_qualified_name(*slice.ports[i].appProtocol));
  }
}

void validate_endpoint_subset(const core::EndpointSubset& subset, const std::string& path,
                              Faults& faults) {
  if (subset.addresses.empty() && subset.notReadyAddresses.empty())
    faults.push_back(schema::required(path, "must specify `addresses` or `notReadyAddresses`"));
  validate_subset_addresses(subset.addresses, path + ".addresses", faults);
  validate_subset_addresses(subset.notReadyAddresses, path + ".notReadyAddresses", faults);
  for (size_t i = 0; i < subset.ports.size(); ++i) {
    const std::string place = item_path(path, "ports", i);
    const core::EndpointPort& port = subset.ports[i];
    if (port.name.empty() && subset.ports.size() > 1)
      faults.push_back(schema::required(place + ".name"));
    else if (!port.name.empty())
      add_invalid(faults, place + ".name", port.name, schema::check_dns1123_label(port.name));
    if (port.appProtocol)
      add_invalid(faults, place + ".appProtocol", *port.appProtocol,
                  schema::check_qualified_name(*port.appProtocol));
    if (port.port < 1 || port.port > 65535)
      faults.push_back(schema::invalid(place + ".port", std::to_string(port.port),
                                       "must be between 1 and 65535, inclusive"));
  }
}

}  // namespace shoal
