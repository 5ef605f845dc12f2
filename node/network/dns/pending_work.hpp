#pragma once
// PendingWork limits the TCP connections and the forwarded queries of the name server. They are
// counted by purpose: TCP connections, one stub domain, or the upstream servers. No purpose can use
// up the total limit, so a dead server does not block the others. Pure.

#include <cstdint>
#include <map>
#include <string>

namespace shoal::dns {

class PendingWork {
 public:
  // Only many pods together can fill a purpose. Its further queries then fail.
  static constexpr size_t total_max = 4096, of_purpose_max = 2048, of_client_and_purpose_max = 128;

  bool empty() const { return total_ == 0; }
  // Returns false if a limit is reached. `client` is an IPv4 address.
  bool begin(uint32_t client, const std::string& purpose) {
    const bool has_room = total_ < total_max && by_purpose_[purpose] < of_purpose_max &&
                          by_client_[{client, purpose}] < of_client_and_purpose_max;
    count(client, purpose, has_room ? 1 : 0);
    return has_room;
  }
  void end(uint32_t client, const std::string& purpose) { count(client, purpose, -1); }

 private:
  void count(uint32_t client, const std::string& purpose, int change) {
    total_ += change;
    by_purpose_[purpose] += change;
    if (by_purpose_[purpose] == 0) by_purpose_.erase(purpose);
    by_client_[{client, purpose}] += change;
    if (by_client_[{client, purpose}] == 0) by_client_.erase({client, purpose});
  }

  size_t total_ = 0;
  std::map<std::string, size_t> by_purpose_;
  std::map<std::pair<uint32_t, std::string>, size_t> by_client_;
};

}  // namespace shoal::dns
