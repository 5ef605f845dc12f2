#include "node/network/dns/records/records.hpp"

#include <algorithm>

namespace shoal::dns {
namespace {

struct Records {
  std::set<Record> all;
  size_t ports_added = 0;  // also those that have repeated a record

  bool is_full() const { return std::max(all.size(), ports_added) >= service_records_max; }
};

void add_port(const std::string& service, const network::Slice::Port& port, const std::string& host,
              Records& out) {
  if (out.is_full()) return;
  ++out.ports_added;
  const auto value = encode_16(0) + encode_16(100) + encode_16(port.number) + encode_name(host);
  out.all.insert({service, Type::srv, value});
  if (!port.name.empty())
    out.all.insert(
        {"_" + port.name + "._" + std::string(port.protocol) + "." + service, Type::srv, value});
}

void add_endpoints(const std::string& service, bool headless, const network::Slice& slice,
                   Records& out) {
  for (const auto& endpoint : slice.endpoints) {
    if (!endpoint.ready || (!headless && endpoint.hostname.empty())) continue;
    std::string host = endpoint.hostname.empty() ? print_ipv4(endpoint.ip) : endpoint.hostname;
    std::ranges::replace(host, '.', '-');
    host += "." + service;
    add_host(host, endpoint.ip, out.all);
    if (!headless) continue;
    out.all.insert({service, Type::a, encode_32(endpoint.ip)});
    if (out.is_full()) continue;
    // Clients find the members of a StatefulSet by SRV records, even if its Service has no ports.
    if (slice.ports.empty()) add_port(service, {}, host, out);
    for (const auto& port : slice.ports) add_port(service, port, host, out);
  }
}

void add_service(const network::IndexedService& entry, const std::string& domain, Records& out) {
  const auto& metadata = entry.service->metadata;
  const auto& spec = entry.service->spec;
  const std::string name = metadata.name + "." + metadata.namespace_ + ".svc." + domain;
  if (spec.type == "ExternalName") {
    if (is_name(spec.externalName))
      out.all.insert({name, Type::cname, encode_name(spec.externalName)});
    return;
  }
  const auto cluster_ip = parse_ipv4(spec.clusterIP);
  for (const auto& [key, slice] : entry.slices) add_endpoints(name, !cluster_ip, slice, out);
  if (!cluster_ip) return;
  add_host(name, *cluster_ip, out.all);
  for (const auto& port : spec.ports)
    add_port(name, {port.name, network::protocol_name(port.protocol), uint16_t(port.port)}, name,
             out);
}

}  // namespace

std::set<Record> records_of(const network::IndexedService& entry, const Domains& domains,
                            bool* reached_limit) {
  Records records;
  // An address has one name, which is in the first domain.
  for (auto domain = domains.rbegin(); domain != domains.rend(); ++domain) {
    std::erase_if(records.all, [](const Record& record) { return record.type == Type::ptr; });
    add_service(entry, *domain, records);
  }
  if (reached_limit) *reached_limit = records.is_full();
  return std::move(records.all);
}

}  // namespace shoal::dns
