#pragma once
// ResourceFilter: a set of resources (`group/resource/`, the first two parts of a key). Like a
// Bloom filter, it may contain resources that were not added, but never lacks one that was. It is
// used only to skip unnecessary work. Pure.

#include <bitset>
#include <cstdint>
#include <string_view>

namespace shoal::store {

class ResourceFilter {
 public:
  static constexpr uint16_t bits = 256;

  ResourceFilter() = default;
  static ResourceFilter all() {
    ResourceFilter out;
    out.set_.set();
    return out;
  }
  // The resource of a key or prefix. All resources if the prefix ends before the resource does.
  static ResourceFilter of(std::string_view key) {
    const auto bit = bit_of(key);
    if (bit == bits) return all();
    ResourceFilter out;
    out.set_.set(bit);
    return out;
  }
  // The bit of this key's resource, or `bits` if the key ends before the resource does.
  static uint16_t bit_of(std::string_view key) {
    const auto group = key.find('/');
    const auto end = group == key.npos ? key.npos : key.find('/', group + 1);
    if (end == key.npos) return bits;
    // FNV-1a. Its upper bits are distributed better than the lower ones.
    uint64_t hash = 14695981039346656037ull;
    for (const char c : key.substr(0, end))
      hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ull;
    return static_cast<uint16_t>(hash >> 56);
  }

  void add(const ResourceFilter& others) { set_ |= others.set_; }
  bool meet(const ResourceFilter& others) const { return (set_ & others.set_).any(); }
  bool has(uint16_t bit) const { return bit == bits || set_[bit]; }
  bool operator==(const ResourceFilter&) const = default;

 private:
  std::bitset<bits> set_;
};

}  // namespace shoal::store
