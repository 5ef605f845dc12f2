// The flags for networks in which ARP does not bring clients to a node.

#include "node/options/flags.hpp"

namespace shoal::options {
namespace {

// An Ingress that listens at one address does not serve the other cards of its machine.
bool can_detect_address(const Options& o) {
  const auto is_bound = [](const Endpoint& each) { return each.port && each.host != "0.0.0.0"; };
  return !o.advertise.starts_with("127.") && !is_bound(o.listen_http) && !is_bound(o.listen_https);
}

Status set_external_address(const po::variables_map& given, Options& o) {
  const char* flag = "external-address";
  if (!given.count(flag) && !o.witness) o.external_address = parse_ipv4(o.nat_address);
  o.detect_external_address = !given.count(flag) && !o.external_address && can_detect_address(o);
  if (!given.count(flag)) return {};
  if (o.api_only || o.witness) return wrong(flag, "cannot be given with --api-only or --witness");
  const auto& text = given[flag].as<std::string>();
  if (text == "none") return {};
  o.external_address = parse_ipv4(text);
  const uint32_t first_byte = o.external_address.value_or(0) >> 24;
  if (first_byte == 0 || first_byte == 127 || first_byte >= 224)
    return wrong(flag, "'" + text + "' is not an IPv4 address that clients can reach, or none");
  return {};
}

}  // namespace

void add_address_flags(po::options_description& flags) {
  auto add = flags.add_options();
  add("external-address", po::value<std::string>(),
      "IPv4 address at which clients outside of the cluster reach this node, or none. Ingresses, "
      "Gateways and load balancers publish it (default: --nat-address, or a public "
      "address of a network card)");
  add("api-address-command", po::value<std::string>(),
      "program that routes the API address to this machine, such as a floating IP of a cloud. The "
      "owner of the address runs it as root, with the address and the node's name as arguments. "
      "Give it to all replicas or none; see docs/how-to/api-address.md");
  add("api-address-timeout-seconds", po::value<int64_t>(),
      "time after which that program is killed, and another node tries (default: 60)");
}

Status set_address_options(const po::variables_map& given, Options& o) {
  const char *command = "api-address-command", *timeout = "api-address-timeout-seconds";
  set_text(given, command, o.api_address_command);
  if (given.count(command) && !o.api_address_command.starts_with('/'))
    return wrong(command, "must be the absolute path of a program, without arguments");
  if (given.count(command) && !o.manage_network) return wrong(command, "needs --manage-network");
  if (given.count(timeout) && !given.count(command))
    return wrong(timeout, "needs --api-address-command");
  SHOAL_TRY(set_seconds(given, timeout, o.api_address_timeout, 1));
  return set_external_address(given, o);
}

}  // namespace shoal::options
