#pragma once
// AddressPool assigns addresses from the node's range to pods. Addresses are used in turn, so a
// released address is not reused immediately. Not thread safe; pure.

#include <cstdint>
#include <map>
#include <string>

#include "schema/base/ids.hpp"

namespace shoal::agent {

class AddressPool {
 public:
  // The first addresses of the range are reserved for the node (gateway, bridges).
  static constexpr uint32_t reserved = 10;

  // `cidr` is, for example, "10.244.1.0/24". If it is invalid or too small, the pool has no
  // addresses.
  explicit AddressPool(const std::string& cidr);

  // Returns the pod's address, or assigns a free one. Empty if there is none.
  std::string claim(const Uid& uid);
  // Records the address of a pod that is already running.
  void hold(const Uid& uid, const std::string& address);
  void release(const Uid& uid);
  size_t size() const { return by_uid_.size(); }

 private:
  uint32_t first_ = 0, last_ = 0, next_ = 0;  // host byte order; last_ < first_: none
  std::map<Uid, uint32_t> by_uid_;
  std::map<uint32_t, Uid> by_address_;
};

}  // namespace shoal::agent
