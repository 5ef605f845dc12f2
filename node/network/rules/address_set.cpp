#include "node/network/rules/address_set.hpp"

#include <algorithm>

namespace shoal::network {

void AddressSet::add(const Ipv4Range& range, std::vector<Ipv4Range> exceptions) {
  std::ranges::sort(exceptions, {}, &Ipv4Range::base);
  uint64_t first = range.base;
  const uint64_t end = range.base + range.size();
  for (const auto& exception : exceptions) {
    if (const uint64_t until = std::min<uint64_t>(exception.base, end); first < until)
      intervals_.emplace_back(first, until);
    first = std::max(first, exception.base + exception.size());
  }
  if (first < end) intervals_.emplace_back(first, end);
}

// nft refuses intervals that overlap.
std::string AddressSet::render() const {
  auto sorted = intervals_;
  std::ranges::sort(sorted);
  std::string list;
  for (auto each = sorted.begin(); each != sorted.end();) {
    auto [first, end] = *each;
    for (; each != sorted.end() && each->first <= end; ++each) end = std::max(end, each->second);
    list += (list.empty() ? "" : ", ") + print_ipv4(uint32_t(first));
    if (end - first > 1) list += "-" + print_ipv4(uint32_t(end - 1));
  }
  return "{ " + list + " }";
}

}  // namespace shoal::network
