#pragma once
// A shell script gathers facts about a machine, which need not have shoal installed. Pure.

#include <optional>
#include <string>
#include <vector>

#include "schema/base/ipv4.hpp"

namespace shoal::install {

struct InterfaceAddress {
  uint32_t ip = 0;
  Ipv4Range subnet;
};

struct MachineFacts {
  std::string destination;  // as the user has named the machine
  std::string host_name;
  std::string pretty_name;  // of the distribution; only for messages
  std::string architecture, glibc;
  bool has_apt = false, has_systemd = false;
  std::string other_service;  // of another Kubernetes that runs here, such as k3s
  uint64_t free_data_bytes = 0, free_program_bytes = 0;
  std::string version;  // of the package, if it is completely installed

  std::vector<InterfaceAddress> addresses;  // empty if the program `ip` is missing
  uint32_t ssh_address = 0;                 // at which the machine was reached; may be 0
  uint32_t default_address = 0;             // the source address of the default route; may be 0
  uint32_t dialed_address = 0;  // to which ssh connects; behind NAT, no card has it; may be 0
  bool probed_address_answers = false;

  std::string cluster;               // its ID, if the machine is a node
  std::string node_name, advertise;  // from its settings; may be empty
  uint32_t nat_address = 0;          // likewise; may be 0
  bool encrypts = false;             // likewise
  std::string api_host;              // that the node writes into kubeconfigs
  std::vector<std::string> members;  // as far as the node knows them
  bool has_node_key = false;         // it has at least tried to enter a cluster
  bool is_worker = false;            // or is to become one
  bool is_half_reset = false;
  std::string member_trace;  // a file that shows that it was a node, if it has no data now

  std::string name() const;  // that its node has or would get
};

// The script changes nothing. If `probed` is set, it asks by ARP who has that address. With
// `waits`, it first waits for an installation or a `shoal join` that is still running.
std::string facts_script(std::optional<uint32_t> probed, bool waits);
MachineFacts parse_facts(std::string_view output);

}  // namespace shoal::install
