#pragma once
// A socket over which a process talks to its child.

#include <sys/socket.h>

#include <utility>

#include "schema/base/fd.hpp"

namespace shoal {

// Returns both ends of a Unix stream socket; they close on exec. After a failure, both are empty,
// and errno has the reason.
inline std::pair<Fd, Fd> socket_pair() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return {};
  return {Fd(ends[0]), Fd(ends[1])};
}

}  // namespace shoal
