#include "node/network/sockets/kept_sockets.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>

#include "node/guard/page.hpp"

namespace shoal::network {
namespace {

constexpr int waiting_datagram_bytes_max = 4 << 20;  // about 10,000 queries

// A message of the socket store: one byte and one descriptor.
struct StoreMessage {
  char byte = 0;
  iovec content{&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
  msghdr header{.msg_iov = &content,
                .msg_iovlen = 1,
                .msg_control = control,
                .msg_controllen = sizeof control};
};

bool has_store() {
  return getenv(guard::store_variable) != nullptr;
}

// If this fails, the socket still works until the process ends.
void put_into_store(int descriptor) {
  if (!has_store()) return;
  StoreMessage message;
  cmsghdr* rights = CMSG_FIRSTHDR(&message.header);
  *rights = {CMSG_LEN(sizeof descriptor), SOL_SOCKET, SCM_RIGHTS};
  std::memcpy(CMSG_DATA(rights), &descriptor, sizeof descriptor);
  sendmsg(guard::store_write_fd, &message.header, MSG_DONTWAIT);
}

std::vector<int> take_from_store() {
  std::vector<int> descriptors;
  while (has_store()) {
    StoreMessage message;
    if (recvmsg(guard::store_read_fd, &message.header, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) <= 0) break;
    if (const cmsghdr* rights = CMSG_FIRSTHDR(&message.header))
      std::memcpy(&descriptors.emplace_back(), CMSG_DATA(rights), sizeof(int));
  }
  return descriptors;
}

std::pair<Address, int> address_and_type_of(int descriptor) {
  sockaddr_in address{};
  int type = 0;
  socklen_t address_size = sizeof address, type_size = sizeof type;
  getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &address_size);
  getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &type_size);
  return {{ntohl(address.sin_addr.s_addr), ntohs(address.sin_port)}, type};
}

Status failure(Address address) {
  const std::string reason = std::strerror(errno);
  return {Code::unavailable, "cannot listen at " + print_ipv4(address.ip) + ":" +
                                 std::to_string(address.port) + ": " + reason};
}

Result<int> listen_at(Address address, int type) {
  const int descriptor = socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (descriptor < 0) return failure(address);
  const bool stream = type == SOCK_STREAM;
  const int value = stream ? 1 : waiting_datagram_bytes_max;
  setsockopt(descriptor, SOL_SOCKET, stream ? SO_REUSEADDR : SO_RCVBUFFORCE, &value, sizeof value);
  const sockaddr_in at{AF_INET, htons(address.port), {htonl(address.ip)}};
  if (bind(descriptor, reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0 &&
      (!stream || listen(descriptor, SOMAXCONN) == 0))
    return descriptor;
  const Status status = failure(address);
  close(descriptor);
  return status;
}

}  // namespace

KeptSockets::KeptSockets(const std::set<Address>& wanted) {
  for (const int descriptor : take_from_store()) {
    const auto key = address_and_type_of(descriptor);
    if (wanted.contains(key.first) && descriptors_.emplace(key, descriptor).second)
      put_into_store(descriptor);
    else
      close(descriptor);
  }
}

KeptSockets::~KeptSockets() {
  for (const auto& [key, descriptor] : descriptors_) close(descriptor);
}

Result<int> KeptSockets::open(Address address, int type) {
  std::lock_guard lock(mutex_);
  const std::pair key(address, type);
  if (!descriptors_.contains(key)) {
    SHOAL_ASSIGN(const int descriptor, listen_at(address, type));
    put_into_store(descriptors_[key] = descriptor);
  }
  const int duplicate = fcntl(descriptors_[key], F_DUPFD_CLOEXEC, 0);
  if (duplicate < 0) return failure(address);
  return duplicate;
}

}  // namespace shoal::network
