#include "tools/machines/install/rules/machine_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "node/network/rules/addresses.hpp"
#include "schema/base/public_address.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::install {
namespace {

using Problems = std::vector<std::string>;

constexpr uint64_t mib = 1 << 20;
constexpr uint64_t data_bytes_min = 1024 * mib;
constexpr uint64_t dependency_bytes = 300 * mib;  // containerd, the CNI plugins, libraries

std::string about(const MachineFacts& machine, const std::string& problem) {
  return machine.destination.empty() ? problem : machine.destination + ": " + problem;
}

void check_system(const MachineFacts& machine, Problems& problems) {
  const auto add = [&](const std::string& text) { problems.push_back(about(machine, text)); };
  if (!machine.has_apt)
    add(
        fmt::format("it runs {}, which lacks dpkg or apt-get; use a system such as Debian 12 or "
                    "Ubuntu 22.04, or a later one",
                    machine.pretty_name.empty() ? "an unknown distribution" : machine.pretty_name));
  else if (machine.architecture != "amd64" && machine.architecture != "arm64")
    add("its architecture is " + machine.architecture + "; use a system for amd64 or arm64");
}

void check_state(const MachineFacts& machine, Problems& problems) {
  const auto add = [&](const std::string& text) { problems.push_back(about(machine, text)); };
  if (!machine.has_systemd) add("systemd does not run there; boot the machine with it");
  if (machine.is_half_reset) add("`shoal reset` was interrupted there; run it again");
  if (!machine.cluster.empty()) return;
  if (!machine.other_service.empty())
    add(fmt::format("it belongs to another cluster: the service {} runs there; uninstall it first",
                    machine.other_service));
  if (!schema::check_dns1123_subdomain(machine.name()).empty())
    add(
        fmt::format("'{}' cannot be the name of a node, which has only letters, digits, - and "
                    "dots; change it with `hostnamectl set-hostname NAME`",
                    machine.name()));
  if (machine.free_data_bytes < data_bytes_min)
    add(
        fmt::format("its disk is too full: {} MiB are free for /var/lib, and a node needs {} MiB; "
                    "free some space",
                    machine.free_data_bytes / mib, data_bytes_min / mib));
}

void check_name(FactsList earlier, const MachineFacts& machine, Problems& problems) {
  for (const auto& other : earlier)
    if (other.name() == machine.name())
      return problems.push_back(
          fmt::format("{} and {} have the same name, {}. If they are two machines, rename one with "
                      "`hostnamectl set-hostname NAME`",
                      other.destination, machine.destination, machine.name()));
}

void check_cluster(const MachineFacts& first, const MachineFacts& machine, Problems& problems) {
  const auto add = [&](const std::string& text) { problems.push_back(about(machine, text)); };
  if (machine.cluster.empty()) {
    // With a key, it may be that member: its join may have been interrupted.
    if (!machine.has_node_key && machine.name() != first.name() &&
        std::ranges::count(first.members, machine.name()) > 0)
      add(
          fmt::format("the cluster has a node named {0} already. Rename the machine, or if that "
                      "node is gone for good, run `shoal node remove {0}`",
                      machine.name()));
  } else if (first.cluster.empty()) {
    add(
        fmt::format("it belongs to another cluster ({:.8}). Run `shoal reset` there to erase its "
                    "node, or name it first to add the other machines to its cluster",
                    machine.cluster));
  } else if (machine.cluster != first.cluster) {
    add(
        fmt::format("it belongs to another cluster ({:.8}) than {} ({:.8}). Run `shoal reset` "
                    "there to erase its node",
                    machine.cluster, first.destination, first.cluster));
  }
}

// The key `names` of shoal-api holds a list.
bool provides(const Setting& present, const Setting& wanted) {
  if (present.name != wanted.name) return false;
  if (present.name != "names") return trim(present.value) == trim(wanted.value);
  std::string names = to_lower(present.value);
  std::ranges::replace_if(names, [](char c) { return c == ',' || c < ' '; }, ' ');
  return (" " + names + " ").find(" " + wanted.value + " ") != names.npos;
}

bool contains(const Ipv4Range& range, uint32_t ip) {
  return ip - range.base < range.size();
}

// Returns 0 if there is none.
uint32_t address_in(const MachineFacts& machine, const Ipv4Range& range) {
  if (const auto own = parse_ipv4(machine.advertise)) return *own;
  uint32_t found = 0;
  for (const auto& each : machine.addresses)
    if (contains(range, each.ip) && (found == 0 || each.ip == machine.ssh_address)) found = each.ip;
  return found;
}

uint32_t routed_address(const MachineFacts& machine) {
  if (const auto own = parse_ipv4(machine.advertise)) return *own;
  for (const uint32_t ip : {machine.ssh_address, machine.default_address})
    if (std::ranges::count(machine.addresses, ip, &InterfaceAddress::ip) > 0) return ip;
  return machine.addresses.empty() ? 0 : machine.addresses.front().ip;
}

std::vector<uint32_t> each_address(FactsList machines, const auto& choose) {
  std::vector<uint32_t> addresses;
  for (const auto& machine : machines) addresses.push_back(choose(machine));
  return addresses;
}

// Bridges of Docker and the NAT cards of virtual machines have the same address everywhere.
bool are_usable(const std::vector<uint32_t>& addresses) {
  const std::set<uint32_t> distinct(addresses.begin(), addresses.end());
  return distinct.size() == addresses.size() && !distinct.contains(0);
}

// The best one comes first.
std::vector<Ipv4Range> subnets_of(FactsList machines, std::optional<uint32_t> api_address) {
  const MachineFacts& first = machines.front();
  std::vector<Ipv4Range> subnets;
  for (const uint32_t ip : {api_address.value_or(0), routed_address(first)})
    for (const auto& each : first.addresses)
      if (contains(each.subnet, ip)) subnets.push_back(each.subnet);
  if (first.advertise.empty())
    for (const auto& each : first.addresses) subnets.push_back(each.subnet);
  // The private subnet of a single machine may be that of Docker, which no other node reaches.
  if (machines.size() == 1) return subnets;
  std::ranges::stable_partition(subnets, [&](const Ipv4Range& each) {
    return !is_public_address(each.base) || contains(each, api_address.value_or(0));
  });
  return subnets;
}

// In a public network, workers may be behind NAT, where no other node uses their addresses.
Result<std::vector<uint32_t>> checked(FactsList machines, std::vector<uint32_t> addresses,
                                      const std::string& where, bool is_public = false) {
  Problems problems;
  for (size_t i = 0; i < machines.size(); ++i) {
    size_t same = 0;
    while (same < i && (addresses[same] != addresses[i] || (is_public && machines[same].is_worker)))
      ++same;
    if (addresses[i] == 0)
      problems.push_back(about(machines[i], "it has no IPv4 address" + where));
    else if (same != i && !(is_public && machines[i].is_worker))
      problems.push_back(fmt::format(
          "{} and {} have the same address, {}; name the network of the nodes with --network. If "
          "they are at different sites, move one site to another private range",
          machines[same].destination, machines[i].destination, print_ipv4(addresses[i])));
  }
  SHOAL_TRY(refusal_of(problems));
  return addresses;
}

// Returns a member without a replica that is none of `machines`, or null.
const ListedMember* unnamed_without_keys(FactsList machines,
                                         std::span<const ListedMember> members) {
  for (const auto& member : members) {
    const auto is_member = [&](const MachineFacts& each) {
      return !each.cluster.empty() && each.name() == member.name;
    };
    if (!member.has_replica && std::ranges::none_of(machines, is_member)) return &member;
  }
  return nullptr;
}

}  // namespace

Status refusal_of(const Problems& problems) {
  if (problems.empty()) return {};
  return {Code::conflict, fmt::format("{}", fmt::join(problems, "\n"))};
}

Status check_machines(FactsList machines, bool add) {
  Problems problems;
  for (size_t i = 0; i < machines.size(); ++i) {
    check_system(machines[i], problems);
    check_state(machines[i], problems);
    check_name(machines.first(i), machines[i], problems);
    check_cluster(machines.front(), machines[i], problems);
  }
  const MachineFacts& first = machines.front();
  if (const Status founder = check_founder(first); !founder.ok())
    problems.push_back(founder.message());
  else if (add && first.cluster.empty())
    problems.push_back(about(first,
                             "it is no node, so --add has no cluster to add to. Name a node first, "
                             "or omit --add to create a new cluster"));
  if (const Status intent = check_intent(machines); !add && !intent.ok())
    problems.push_back(intent.message());
  return refusal_of(problems);
}

Status check_intent(FactsList machines) {
  const MachineFacts& first = machines.front();
  if (std::ranges::none_of(machines, [](const MachineFacts& each) { return each.cluster.empty(); }))
    return {};
  for (const auto& member : first.members)
    if (std::ranges::count(machines, member, &MachineFacts::name) == 0)
      return {Code::conflict,
              about(first, fmt::format(
                               "it belongs to another cluster ({:.8}), which also has the node {}. "
                               "To add the new machines to it, use --add. To erase its node, run "
                               "`shoal reset` there",
                               first.cluster, member))};
  return {};
}

Status check_founder(const MachineFacts& machine) {
  if (machine.member_trace.empty() || machine.is_half_reset) return {};
  return {Code::conflict,
          about(machine,
                "it has entered a cluster, but its data directory is empty. If a disk is "
                "not mounted, mount it. If the data is lost, join through another node, or "
                "restore a backup. To create a new cluster, delete " +
                    machine.member_trace)};
}

Status check_own_machine(const MachineFacts& machine) {
  Problems problems;
  check_state(machine, problems);
  return refusal_of(problems);
}

Status check_config_map(const std::string& name, const Settings& present, const Settings& wanted) {
  if (present.empty()) return {};
  for (const auto& setting : wanted)
    if (std::ranges::none_of(present, [&](const Setting& each) { return provides(each, setting); }))
      return {
          Code::conflict,
          fmt::format("the cluster has the ConfigMap {0} already, and its key {1} is '{2:.80}', "
                      "not '{3:.80}'. Omit the option. To change the value, then run `kubectl -n "
                      "kube-system edit configmap {0}`",
                      name, setting.name, value_of(present, setting.name), setting.value)};
  return {};
}

Result<TokenRole> choose_token(const MachineFacts& machine, bool as_worker, FactsList machines,
                               std::span<const ListedMember> members) {
  if (!machine.cluster.empty()) return TokenRole::none;
  if (as_worker) return TokenRole::worker;
  // Its join was interrupted. With any token, a member's key gets the role of its record.
  const auto own = std::ranges::find(members, machine.name(), &ListedMember::name);
  if (own != members.end() && own->has_replica) return TokenRole::worker;
  if (const auto* member = unnamed_without_keys(machines, members))
    return Status(
        Code::conflict,
        fmt::format("it gets no keys, because it could be the member {0}, which must not have "
                    "them. Name the machine of {0} too; or name this one last, count it in "
                    "--workers, and then run `shoal node promote`. If {0} is gone for good, run "
                    "`shoal node remove {0}`",
                    member->name));
  return TokenRole::node;
}

bool is_proven_replica(const MachineFacts& machine, FactsList machines,
                       std::span<const ListedMember> members) {
  const auto own = std::ranges::find(members, machine.name(), &ListedMember::name);
  return own != members.end() && own->has_replica && !unnamed_without_keys(machines, members);
}

Status check_package_fits(const MachineFacts& machine, uint64_t bytes) {
  if (!machine.version.empty() || machine.free_program_bytes >= bytes + dependency_bytes) return {};
  return {Code::conflict,
          fmt::format("its disk is too full: {} MiB are free for /usr and /var/cache, and "
                      "the installation needs {} MiB; free some space",
                      machine.free_program_bytes / mib, (bytes + dependency_bytes) / mib)};
}

Result<std::vector<uint32_t>> choose_addresses(FactsList machines,
                                               const AddressConstraints& constraints) {
  const auto all_in = [&](const Ipv4Range& range) {
    return each_address(machines,
                        [&](const MachineFacts& each) { return address_in(each, range); });
  };
  if (constraints.network)
    return checked(machines, all_in(*constraints.network),
                   " in " + constraints.network->to_string());
  for (const auto& subnet : subnets_of(machines, constraints.api_address))
    if (auto addresses = all_in(subnet); are_usable(addresses) && !constraints.apart)
      return addresses;
  const auto routed = each_address(machines, routed_address);
  const bool is_public = constraints.apart || std::ranges::any_of(routed, is_public_address);
  return checked(machines, routed, "", is_public);
}

Status check_api_address(FactsList machines, uint32_t address) {
  const std::string text = print_ipv4(address);
  const auto is_near = [&](const InterfaceAddress& each) { return each.subnet.has_host(address); };
  Problems problems;
  for (const auto& machine : machines) {
    if (std::ranges::count(machine.addresses, address, &InterfaceAddress::ip) > 0)
      problems.push_back(about(
          machine, "the API address " + text + " is its own; choose one that no machine has"));
    else if (std::ranges::none_of(machine.addresses, is_near))
      problems.push_back(
          about(machine, "the API address " + text +
                             " is in none of its subnets. Without a shared "
                             "Ethernet, use a DNS name that leads to all nodes, or move a floating "
                             "IP with --set api-address-command=PATH"));
  }
  const MachineFacts& first = machines.front();
  if (problems.empty() && first.probed_address_answers && first.api_host != text)
    problems.push_back("another machine uses the API address " + text + "; choose a free one");
  return refusal_of(problems);
}

}  // namespace shoal::install
