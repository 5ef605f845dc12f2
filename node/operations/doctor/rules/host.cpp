#include "node/operations/doctor/rules/host.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>

#include "schema/base/text.hpp"

#include "node/network/firewall/rules/firewalld.hpp"

namespace shoal::doctor {

Findings check_containerd(const std::string& path, const runtime::cri::ContainerdSettings& settings,
                          const ContainerdNeeds& needs,
                          const std::function<bool(const std::string& path)>& exists) {
  Findings findings;
  const auto add = [&](std::string message, std::string fix) {
    findings.push_back({"containerd", Finding::Level::error, std::move(message), std::move(fix)});
  };
  const std::string restart = ", and run `systemctl restart containerd`";
  if (!settings.serves_cri) {
    add(path + " disables the plugin cri, as Docker's package of containerd does",
        "remove it from disabled_plugins" + restart);
    return findings;  // containerd 1 prints no settings of a disabled plugin
  }
  if (const bool systemd = settings.systemd_cgroups; systemd != needs.systemd_cgroups)
    add(fmt::format("{} has SystemdCgroup = {}, but shoald uses the other driver", path, systemd),
        fmt::format("add `cgroup-driver = {}` to the settings of shoald",
                    systemd ? "systemd" : "cgroupfs"));
  std::string networks = settings.cni_config_dir;
  while (networks.ends_with('/')) networks.pop_back();
  if (networks != needs.cni_config_dir)
    add("containerd reads the network of pods from " + networks + ", but shoald writes it to " +
            needs.cni_config_dir,
        "add `cni-config-dir = " + networks + "` to the settings of shoald");
  const auto& folders = settings.cni_plugin_dirs;
  if (std::ranges::none_of(folders, [&](const auto& each) { return exists(each + "/ptp"); }))
    add(fmt::format("containerd looks for the CNI plugins in {}, which lacks ptp",
                    fmt::join(folders, ":")),
        "install containernetworking-plugins, name /usr/lib/cni in bin_dir or bin_dirs of " + path +
            restart);
  return findings;
}

std::string name_of(const network::Filter& filter) {
  return filter.tool + ", table " + filter.table;
}

Finding closed_firewall(const network::Filter& filter, const std::string& why) {
  std::string fix = fmt::format("accept packets with the mark {0:#x}/{0:#x} in these chains",
                                network::admit_mark);
  if (is_locked_firewalld(filter))
    fix = has_shoal_policies(filter)
              ? "let shoald fill the policies shoal-input and shoal-forward, or write your own"
              : "run `firewall-cmd --reload`, which discards rules that are not permanent";
  return {"firewall", Finding::Level::error,
          fmt::format("A firewall ({}) drops the traffic of pods in {}, and shoald cannot open it: "
                      "{}",
                      name_of(filter), fmt::join(network::denying_chains(filter), ", "), why),
          fix};
}

Findings check_firewalls(const std::vector<network::Filter>& filters, bool may_change) {
  using enum Finding::Level;
  Findings findings;
  for (const auto& filter : filters) {
    const auto chains = network::denying_chains(filter);
    if (chains.empty()) continue;
    if (may_change && is_locked_firewalld(filter) && !has_shoal_policies(filter)) {
      findings.push_back(closed_firewall(filter, std::string(policies_missing)));
      continue;
    }
    if (may_change && (!filter.locked || is_locked_firewalld(filter))) {
      findings.push_back(
          {"firewall", note,
           fmt::format("A firewall ({}) drops packets in {}; shoald lets the traffic "
                       "of the cluster through",
                       name_of(filter), fmt::join(chains, ", "))});
      continue;
    }
    // The administrator may have admitted the traffic in another way. The node's probe pod shows
    // whether that is so.
    findings.push_back(
        closed_firewall(filter, may_change ? "its owner has locked it" : "open-firewall is false"));
    findings.back().level = warning;
  }
  if (findings.empty()) return {{"firewall", ok, "No firewall drops packets by default"}};
  return findings;
}

std::vector<Listener> listeners_in(std::string_view table) {
  constexpr unsigned state_listening = 10;
  std::vector<Listener> listeners;
  for (const auto line : split_at(table, '\n')) {
    char address[33] = {};
    unsigned port = 0, state = 0;
    unsigned long inode = 0;
    if (std::sscanf(std::string(line).c_str(), "%*d: %32[0-9A-F]:%x %*s %x %*s %*s %*s %*s %*s %lu",
                    address, &port, &state, &inode) != 4 ||
        state != state_listening)
      continue;
    const std::string_view digits = address;
    if (digits.size() != 8 && digits.find_first_not_of('0') != digits.npos) continue;
    // The kernel prints the bytes of the address in reverse order on all supported machines.
    const uint32_t ip = __builtin_bswap32(uint32_t(std::strtoul(address, nullptr, 16)));
    listeners.push_back({ip, uint16_t(port), inode});
  }
  return listeners;
}

}  // namespace shoal::doctor
