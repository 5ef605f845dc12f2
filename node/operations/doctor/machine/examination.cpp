#include "node/operations/doctor/machine/examination.hpp"

#include <fmt/format.h>
#include <sys/sysinfo.h>

#include <filesystem>

#include "node/base/folder_entries.hpp"
#include "node/network/firewall/firewall.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/network/kernel/scripts.hpp"
#include "node/network/probe/probe.hpp"
#include "node/operations/doctor/rules/host.hpp"
#include "node/operations/doctor/rules/reachability.hpp"
#include "node/operations/doctor/rules/versions.hpp"
#include "node/runtime/cri/ctr.hpp"
#include "node/runtime/cri/trial.hpp"
#include "schema/base/files.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::doctor {
namespace {

using Level = Finding::Level;
using std::filesystem::path;

constexpr const char* containerd_config = "/etc/containerd/config.toml";

std::string target_of(const path& link) {
  std::error_code ignored;
  return std::filesystem::read_symlink(link, ignored);
}

std::string program_with_socket(uint64_t inode) {
  for (const auto& process : node::entries_of("/proc"))
    for (const auto& file : node::entries_of(process / "fd"))
      if (target_of(file) == fmt::format("socket:[{}]", inode))
        return std::string(trim(read_file(process / "comm")));
  return "another program";
}

Findings check_programs(const options::Options& options) {
  const bool containers = options.runtime == options::RuntimeChoice::cri;
  Findings findings;
  for (const auto& [program, package, needed] :
       {std::tuple("nft", "nftables", options.manage_network),
        {"iptables", "iptables", containers},
        {"containerd", "containerd", containers},
        {"haproxy", "haproxy", options.serves_ingress()}})
    if (needed && network::find_tool(program).empty())
      findings.push_back({"programs", Level::error, fmt::format("{} is not installed", program),
                          fmt::format("apt-get install {}", package)});
  if (findings.empty()) findings.push_back({"programs", Level::ok, "All programs are installed"});
  return findings;
}

// Skips the programs that are missing, or that the node does not use.
Findings check_versions(const options::Options& options) {
  Findings findings;
  for (const TestedProgram& tested : tested_programs) {
    const std::string program = tested.program;
    if (network::find_tool(program).empty() ||
        (program == "haproxy" && !options.serves_ingress()) ||
        (program == "containerd" && options.runtime != options::RuntimeChoice::cri))
      continue;
    const auto output = network::run_tool(
        {"timeout", "--signal=KILL", "10", network::find_tool(program), tested.version_flag});
    findings.push_back(check_version(tested, output.ok() ? *output : ""));
  }
  return findings;
}

// The socket may also be that of another runtime, such as CRI-O.
bool uses_containerd(const options::Options& options) {
  return options.runtime == options::RuntimeChoice::cri &&
         !network::find_tool("containerd").empty() &&
         options.containers.socket.find("containerd") != std::string::npos;
}

Findings examine_containerd(const options::ContainerOptions& options, bool has_node) {
  const auto settings = runtime::cri::read_settings(options.socket);
  if (!settings.ok())
    return {{"containerd", Level::error, settings.status().message(),
             fmt::format("correct {} and the files that it imports", containerd_config)}};
  Findings findings = check_containerd(
      containerd_config, *settings,
      {options.cni_config_dir, options.cgroup_driver == runtime::CgroupDriver::systemd},
      [](const std::string& file) { return !access(file.c_str(), X_OK); });
  if (!findings.empty() && !has_node)
    findings.push_back({"containerd", Level::note,
                        "`shoal create`, `shoal init` and `shoal join` enable the plugin cri, and "
                        "set the folder of the CNI plugins and the cgroup driver"});
  if (!findings.empty()) return findings;
  const path pause = path(target_of("/proc/self/exe")).replace_filename("shoal-pause");
  const Status trial = runtime::cri::try_sandbox({options.socket, *settings, pause, has_node});
  if (trial.ok())
    return {{"containerd", Level::ok, "containerd has started and removed a sandbox"}};
  return {{"containerd", Level::error, "containerd cannot run a sandbox: " + trial.message(),
           "read `journalctl -u containerd`, and run `systemctl restart containerd`"}};
}

Finding check_memory(const options::Options& options) {
  constexpr int64_t mib = 1 << 20, enough_mib = 900;
  struct sysinfo machine{};
  sysinfo(&machine);
  const int64_t total_mib = int64_t(machine.totalram) * machine.mem_unit / mib;
  const std::string amounts =
      fmt::format("{} MiB, of which {} MiB are reserved for shoald and the system", total_mib,
                  options.resources.reserved.memory_bytes / mib);
  const std::string unified = read_file("/sys/fs/cgroup/cgroup.controllers");
  if (!unified.empty() && unified.find("memory") == unified.npos)
    return {"memory", Level::error, "The kernel cannot limit the memory of pods",
            "add cgroup_enable=memory to its command line, and reboot"};
  if (total_mib >= enough_mib) return {"memory", Level::ok, amounts};
  return {"memory", Level::warning, "Only " + amounts, "give the machine at least 1 GiB"};
}

Findings check_ports(const options::Options& options) {
  std::vector<std::pair<options::Endpoint, Level>> needed{{options.listen_api, Level::error},
                                                          {options.listen_peer, Level::error},
                                                          {options.listen_kubelet, Level::error},
                                                          {options.listen_http, Level::warning},
                                                          {options.listen_https, Level::warning}};
  if (options.manage_network) needed.push_back({{options.cluster_dns, 53}, Level::error});
  const auto listeners = listeners_in(read_file("/proc/net/tcp") + read_file("/proc/net/tcp6"));
  Findings findings;
  for (const auto& [endpoint, level] : needed) {
    const uint32_t ip = parse_ipv4(endpoint.host).value_or(0);
    for (const auto& other : listeners) {
      if (other.port != endpoint.port || (ip && other.ip && ip != other.ip)) continue;
      const std::string program = program_with_socket(other.inode);
      if (program.starts_with("shoal")) break;  // it has outlived the node that started it
      findings.push_back(
          {"ports", level,
           fmt::format("{} listens at TCP port {}, which shoald needs", program, endpoint.port),
           endpoint.port == 53 ? "make it listen only at the addresses that it serves"
                               : "stop and disable it, or move it to another port"});
      break;
    }
  }
  if (findings.empty()) return {{"ports", Level::ok, "The ports of shoald are free"}};
  return findings;
}

// For a machine without a running node.
Findings check_planned_ranges(const options::Options& options, const std::vector<UsedNetwork>& used,
                              const std::vector<Ipv4Range>& networks) {
  std::vector<ClusterRange> given;
  const auto own = parse_ipv4_range(options.pod_cidr);
  if (const auto pods = own ? own : options.cluster_cidr) given.push_back({*pods});
  if (options.service_range) given.push_back({*options.service_range, false});
  if (auto findings = check_ranges(given, used); !findings.empty()) return findings;
  const auto defaults = choose_ranges({}), chosen = choose_ranges(networks);
  if (given.size() == 2 ||
      (chosen.ok() && chosen->pods == defaults->pods && chosen->services == defaults->services))
    return {{"ranges", Level::ok, "The ranges of pods and Services are free"}};
  if (!chosen.ok()) return {{"ranges", Level::warning, chosen.status().message()}};
  return {{"ranges", Level::note,
           fmt::format("A network of this machine overlaps a default range. `shoal create` and "
                       "`shoal init` choose others, such as --cluster-cidr {} and "
                       "--service-cluster-ip-range {}",
                       chosen->pods.to_string(), chosen->services.to_string())}};
}

std::vector<PeerTest> test_peers(const options::Options& options,
                                 const std::vector<uint32_t>& peers, const Examination& own) {
  std::vector<uint16_t> ports{options.listen_api.port, options.listen_peer.port,
                              options.listen_http.port, options.listen_https.port};
  if (std::error_code unreadable;
      std::filesystem::exists(options.volumes_path() + "/.ceph", unreadable))
    ports.insert(ports.begin() + 2,
                 {replicated::monitor_port, replicated::disk_port_min, replicated::disk_port_max});
  const size_t needed_by_nodes = ports.size() - 2;
  std::vector<network::Address> targets;
  network::PathMtus unknown;
  for (const auto ip : peers) {
    unknown[ip] = 0;
    for (const auto port : ports) targets.push_back({ip, port});
  }
  // The kernel gives up on ARP after 3 s.
  const auto errors = network::try_connections(targets, 3500ms);
  auto mtus = network::measure_mtus(unknown, own.address, own.mtu);
  std::vector<PeerTest> tests;
  for (auto error = errors.begin(); const auto ip : peers) {
    const auto route = network::route_to(ip);
    PeerTest test{.ip = ip, .has_route = route.ok(), .mtu = mtus[ip]};
    test.behind_router = route.ok() && route->gateway != 0;
    test.is_absent = !test.behind_router && *error == EHOSTUNREACH;
    for (size_t i = 0; i < ports.size(); ++i, ++error)
      if (ports[i] != 0 && *error != 0 && *error != ECONNREFUSED)
        (i < needed_by_nodes ? test.blocked_ports : test.blocked_ingress_ports).push_back(ports[i]);
    tests.push_back(std::move(test));
  }
  return tests;
}

Finding find_address(const options::Options& options, bool is_running,
                     const std::vector<uint32_t>& peers, const std::vector<network::Card>& cards,
                     Examination& result) {
  constexpr uint32_t far_away = 198u << 24 | 51u << 16 | 100u << 8 | 1u;
  const auto route = network::route_to(peers.empty() ? far_away : peers.front());
  if (!options.advertise.starts_with("127."))
    result.address = parse_ipv4(options.advertise).value_or(0);
  else if (route.ok())
    result.address = route->source;
  const uint32_t configured = result.address;
  if (const uint32_t present = network::address_in_place_of(configured, cards);
      is_running && present)
    result.address = present;
  const network::Card card = card_with(result.address, cards);
  result.mtu = card.mtu;
  if (result.address != configured)
    return {
        "address", Level::warning,
        "The address has changed from " + options.advertise + " to " + print_ipv4(result.address),
        "give this machine a fixed address"};
  if (result.address == 0)
    return {"address", Level::note, "This machine has no default route, so it needs --advertise"};
  if (card.name.empty())
    return {"address", Level::error, "No interface has the address " + print_ipv4(result.address),
            "give --advertise an address that `ip address` lists and that other nodes can reach"};
  return {
      "address", Level::ok,
      fmt::format("{} on {}, with an MTU of {}", print_ipv4(result.address), card.name, card.mtu)};
}

Findings read_firewalls(const options::Options& options, const std::string& card) {
  const auto filters = network::FilterReader().read(card);
  if (filters.ok()) return check_firewalls(*filters, options.open_firewall);
  return {{"firewall", Level::error, filters.status().message(),
           "install nftables and iptables, and use a kernel with nf_tables"}};
}

}  // namespace

std::optional<options::Options> running_node_options() {
  const std::string own_network = target_of("/proc/self/ns/net");
  for (const auto& process : node::entries_of("/proc")) {
    if (read_file(process / "comm") != "shoald\n" || target_of(process / "ns/net") != own_network)
      continue;
    const std::string line = read_file(process / "cmdline");
    const auto words = split_at(line, '\0');
    if (words.size() < 2) continue;
    auto invocation = options::parse({words.begin() + 1, words.end() - 1});
    if (invocation.ok()) return std::move(invocation->options);
  }
  return std::nullopt;
}

Result<Examination> examine(const options::Options& options, bool is_running,
                            const std::vector<uint32_t>& peers) {
  SHOAL_ASSIGN(const auto cards, network::list_cards());
  SHOAL_ASSIGN(const auto used, read_used_networks(cards, options.resolv_conf));
  Examination result;
  for (const auto& each : used) result.networks.push_back(each.range);
  Findings& findings = result.findings;
  findings = check_programs(options);
  if (!options.witness) {
    append(findings, check_versions(options));
    if (uses_containerd(options))
      append(findings, examine_containerd(options.containers, is_running));
    findings.push_back(check_memory(options));
  }
  findings.push_back(find_address(options, is_running, peers, cards, result));
  if (!is_running) append(findings, check_ports(options));
  if (options.manage_network) {
    if (!is_running) append(findings, check_planned_ranges(options, used, result.networks));
    append(findings, read_firewalls(options, card_with(result.address, cards).name));
    if (options.runtime == options::RuntimeChoice::cri)
      append(findings, check_cni(options.containers.cni_config_dir, options.pod_cidr, false));
  }
  if (peers.empty()) return result;
  for (const auto& peer : test_peers(options, peers, result)) {
    append(findings, explain(peer, options.vxlan || options.encrypt));
    result.needs_vxlan |= peer.behind_router;
  }
  return result;
}

}  // namespace shoal::doctor
