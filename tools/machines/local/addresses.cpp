#include "tools/machines/local/addresses.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <sstream>

#include "schema/base/files.hpp"
#include "schema/base/ipv4.hpp"
#include "tools/machines/local/network.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::local {

bool has_specific_route(const std::string& table, uint32_t address) {
  std::istringstream lines(table);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string other;
    uint32_t destination = 0, mask = 0;  // in network byte order
    fields >> std::hex >> other >> destination >> other >> other >> other >> other >> other >> mask;
    if (fields && mask != 0 && (htonl(address) & mask) == destination) return true;
  }
  return false;
}

Status check_route(const std::string& host) {
  const auto address = parse_ipv4(host);
  if (!address || !is_namespace_address(*address)) return {};
  SHOAL_ASSIGN(const auto table, read_whole_file("/proc/thread-self/net/route"));
  if (has_specific_route(table, *address)) return {};
  return {Code::unavailable,
          fmt::format("{} is an address of a local cluster, and cannot be reached from here; use "
                      "--name or `shoal enter`. If another machine has this address, add a route "
                      "to it or use its DNS name",
                      host)};
}

Status reach(const std::string& host) {
  for (const auto& name : cluster_names()) {
    const auto record = load_record(name);
    if (!record.ok()) continue;
    for (const auto& node : record->plan.nodes)
      if (node.address == host && !node.network_namespace.empty() &&
          network_exists(node.network_namespace))
        return enter_network(node.network_namespace);
  }
  return check_route(host);
}

}  // namespace shoal::local
