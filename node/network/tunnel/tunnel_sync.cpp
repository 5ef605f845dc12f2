#include "node/network/tunnel/tunnel_sync.hpp"

#include <net/if.h>

#include <filesystem>

#include "node/network/child/child.hpp"
#include "node/network/current_ranges.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/network/kernel/scripts.hpp"
#include "node/network/kernel/wireguard.hpp"
#include "node/network/rules/tunnel_peers.hpp"
#include "node/network/tunnel/tunnel_key.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::network {
namespace {

constexpr const char* table_name = "shoal-tunnel";
// A replica that is behind knows keys that have been replaced since. But a node without a leader
// needs its tunnel, too.
constexpr Duration leader_wait_max = 2s;

// `wg` and wireguard-go expect the control socket there.
const std::string socket_folder = "/run/wireguard";

Result<std::string> path_of_program(const std::string& program, const std::string& package) {
  const std::string path = find_tool(program);
  if (!path.empty()) return path;
  return Status(Code::not_found, "encryption needs " + program + ": apt-get install " + package);
}

// The output of `wg show` contains the private key, but its errors do not.
Result<std::string> run_wg(const std::vector<std::string>& words) {
  SHOAL_ASSIGN(const std::string wg, path_of_program("wg", "wireguard-tools"));
  std::vector<std::string> command{"timeout", "--signal=KILL", "3", wg};
  command.insert(command.end(), words.begin(), words.end());
  const auto output = run_tool(command);
  if (output.ok()) return output;
  return Status(Code::unavailable,
                "`wg " + words[0] + "` has failed (" + output.status().message() + ")");
}

// wireguard-go repeats this every 5 s while a worker behind NAT is off.
void drop_routine_lines(std::vector<std::string_view>& lines) {
  std::erase_if(lines,
                [](std::string_view line) { return line.ends_with("no known endpoint for peer"); });
}

bool is_outer_card(const Card& card) {
  return !card.ips.empty() && !card.is_bridge && card.name != "lo" && !is_pod_interface(card.name);
}

class TunnelSync final : public node::Sync {
 public:
  explicit TunnelSync(TunnelSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const auto ranges = view.derived<CurrentRanges>();
    if (ranges->nodes.empty() || !(node_.encrypt || ranges->encrypted)) return {};
    SHOAL_ASSIGN(const auto cards, list_cards());
    const Card card = card_with(node_.ip, cards);

    // The filter comes first, so that nothing leaves in plain text if a later step fails.
    SHOAL_TRY(apply_filter(*ranges, card.name, verify));
    SHOAL_TRY(keep_device());
    SHOAL_ASSIGN(const uint32_t device,
                 set_up_tunnel(card.mtu - tunnel_header_bytes, node_.pod_range.base));
    for (const Card& each : cards)  // nodes at other sites may arrive at another card
      if (each.name == card.name || is_outer_card(each)) loosen_reverse_path_filter(each.name);
    SHOAL_TRY(set_tunnel_routing(bypass_ports(node_, *ranges)));
    SHOAL_TRY(set_routes_into(device, *ranges));
    return set_peers(wanted_peers(cluster::members_of(view.snapshot()), node_.name));
  }

 private:
  Status apply_filter(const ClusterRanges& ranges, const std::string& card, bool verify) {
    table_.put("tunnel", tunnel_rules(node_, ranges, card));
    SHOAL_TRY(apply_table(table_, verify));
    ipv6_table_.put("tunnel", ipv6_tunnel_rules(node_));
    return kernel_has_ipv6() ? apply_table(ipv6_table_, verify) : Status();
  }

  Status keep_device() {
    if (!child_) {
      SHOAL_ASSIGN(child_,
                   Child::open({.name = "tunnel",
                                .data_dir = setup_.data_dir,
                                .user = tunnel_user,
                                .manages_network = true,
                                .control_path = socket_folder + "/" + tunnel_device + ".sock",
                                .ready_request = "get=1\n\n",
                                .on_exit = context().waker(),
                                .on_output = drop_routine_lines}));
    }
    // The device of wireguard-go ends with its process, and the process ends with its device.
    const std::string version = program_version(find_tool("wireguard-go"));
    const std::string serving = child_->serving_version();
    const bool is_outdated = !serving.empty() && serving != version;
    if (if_nametoindex(tunnel_device) != 0 && !is_outdated) return {};
    child_->kill();

    SHOAL_ASSIGN(const bool in_kernel, create_kernel_tunnel());
    if (!in_kernel) SHOAL_TRY(start_wireguard_go(version));
    log_info("tunnel_created", {{"wireguard", in_kernel ? "kernel" : "wireguard-go"}});
    return {};
  }

  Status start_wireguard_go(const std::string& version) {
    SHOAL_ASSIGN(const std::string program, path_of_program("wireguard-go", "wireguard-go"));
    std::error_code ignored;
    std::filesystem::create_directory(socket_folder, ignored);
    // The process watches its socket.
    std::filesystem::permissions(socket_folder, std::filesystem::perms(0755), ignored);
    // udev gives the device this mode, but containers have no udev. Its use needs CAP_NET_ADMIN.
    std::filesystem::permissions("/dev/net/tun", std::filesystem::perms(0666), ignored);
    return child_->start({"/usr/bin/env", "WG_UAPI_FD=" + std::to_string(child_control_fd),
                          "WG_PROCESS_FOREGROUND=1", "LOG_LEVEL=error", program, tunnel_device},
                         version);
  }

  Status set_routes_into(uint32_t device, const ClusterRanges& ranges) const {
    const PathMtus mtus = setup_.paths->mtus();
    std::vector<Route> pods, hosts;
    for (const auto& other : tunnel_nodes(node_, ranges)) {
      Route route{.destination = *other.pods, .device = device, .source = node_.member_ip()};
      if (mtus.contains(other.ip)) route.mtu = mtus.at(other.ip);
      pods.push_back(route);
      route.destination = {other.ip, 32};
      if (other.ip != node_.ip && !contains(*other.pods, other.ip)) hosts.push_back(route);
    }
    SHOAL_TRY(set_routes(pods, node_.ip, tunnel_pods_table));
    return set_routes(hosts, node_.ip, tunnel_hosts_table);
  }

  Status set_peers(const TunnelPeers& wanted) {
    const auto dump = run_wg({"show", tunnel_device, "dump"});
    if (dump.status().code() == Code::unavailable) child_->kill();  // wireguard-go hangs
    SHOAL_TRY(dump);
    const TunnelDevice device = parse_wg_dump(*dump);
    const WallTime now = setup_.clock->wall();
    note_key_in_use(setup_.data_dir, now);

    const std::string endpoints_path = setup_.data_dir + "/tunnel.endpoints";
    const std::string saved = read_file(endpoints_path);
    auto words =
        peer_changes(device.peers, wanted, parse_endpoints(saved), to_unix_ns(now) / 1'000'000'000);
    if (device.key != encode_base64(setup_.public_key) || device.port != tunnel_port)
      words.insert(words.begin(), {"listen-port", std::to_string(tunnel_port), "private-key",
                                   tunnel_key_path(setup_.data_dir)});
    if (!words.empty()) {
      words.insert(words.begin(), {"set", tunnel_device});
      return run_wg(words).status();
    }
    // Without the file, a peer behind NAT only needs longer to return, so a full disk is no error.
    if (const std::string learned = print_endpoints(device.peers); learned != saved)
      (void)write_private_file(endpoints_path, learned, false);
    return {};
  }

  const TunnelSetup setup_;
  const LocalNode& node_ = setup_.node;
  Table table_{table_name}, ipv6_table_{table_name, Table::Family::ip6};
  std::unique_ptr<Child> child_;  // has no process if the kernel has WireGuard
};

}  // namespace

Result<node::SyncSpec> tunnel_sync(const TunnelSetup& setup) {
  Table table(table_name);
  if (setup.node.encrypt && !has_rules(table, Table::probe_chain)) {
    table.put("closed", closed_tunnel_rules(setup.node));
    SHOAL_TRY(apply_table(table, false));
  }
  return node::SyncSpec{.name = "tunnel",
                        .sources = {cluster::members_prefix, service_ranges_prefix},
                        .make = [=] { return std::make_unique<TunnelSync>(setup); },
                        .leader_wait_max = leader_wait_max,
                        .wake = setup.paths->wake_tunnel,
                        .area = cluster::Area::network};
}

}  // namespace shoal::network
