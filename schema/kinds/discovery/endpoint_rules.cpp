#include <set>

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/discovery/validation.hpp"

namespace shoal {
namespace {

void validate_slice_address(const std::string& type, const std::string& address,
                            const std::string& list, size_t i, FieldErrors& errors) {
  const std::string place = list + "[" + std::to_string(i) + "]";
  const size_t known = errors.size();
  if (type == "FQDN") {
    const std::string name = address.substr(0, address.size() - address.ends_with('.'));
    add_unless_name(errors, place, name);
    if (errors.size() == known && name.find('.') == name.npos)
      add_invalid(errors, place, name,
                  {"should be a domain with at least two segments separated by dots"});
    return;
  }
  add_invalid(errors, place, address, schema::check_ip(address));
  if (type == "IPv6") validate_canonical(address, place, errors);
  const auto bytes = address_bytes(address);
  if (!bytes || errors.size() > known) return;
  if (type == "IPv4" && !is_mapped_ipv4(*bytes))
    errors.push_back(schema::invalid(list, schema::quoted(address), "must be an IPv4 address"));
  if (type == "IPv6" && is_mapped_ipv4(*bytes))
    errors.push_back(schema::invalid(list, schema::quoted(address), "must be an IPv6 address"));
  validate_endpoint_address(address, place, errors);
}

constexpr size_t hints_max = 8;
constexpr size_t topology_max = 16;

template <class Hint>
void validate_hints(const std::vector<Hint>& hints, schema::FieldErrors (*check)(std::string_view),
                    const std::string& path, FieldErrors& errors) {
  if (hints.size() > hints_max)
    return errors.push_back(schema::too_many(path, hints.size(), hints_max));
  std::set<std::string_view> names;
  for (size_t i = 0; i < hints.size(); ++i) {
    const std::string place = path + "[" + std::to_string(i) + "].name";
    if (!names.insert(hints[i].name).second)
      errors.push_back(schema::duplicate(place, schema::quoted(hints[i].name)));
    add_invalid(errors, place, hints[i].name, check(hints[i].name));
  }
}

void validate_subset_addresses(const std::vector<core::EndpointAddress>& addresses,
                               const std::string& list, FieldErrors& errors) {
  for (size_t i = 0; i < addresses.size(); ++i) {
    const auto& address = addresses[i];
    const std::string place = list + "[" + std::to_string(i) + "]";
    const schema::FieldErrors wrong = schema::check_ip(address.ip);
    add_invalid(errors, place + ".ip", address.ip, wrong);
    if (!wrong.empty() && wrong[0].starts_with("must be"))
      add_invalid(errors, place + ".ip", address.ip, {"must be a valid IP address"});
    validate_endpoint_address(address.ip, place + ".ip", errors);
    if (!address.hostname.empty())
      add_invalid(errors, place + ".hostname", address.hostname,
                  schema::check_dns1123_label(address.hostname));
    if (address.nodeName)
      add_invalid(errors, place + ".nodeName", *address.nodeName,
                  schema::check_dns1123_subdomain(*address.nodeName));
  }
}

void validate_endpoint(const discovery::Endpoint& endpoint, const std::string& path,
                       FieldErrors& errors) {
  const size_t labels = endpoint.deprecatedTopology.size();
  if (labels > topology_max)
    errors.push_back(schema::too_many(path + ".deprecatedTopology", labels, topology_max));
  validate_labels(endpoint.deprecatedTopology, path + ".deprecatedTopology", errors);
  if (!endpoint.hints) return;
  validate_hints(endpoint.hints->forZones, schema::check_label_value, path + ".hints.forZones",
                 errors);
  validate_hints(endpoint.hints->forNodes, schema::check_dns1123_subdomain,
                 path + ".hints.forNodes", errors);
}

void limit_endpoint_combinations(size_t count, const std::string& path, FieldErrors& errors) {
  if (count <= endpoint_combinations_max) return;
  errors.push_back(schema::forbidden(
      path, "the object has " + std::to_string(count) +
                " combinations of a port and an address, but shoal allows at most " +
                std::to_string(endpoint_combinations_max) + "; split the Service"));
}

}  // namespace

void validate_endpoints(const core::Endpoints& endpoints, const std::string&, FieldErrors& errors) {
  size_t count = 0;
  for (const auto& subset : endpoints.subsets)
    count += subset.ports.size() * (subset.addresses.size() + subset.notReadyAddresses.size());
  limit_endpoint_combinations(count, "subsets", errors);
}

void validate_endpoint_slice(const discovery::EndpointSlice& slice, const std::string&,
                             FieldErrors& errors) {
  limit_endpoint_combinations(slice.ports.size() * slice.endpoints.size(), "endpoints", errors);
  const std::string& type = slice.addressType;
  const bool known = type == "IPv4" || type == "IPv6" || type == "FQDN";
  for (size_t i = 0; known && i < slice.endpoints.size(); ++i) {
    const std::string list = item_path("", "endpoints", i) + ".addresses";
    for (size_t k = 0; k < slice.endpoints[i].addresses.size(); ++k)
      validate_slice_address(type, slice.endpoints[i].addresses[k], list, k, errors);
  }
  for (size_t i = 0; i < slice.endpoints.size(); ++i)
    validate_endpoint(slice.endpoints[i], item_path("", "endpoints", i), errors);
  std::set<std::string> names;
  for (size_t i = 0; i < slice.ports.size(); ++i) {
    const std::string name = slice.ports[i].name.value_or("");
    const std::string place = item_path("", "ports", i) + ".name";
    if (!name.empty()) add_invalid(errors, place, name, schema::check_dns1123_label(name));
    if (!names.insert(name).second)
      errors.push_back(schema::duplicate(place, schema::quoted(name)));
    if (slice.ports[i].appProtocol)
      add_invalid(errors, item_path("", "ports", i) + ".appProtocol", *slice.ports[i].appProtocol,
                  schema::check_qualified_name(*slice.ports[i].appProtocol));
  }
}

void validate_endpoint_subset(const core::EndpointSubset& subset, const std::string& path,
                              FieldErrors& errors) {
  if (subset.addresses.empty() && subset.notReadyAddresses.empty())
    errors.push_back(schema::required(path, "must specify `addresses` or `notReadyAddresses`"));
  validate_subset_addresses(subset.addresses, path + ".addresses", errors);
  validate_subset_addresses(subset.notReadyAddresses, path + ".notReadyAddresses", errors);
  for (size_t i = 0; i < subset.ports.size(); ++i) {
    const std::string place = item_path(path, "ports", i);
    const core::EndpointPort& port = subset.ports[i];
    if (port.name.empty() && subset.ports.size() > 1)
      errors.push_back(schema::required(place + ".name"));
    else if (!port.name.empty())
      add_invalid(errors, place + ".name", port.name, schema::check_dns1123_label(port.name));
    if (port.appProtocol)
      add_invalid(errors, place + ".appProtocol", *port.appProtocol,
                  schema::check_qualified_name(*port.appProtocol));
    if (port.port < 1 || port.port > 65535)
      errors.push_back(schema::invalid(place + ".port", std::to_string(port.port),
                                       "must be between 1 and 65535, inclusive"));
  }
}

}  // namespace shoal
