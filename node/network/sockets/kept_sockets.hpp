#pragma once
// KeptSockets owns the listening sockets of the name server and the Ingress. It also puts them into
// the guard's socket store (guard/page.hpp), so they stay open while an actor or shoald restarts.
// Meanwhile, queries and new connections wait in the kernel. Thread safe.

#include <mutex>
#include <set>

#include "node/network/rules/addresses.hpp"
#include "schema/base/result.hpp"

namespace shoal::network {

class KeptSockets {
 public:
  // Takes over the sockets of the previous process. Closes those at other addresses than the
  // `wanted` ones, because the configuration may have changed.
  explicit KeptSockets(const std::set<Address>& wanted);
  KeptSockets(const KeptSockets&) = delete;
  ~KeptSockets();

  // `type` is SOCK_STREAM or SOCK_DGRAM. Creates the socket if needed. The caller must close the
  // descriptor, which is a duplicate.
  Result<int> open(Address address, int type);

 private:
  std::mutex mutex_;
  std::map<std::pair<Address, int>, int> descriptors_;  // by address and type
};

}  // namespace shoal::network
