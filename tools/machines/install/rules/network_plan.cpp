#include "tools/machines/install/rules/network_plan.hpp"

#include <algorithm>

#include "schema/base/public_address.hpp"

namespace shoal::install {

Result<NetworkPlan> plan_network(FactsList machines, AddressConstraints constraints) {
  const auto is_translated = [](const MachineFacts& each) { return each.nat_address != 0; };
  constraints.apart = constraints.apart || std::ranges::any_of(machines, is_translated);

  NetworkPlan plan;
  SHOAL_ASSIGN(plan.addresses, choose_addresses(machines, constraints));
  plan.is_public = constraints.apart || std::ranges::any_of(plan.addresses, is_public_address);
  for (size_t i = 0; i < machines.size(); ++i) {
    const MachineFacts& machine = machines[i];
    const bool needs_one = plan.is_public && !machine.is_worker &&
                           !is_public_address(plan.addresses[i]) &&
                           is_public_address(machine.dialed_address);
    const uint32_t found = needs_one ? machine.dialed_address : 0;
    plan.nat_addresses.push_back(is_translated(machine) ? machine.nat_address : found);
  }
  return plan;
}

bool has_public_address(FactsList machines) {
  return std::ranges::any_of(machines, [](const MachineFacts& each) {
    return is_public_address(each.dialed_address) || is_public_address(each.ssh_address) ||
           is_public_address(each.default_address);
  });
}

bool changes_nat_address(const NetworkPlan& plan, FactsList machines) {
  for (size_t i = 0; i < machines.size(); ++i)
    if (!machines[i].advertise.empty() && plan.nat_addresses[i] != machines[i].nat_address)
      return true;
  return false;
}

Settings network_settings(const NetworkPlan& plan, size_t index) {
  Settings settings{{"advertise", print_ipv4(plan.addresses[index])}};
  if (const uint32_t translated = plan.nat_addresses[index]; translated != 0)
    settings.insert(settings.end(), {{"nat-address", print_ipv4(translated)}, {"encrypt", "true"}});
  return settings;
}

}  // namespace shoal::install
