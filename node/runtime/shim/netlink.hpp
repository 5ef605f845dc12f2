#pragma once
// The four rtnetlink requests that a pod's network needs. Running ip(8) for each step would take
// longer than starting the pod. Only IPv4. All functions return 0 or the kernel's errno.

#include <cstdint>
#include <string>

#include "schema/base/fd.hpp"

namespace shoal::shim {

class Netlink {
 public:
  Netlink();
  // Creates a veth pair: `name` in this network namespace, and eth0 in the namespace `peer`.
  int make_veth(const std::string& name, const Fd& peer, uint32_t mtu);
  int remove_link(const std::string& name);
  int set_up(const std::string& name);
  int add_address(const std::string& name, uint32_t address, uint8_t prefix);
  // Routes destination/prefix through the link, replacing an existing route. A gateway or source of
  // 0 means none.
  int add_route(const std::string& name, uint32_t destination, uint8_t prefix, uint32_t gateway,
                uint32_t source, uint32_t metric = 0);

 private:
  int ask(void* message);
  Fd fd_;
  uint32_t sequence_ = 0;
};

// Returns the address in network byte order, or 0 if the text is not a valid IPv4 address.
uint32_t parse_ipv4(const std::string& text);

}  // namespace shoal::shim
