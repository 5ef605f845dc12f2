// The flags that fit a node into the networks and firewalls of its machine.

#include "node/options/flags.hpp"

namespace shoal::options {
namespace {

Status set_range(const po::variables_map& given, const char* flag, int bits_min, int bits_max,
                 std::optional<Ipv4Range>& target) {
  if (!given.count(flag)) return {};
  const auto& text = given[flag].as<std::string>();
  target = parse_ipv4_range(text);
  if (!target) return wrong(flag, "'" + text + "' is not one IPv4 range, such as 10.96.0.0/16");
  if (target->bits < bits_min || target->bits > bits_max)
    return wrong(flag, "the length of the prefix must be between " + std::to_string(bits_min) +
                           " and " + std::to_string(bits_max));
  return {};
}

}  // namespace

void add_range_flags(po::options_description& flags) {
  auto add = flags.add_options();
  add("cluster-cidr", po::value<std::string>(),
      "range from which each node gets 256 addresses for its pods. A cluster keeps the range that "
      "it was created with (default: 10.244.0.0/14)");
  add("election-timeout-ms", po::value<int64_t>(),
      "how long a node waits for a silent leader, at least. Nodes add up to a second for the round "
      "trips that they measure, so raise it only if these exceed 400 ms, or if machines pause. The "
      "limits for dead and stalled nodes grow by as much. Give every node and the witness the same "
      "value (default: 200)");
  add("open-firewall", po::value<bool>(),
      "with --manage-network, add a rule for the traffic of the cluster to firewalls that drop "
      "packets by default, such as those of Docker, ufw and firewalld (default: true)");
}

Status set_range_options(const po::variables_map& given, Options& o) {
  SHOAL_TRY(set_range(given, "service-cluster-ip-range", 12, 29, o.service_range));
  SHOAL_TRY(set_range(given, "cluster-cidr", 8, 24, o.cluster_cidr));
  const Ipv4Range services = o.service_range.value_or(*parse_ipv4_range("10.96.0.0/16"));
  if (o.cluster_cidr && o.cluster_cidr->overlaps(services))
    return wrong("cluster-cidr", "overlaps the range of Services, " + services.to_string());
  if (given.count("election-timeout-ms")) {
    const int64_t ms = given["election-timeout-ms"].as<int64_t>();
    if (ms < 200 || ms > 5000) return wrong("election-timeout-ms", "must be between 200 and 5000");
    o.election_timeout = std::chrono::milliseconds(ms);
  }
  if (given.count("open-firewall")) o.open_firewall = given["open-firewall"].as<bool>();
  if (given.count("open-firewall") && !given["manage-network"].as<bool>())
    return wrong("open-firewall", "needs --manage-network");
  return {};
}

}  // namespace shoal::options
