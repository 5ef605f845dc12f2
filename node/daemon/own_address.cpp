#include "node/daemon/real_environment.hpp"

#include "node/network/kernel/machine.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::daemon {
namespace {

// Other values are refused when the network is set up.
std::optional<uint32_t> managed_address(const options::Options& options) {
  if (!options.manage_network || options.advertise.starts_with("127.")) return std::nullopt;
  return parse_ipv4(options.advertise);
}

}  // namespace

Status follow_own_address(options::Options& options) {
  const auto configured = managed_address(options);
  if (!configured) return {};
  SHOAL_ASSIGN(const auto cards, network::list_cards());
  const uint32_t present = network::address_in_place_of(*configured, cards);
  if (present == *configured) return {};
  const std::string former = options.advertise;
  if (!present)
    return {Code::unavailable, "this machine has neither its address " + former +
                                   " nor another one in that network; give the address back to "
                                   "it, or change --advertise"};
  options.advertise = print_ipv4(present);
  for (options::Endpoint* listener :
       {&options.listen_api, &options.listen_peer, &options.listen_kubelet, &options.listen_http,
        &options.listen_https})
    if (listener->host == former) listener->host = options.advertise;
  log_warning("address_changed", {{"configured", former},
                                  {"address", options.advertise},
                                  {"remedy", "give this machine a fixed address"}});
  return {};
}

bool has_lost_own_address(const options::Options& options) {
  const auto used = managed_address(options);
  if (!used) return false;
  const auto cards = network::list_cards();
  return cards.ok() && network::address_in_place_of(*used, *cards) != *used;
}

}  // namespace shoal::daemon
