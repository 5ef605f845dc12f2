#include "node/agent/parts/address_pool.hpp"

#include "schema/base/invariant.hpp"
#include "schema/base/ipv4.hpp"

namespace shoal::agent {

AddressPool::AddressPool(const std::string& cidr) {
  first_ = 1;
  const auto range = parse_ipv4_range(cidr);
  if (!range || range->bits < 8 || range->bits > 28) return;
  first_ = range->base + reserved;
  last_ = range->base + static_cast<uint32_t>(range->size()) - 2;  // without the broadcast address
  next_ = first_;
}

std::string AddressPool::claim(const Uid& uid) {
  if (auto held = by_uid_.find(uid); held != by_uid_.end()) return print_ipv4(held->second);
  if (last_ < first_) return "";
  for (uint32_t tries = 0; tries <= last_ - first_; ++tries) {
    uint32_t address = next_;
    next_ = next_ == last_ ? first_ : next_ + 1;
    if (!by_address_.emplace(address, uid).second) continue;
    by_uid_[uid] = address;
    SHOAL_INVARIANT(by_uid_.size() == by_address_.size(), "each address belongs to one pod");
    return print_ipv4(address);
  }
  return "";
}

void AddressPool::hold(const Uid& uid, const std::string& text) {
  auto address = parse_ipv4(text);
  if (!address || *address < first_ || *address > last_) return;
  release(uid);
  if (by_address_.emplace(*address, uid).second) by_uid_[uid] = *address;
}

void AddressPool::release(const Uid& uid) {
  auto held = by_uid_.find(uid);
  if (held == by_uid_.end()) return;
  by_address_.erase(held->second);
  by_uid_.erase(held);
}

}  // namespace shoal::agent
