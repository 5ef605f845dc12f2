#pragma once
// ArpRetries recognizes ARP requests that their sender repeats because nobody has answered. Pure.

#include <map>
#include <utility>

#include "schema/base/time.hpp"

namespace shoal::network {

inline constexpr Duration arp_retry_gap_max = std::chrono::seconds(5);
// Any machine on the same Ethernet can fill this. Each request then counts as repeated.
inline constexpr size_t arp_requests_remembered_max = 4096;

class ArpRetries {
 public:
  // Records a request. Returns true if `sender` has asked for `wanted` within arp_retry_gap_max.
  // During a flood, all requests count as retries, so that the flood cannot silence the node.
  bool is_retry(uint32_t sender, uint32_t wanted, MonoTime now) {
    if (now - swept_at_ > arp_retry_gap_max) {
      std::erase_if(asked_at_,
                    [&](const auto& each) { return now - each.second > arp_retry_gap_max; });
      swept_at_ = now;
    }
    if (asked_at_.size() >= arp_requests_remembered_max) return true;
    const auto [request, is_first] = asked_at_.try_emplace({sender, wanted}, now);
    const Duration gap = now - request->second;
    request->second = now;
    return !is_first && gap <= arp_retry_gap_max;
  }

 private:
  std::map<std::pair<uint32_t, uint32_t>, MonoTime> asked_at_;
  MonoTime swept_at_{};
};

}  // namespace shoal::network
