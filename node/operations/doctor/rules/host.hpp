#pragma once
// Checks the programs and settings of a machine. Pure.

#include <functional>

#include "node/network/firewall/rules/filter.hpp"
#include "node/operations/doctor/rules/finding.hpp"
#include "node/runtime/cri/messages/settings.hpp"

namespace shoal::doctor {

struct ContainerdNeeds {
  std::string cni_config_dir;
  bool systemd_cgroups = false;
};
// Returns only errors. `path` is the file in which the administrator can change the settings.
Findings check_containerd(const std::string& path, const runtime::cri::ContainerdSettings& settings,
                          const ContainerdNeeds& needs,
                          const std::function<bool(const std::string& path)>& exists);

// Returns "iptables-nft, table filter".
std::string name_of(const network::Filter& filter);
// Returns the error for a firewall that shoald cannot or may not change.
Finding closed_firewall(const network::Filter& filter, const std::string& why);
// The reason why a locked firewalld stays closed.
inline constexpr std::string_view policies_missing = "firewalld has not loaded shoal's policies";
// `may_change`: shoald has --open-firewall.
Findings check_firewalls(const std::vector<network::Filter>& filters, bool may_change);

struct Listener {
  uint32_t ip = 0;  // 0: all addresses
  uint16_t port = 0;
  uint64_t inode = 0;
};
// Reads /proc/net/tcp or tcp6, and returns the listening sockets that may accept IPv4 connections.
std::vector<Listener> listeners_in(std::string_view table);

}  // namespace shoal::doctor
