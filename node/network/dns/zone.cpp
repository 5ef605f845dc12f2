#include "node/network/dns/zone.hpp"

#include <algorithm>
#include <sstream>

namespace shoal::dns {
namespace {

const std::string domain = "cluster.local";
const std::string server_name = "ns.dns." + domain;
constexpr size_t aliases_max = 8, name_servers_max = 3;
constexpr size_t service_records_max = 100'000;  // further SRV records are omitted

std::string reversed(const std::string& name) {
  return {name.rbegin(), name.rend()};
}

bool is_within(const std::string& name, const std::string& parent) {
  return name == parent || name.ends_with("." + parent);
}

Record start_of_authority() {
  std::string value = encode_name(server_name) + encode_name("hostmaster." + domain);
  // Serial number, refresh, retry, expiry, and how long to cache that a name does not exist.
  for (const uint32_t number : {1, 7200, 1800, 86400, 5}) value += encode_32(number);
  return {domain, Type::soa, value};
}

void add_host(const std::string& name, uint32_t ip, std::set<Record>& out) {
  out.insert({name, Type::a, encode_32(ip)});
  out.insert({print_ipv4(__builtin_bswap32(ip)) + ".in-addr.arpa", Type::ptr, encode_name(name)});
}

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

std::set<Record> records_of(const network::IndexedService& entry) {
  const auto& metadata = entry.service->metadata;
  const auto& spec = entry.service->spec;
  const std::string name = metadata.name + "." + metadata.namespace_ + ".svc." + domain;
  std::set<Record> out;
  if (spec.type == "ExternalName") {
    if (is_name(spec.externalName)) out.insert({name, Type::cname, encode_name(spec.externalName)});
    return out;
  }
  const auto cluster_ip = parse_ipv4(spec.clusterIP);
  for (const auto& [key, slice] : entry.slices) add_endpoints(name, !cluster_ip, slice, out);
  if (!cluster_ip) return out;
  add_host(name, *cluster_ip, out);
  for (const auto& port : spec.ports)
    add_port(name, {port.name, network::protocol_name(port.protocol), uint16_t(port.port)}, name,
             out);
  return out;
}

// Returns the name that a CNAME or SRV record of this zone refers to.
std::string target_of(const Record& record) {
  std::string name;
  const auto& bytes = record.value;
  for (size_t at = record.type == Type::srv ? 6 : 0; bytes[at] != 0; at += 1 + bytes[at])
    name += (name.empty() ? "" : ".") + bytes.substr(at + 1, bytes[at]);
  return name;
}

// 10-244-1-7.NAMESPACE.pod.cluster.local stands for 10.244.1.7.
std::optional<uint32_t> pod_address(const std::string& name) {
  if (!is_within(name, "pod." + domain)) return std::nullopt;
  auto labels = labels_of(name);
  std::ranges::replace(labels[0], '-', '.');
  return labels.size() == 5 ? parse_ipv4(labels[0]) : std::nullopt;
}

}  // namespace

Zone::Zone(uint32_t server_ip) {
  std::set<Record> records{start_of_authority(),
                           {domain, Type::ns, encode_name(server_name)},
                           {"dns-version." + domain, Type::txt, "\0051.1.0"}};
  add_host(server_name, server_ip, records);
  replace("", std::move(records));
}

bool Zone::put(const std::string& id, const network::IndexedService* service) {
  auto records = service ? records_of(*service) : std::set<Record>();
  const bool complete = records.size() < service_records_max;
  replace(id, std::move(records));
  return complete;
}

void Zone::replace(const std::string& owner, std::set<Record> records) {
  auto& own = by_owner_[owner];
  std::erase_if(own, [&](const Record& record) {
    if (records.erase(record)) return false;
    const auto entry = by_name_.find(reversed(record.name));
    std::erase(entry->second, &record);
    if (entry->second.empty()) by_name_.erase(entry);
    return true;
  });
  for (const auto& record : records)
    by_name_[reversed(record.name)].push_back(&*own.insert(record).first);
  if (own.empty()) by_owner_.erase(owner);
}

std::vector<Record> Zone::records_at(const std::string& name) const {
  if (const auto ip = pod_address(name)) return {{name, Type::a, encode_32(*ip)}};
  std::vector<Record> records;
  if (const auto found = by_name_.find(reversed(name)); found != by_name_.end())
    for (const auto* record : found->second) records.push_back(*record);
  return records;
}

bool Zone::has_names_below(const std::string& name) const {
  if (is_within(name, "pod." + domain)) return labels_of(name).size() < 5;
  const auto prefix = reversed("." + name);
  const auto first = by_name_.lower_bound(prefix);
  return first != by_name_.end() && first->first.starts_with(prefix);
}

std::optional<Resolution> Zone::resolve(const std::string& asked, Type type) const {
  std::string name = asked;
  auto found = records_at(name);
  if (found.empty() && !is_within(name, domain)) return std::nullopt;
  Answer answer;
  while (!found.empty() && found[0].type == Type::cname && type != Type::cname) {
    if (answer.records.size() == aliases_max) return Resolution{{Rcode::server_failure}};
    answer.records.push_back(found[0]);
    name = target_of(found[0]);
    if (!is_within(name, domain)) return Resolution{std::move(answer), name};
    found = records_at(name);
  }
  if (found.empty() && !has_names_below(name)) answer.code = Rcode::no_such_name;
  std::erase_if(found, [&](const Record& r) { return r.type != type && type != Type::any; });
  if (found.empty() && is_within(name, domain)) answer.authority = {start_of_authority()};
  std::set<std::string> hosts;
  for (auto& record : found) {
    if (record.type == Type::srv) hosts.insert(target_of(record));
    answer.records.push_back(std::move(record));
  }
  for (const auto& host : hosts)
    for (auto& record : records_at(host))
      if (record.type == Type::a) answer.additional.push_back(std::move(record));
  return Resolution{std::move(answer)};
}

std::vector<std::string> name_servers_in(const std::string& resolv_conf) {
  std::vector<std::string> servers;
  std::istringstream lines(resolv_conf);
  for (std::string line; servers.size() < name_servers_max && std::getline(lines, line);) {
    std::string keyword, address;
    std::istringstream(line.substr(0, line.find_first_of("#;"))) >> keyword >> address;
    if (keyword == "nameserver" && !address.empty()) servers.push_back(address);
  }
  return servers;
}

}  // namespace shoal::dns
