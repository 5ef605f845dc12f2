#include "node/dns/records/records.hpp"

#include <algorithm>

namespace shoal::dns {
namespace {

void add_port(const std::string& service, const network::Slice::Port& port, const std::string& host,
              std::set<Record>& out) {
  if (out.size() >= service_records_max) return;
  const auto value = encode_16(0) + encode_16(100) + encode_16(port.number) + encode_name(host);
  out.insert({service, Type::srv, value});
  if (!port.name.empty())
    out.insert(
        {"_" + port.name + "._" + std::string(port.protocol) + "." + service, Type::srv, value});
}

void add_endpoints(const std::string& service, bool headless, const network::Slice& slice,
                   std::set<Record>& out) {
  for (const auto& endpoint : slice.endpoints) {
    if (!endpoint.ready || (!headless && endpoint.hostname.empty())) continue;
    std::string host = endpoint.hostname.empty() ? print_ipv4(endpoint.ip) : endpoint.hostname;
    std::ranges::replace(host, '.', '-');
    host += "." + service;
    add_host(host, endpoint.ip, out);
    if (!headless) continue;
    out.insert({service, Type::a, encode_32(endpoint.ip)});
    // Clients find the members of a StatefulSet by SRV records, even if its Service has no ports.
    if (slice.ports.empty()) add_port(service, {}, host, out);
    for (const auto& port : slice.ports) add_port(service, port, host, out);
  }
}

void add_service(const network::IndexedService& entry, const std::string& domain,
                 std::set<Record>& out) {
  const auto& metadata = entry.service->metadata;
  const auto& spec = entry.service->spec;
  const std::string name = metadata.name + "." + metadata.namespace_ + ".svc." + domain;
  if (spec.type == "ExternalName") {
    if (is_name(spec.externalName)) out.insert({name, Type::cname, encode_name(spec.externalName)});
    return;
  }
  const auto cluster_ip = parse_ipv4(spec.clusterIP);
  for (const auto& [key, slice] : entry.slices) add_endpoints(name, !cluster_ip, slice, out);
  if (!cluster_ip) return;
  add_host(name, *cluster_ip, out);
  for (const auto& port : spec.ports)
    add_port(name, {port.name, network::protocol_name(port.protocol), uint16_t(port.port)}, name,
             out);
}

}  // namespace

std::set<Record> records_of(const network::IndexedService& entry, const Domains& domains) {
  std::set<Record> records;
  // An address has one name, which is in the first domain.
  for (auto domain = domains.rbegin(); domain != domains.rend(); ++domain) {
    std::erase_if(records, [](const Record& record) { return record.type == Type::ptr; });
    add_service(entry, *domain, records);
  }
  return records;
}

}  // namespace shoal::dns
