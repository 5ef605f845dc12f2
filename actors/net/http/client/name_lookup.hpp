#pragma once
// NameLookup finds the addresses of one host name, in /etc/hosts and with the name servers of
// /etc/resolv.conf. It occupies no thread and shares nothing with other lookups, so a name that
// hangs delays no other. See docs/decisions/0032-name-resolution.md. Used only on its loop.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::http {

inline constexpr size_t host_addresses_max = 16;  // further ones are ignored

class NameLookup {
 public:
  // Gets at least one address, those of IPv4 first, or the error `unavailable`.
  using Done = std::function<void(Result<std::vector<std::string>>)>;
  // Calls `done` once, and never within the constructor. `done` may destroy the lookup. A name
  // server that does not answer is given up after about 15 s. `name_servers` replaces those of the
  // machine, for example "192.0.2.1:53,192.0.2.2:53".
  NameLookup(IoLoop& loop, const std::string& name, Done done,
             const std::string& name_servers = {});
  ~NameLookup();  // cancels the lookup, and closes its sockets

 private:
  class Channel;
  const std::unique_ptr<Channel> channel_;
};

}  // namespace shoal::http
