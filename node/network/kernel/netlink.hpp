#pragma once
// The netlink code that the modules below node/network share. Not for other folders.

#include <arpa/inet.h>
#include <libmnl/libmnl.h>
#include <unistd.h>

#include <cstring>
#include <memory>

#include "node/network/kernel/kernel.hpp"
#include "schema/base/fd.hpp"

namespace shoal::network {

// Marks the routes of shoal: `ip route show proto 115`. Routing daemons use other numbers.
inline constexpr uint8_t route_protocol = 115;

// Sends one request at a time.
class Netlink {
 public:
  explicit Netlink(int bus) : socket_(mnl_socket_open2(bus, SOCK_CLOEXEC), mnl_socket_close) {}

  template <class Header>
  nlmsghdr* begin(uint16_t type, uint16_t flags, const Header& header) {
    request_ = mnl_nlmsg_put_header(buffer_);
    request_->nlmsg_type = type;
    request_->nlmsg_flags = NLM_F_REQUEST | flags;
    std::memcpy(mnl_nlmsg_put_extra_header(request_, sizeof header), &header, sizeof header);
    return request_;
  }

  // Returns 0 or an errno. The request must have NLM_F_ACK or NLM_F_DUMP. The kernel interrupts a
  // dump if its table changes meanwhile. It is then repeated, and `visit` sees only the last one.
  using Visit = std::function<void(const nlmsghdr*)>;
  int send(const Visit& visit = [](const nlmsghdr*) {});

 private:
  int exchange(std::string_view request, Visit visit);

  std::unique_ptr<mnl_socket, int (*)(mnl_socket*)> socket_;
  alignas(nlmsghdr) char buffer_[32768] = {};
  nlmsghdr* request_ = nullptr;
};

// The payload of a netlink attribute; empty if the attribute is missing.
struct Payload {
  std::string_view bytes;

  static Payload of(const nlmsghdr* message, size_t header_size) {
    return {{static_cast<const char*>(mnl_nlmsg_get_payload_offset(message, header_size)),
             static_cast<const char*>(mnl_nlmsg_get_payload_tail(message))}};
  }
  // Calls `visit` with the type and the payload of each nested attribute.
  void each(const auto& visit) const {
    for (auto* at = reinterpret_cast<const nlattr*>(bytes.data());
         mnl_attr_ok(at, int(bytes.data() + bytes.size() - reinterpret_cast<const char*>(at)));
         at = mnl_attr_next(at))
      visit(mnl_attr_get_type(at), Payload{{static_cast<const char*>(mnl_attr_get_payload(at)),
                                            mnl_attr_get_payload_len(at)}});
  }
  Payload operator[](uint16_t type) const {
    Payload found;
    each([&](uint16_t its_type, Payload payload) {
      if (its_type == type) found = payload;
    });
    return found;
  }
  std::string text() const { return std::string(bytes.substr(0, bytes.find('\0'))); }
  uint32_t native() const { return htonl(big_endian()); }
  uint32_t big_endian() const {
    uint32_t value = 0;
    for (const uint8_t byte : bytes) value = value << 8 | byte;
    return value;
  }
};

inline Status outcome(int error, const std::string& action) {
  if (error == 0) return {};
  return {Code::unavailable, "cannot " + action + ": " + std::strerror(error)};
}

struct Interface {
  uint32_t index = 0, mtu = 0;
  std::string mac;  // six bytes for Ethernet
};
Result<Interface> interface_with(uint32_t ip);
Status add_address(uint32_t interface, uint32_t ip, uint8_t scope);

// Starts a responder for one Ethernet interface.
class ArpResponder;
Result<std::unique_ptr<ArpResponder>> start_arp_on(const Interface& interface, uint32_t node_ip,
                                                   std::function<void()> on_change);

// Adds or deletes what the VXLAN device must know to send to the node at `ip`.
Status change_vxlan_peer(Netlink& netlink, bool add, uint32_t device, uint32_t ip);

// Changes elements of a table in one transaction. It must fit into the buffer of a socket.
inline constexpr size_t element_changes_max = 512;
Status change_elements(const std::string& table, std::span<const ElementChange> changes);
// Returns a script that adds the addresses that these sets have now, with their remaining times.
std::string save_dynamic_sets(const std::string& table, std::span<const std::string> sets);

}  // namespace shoal::network
