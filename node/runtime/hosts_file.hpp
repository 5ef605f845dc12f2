#pragma once
// The /etc/hosts of a pod, in the format of the kubelet. Pure; used by the shim and the CRI driver.

#include "node/runtime/spec.hpp"

namespace shoal::runtime {

// `node_hosts` is the node's own file, which pods in the node's network inherit.
inline std::string hosts_file(const SandboxSpec& pod, const std::string& node_hosts) {
  std::string text = "# Kubernetes-managed hosts file (host network).\n" + node_hosts;
  if (!pod.host_network) {
    std::string name = pod.hostname.empty() ? pod.name : pod.hostname;
    if (name.ends_with("." + pod.domain)) name.resize(name.size() - pod.domain.size() - 1);
    text =
        "# Kubernetes-managed hosts file.\n"
        "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"
        "fe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\n"
        "fe00::2\tip6-allrouters\n";
    text += (pod.ip.empty() ? "127.0.0.1" : pod.ip) + "\t";
    if (!pod.domain.empty()) text += name + "." + pod.domain + "\t";
    text += name + "\n";
  }
  if (!pod.host_aliases.empty()) text += "\n# Entries added by HostAliases.\n";
  for (const auto& [address, names] : pod.host_aliases) text += address + "\t" + names + "\n";
  return text;
}

}  // namespace shoal::runtime
