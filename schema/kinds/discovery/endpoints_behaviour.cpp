// Endpoints and EndpointSlices.

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/discovery/discovery.hpp"

namespace shoal {
namespace {

std::string host_port(const std::string& address, int32_t port) {
  auto number = ":" + std::to_string(port);
  return address.find(':') == std::string::npos ? address + number : "[" + address + "]" + number;
}

void add_subset(const core::EndpointSubset& subset, ShortList& list) {
  if (subset.ports.empty()) {
    for (const auto& address : subset.addresses) list.add(address.ip);
  }
  for (const auto& port : subset.ports) {
    for (const auto& address : subset.addresses) list.add(host_port(address.ip, port.port));
  }
}

void endpoints_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& endpoints = row.as<core::Endpoints>();
  ShortList list;
  for (const auto& subset : endpoints.subsets) add_subset(subset, list);
  out.text(endpoints.metadata.name);
  out.text(list.text(endpoints.subsets.empty() ? cell_none : ""));
  out.text(ages(endpoints.metadata.creationTimestamp));
}

std::string port_text(const discovery::EndpointPort& port) {
  if (port.port) return std::to_string(*port.port);
  return port.name.value_or("*");
}

void endpoint_slice_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& slice = row.as<discovery::EndpointSlice>();
  ShortList ports, addresses;
  for (const auto& port : slice.ports) ports.add(port_text(port));
  for (const auto& endpoint : slice.endpoints) {
    for (const auto& address : endpoint.addresses) addresses.add(address);
  }
  out.text(slice.metadata.name);
  out.text(slice.addressType);
  out.text(or_else(ports.text(""), cell_unset));
  out.text(addresses.text(cell_unset));
  out.text(ages(slice.metadata.creationTimestamp));
}

void warn_of_endpoints(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& subsets = object.as<core::Endpoints>().subsets;
  for (size_t i = 0; i < subsets.size(); ++i)
    for (const auto& [addresses, list] : {std::pair(&subsets[i].addresses, "addresses"),
                                          {&subsets[i].notReadyAddresses, "notReadyAddresses"}})
      for (size_t k = 0; k < addresses->size(); ++k)
        if (const std::string& ip = (*addresses)[k].ip; canonical_address(ip) != ip)
          warn_of_address(ip, item_path(item_path("", "subsets", i), list, k) + ".ip", warnings);
}

void warn_of_slice(const schema::Box& object, std::vector<std::string>& warnings) {
  if (object.as<discovery::EndpointSlice>().addressType == "FQDN")
    warnings.emplace_back("spec.addressType: FQDN endpoints are deprecated");
}

// The field exists only for older versions of the API; clients of v1 cannot write it.
void drop_topology(schema::Box& object) {
  for (auto& endpoint : object.as<discovery::EndpointSlice>().endpoints)
    endpoint.deprecatedTopology.clear();
}

// Endpoints that an update leaves as they are stay valid, even if the address type changes.
void accept_kept_endpoints(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto is_of_endpoint = [](const Cause& cause) {
    return cause.field.starts_with("endpoints[");
  };
  if (!errors.empty() &&
      next.as<discovery::EndpointSlice>().endpoints == old.as<discovery::EndpointSlice>().endpoints)
    std::erase_if(errors, is_of_endpoint);
}

bool labels_change(const meta::ObjectMeta& next, const meta::ObjectMeta& old) {
  return !(next.labels == old.labels);
}

}  // namespace

const Behaviour core::Endpoints::behaviour{.warn = warn_of_endpoints, .write_row = endpoints_cells};
const Behaviour discovery::EndpointSlice::behaviour{
    .prepare_create = [](schema::Box& object, const Author&) { drop_topology(object); },
    .prepare_update = [](schema::Box& next, const schema::Box&) { drop_topology(next); },
    .validate_update = accept_kept_endpoints,
    .counts_change = labels_change,
    .warn = warn_of_slice,
    .warned_updates = Behaviour::WarnedUpdates::none,
    .write_row = endpoint_slice_cells};

}  // namespace shoal
