#include "node/identity/worker_names.hpp"

#include <algorithm>
#include <set>

#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::identity {
namespace {

bool is_own_name(const NodeName& name, const tls::ServerNames& of_api) {
  const auto is_same = [&](const std::string& each) { return to_lower(each) == name; };
  return name.find_first_of(".*") == name.npos && std::ranges::none_of(of_api.dns, is_same);
}

bool is_own_address(uint32_t ip, const cluster::Member& worker, const cluster::Members& members,
                    const tls::ServerNames& of_api, const std::vector<Ipv4Range>& service_ranges) {
  const auto is_same = [&](const std::string& text) { return parse_ipv4(text) == ip; };
  const auto covers = [&](const Ipv4Range& range) { return ip - range.base < range.size(); };
  const uint32_t first = ip >> 24;
  if (first == 0 || first == 127 || first >= 224) return false;
  if (std::ranges::any_of(of_api.ips, is_same) || std::ranges::any_of(service_ranges, covers))
    return false;
  return std::ranges::none_of(members, [&](const auto& entry) {
    const cluster::Member& other = entry.second;
    if (other.name == worker.name) return false;
    const auto pods = parse_ipv4_range(other.pod_cidr);
    return is_same(other.host) || is_same(other.api.substr(0, other.api.rfind(':'))) ||
           (pods && covers(*pods));
  });
}

}  // namespace

std::string worker_server_name(const KeyPin& pin) {
  constexpr size_t digits = 48;  // a DNS label has at most 63
  return sha256_hex(pin).substr(0, digits) + ".worker.shoal.invalid";
}

tls::ServerNames worker_names(const cluster::Member& worker, const cluster::Members& members,
                              const tls::ServerNames& of_api,
                              const std::vector<Ipv4Range>& service_ranges) {
  tls::ServerNames names{{worker_server_name(worker.pin)}, {}};
  if (is_own_name(worker.name, of_api)) names.dns.push_back(worker.name);
  const auto ip = parse_ipv4(worker.host);
  if (ip && is_own_address(*ip, worker, members, of_api, service_ranges))
    names.ips.push_back(print_ipv4(*ip));
  return names;
}

std::vector<std::string> worker_addresses(const cluster::Members& members) {
  std::set<std::string> addresses;
  for (const auto& [name, member] : members)
    if (const auto ip = parse_ipv4(member.host); ip && member.worker)
      addresses.insert(print_ipv4(*ip));
  return {addresses.begin(), addresses.end()};
}

}  // namespace shoal::identity
