#pragma once
// AddressSet merges ranges of addresses into one set of nftables, so that a packet needs one lookup
// instead of one rule for each range. Pure.

#include <string>
#include <vector>

#include "schema/base/ipv4.hpp"

namespace shoal::network {

class AddressSet {
 public:
  // The exceptions apply only to this range.
  void add(const Ipv4Range& range, std::vector<Ipv4Range> exceptions = {});
  bool empty() const { return intervals_.empty(); }
  // Returns "{ 10.0.0.0-10.0.0.255, 192.0.2.1 }". The set must not be empty.
  std::string render() const;

 private:
  std::vector<std::pair<uint64_t, uint64_t>> intervals_;  // the first address, and the last plus 1
};

}  // namespace shoal::network
