#pragma once
// StringMap: a map with string keys (labels, data, limits), stored as a vector that is sorted by
// key. Kubernetes prints maps in the same order. Lookups use binary search; an insertion moves the
// entries after it. Iterators return pairs {first, second}. Not thread safe for writing.

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::api {

template <class T>
class StringMap {
 public:
  using value_type = std::pair<std::string, T>;
  using Entries = std::vector<value_type>;
  using iterator = typename Entries::iterator;
  using const_iterator = typename Entries::const_iterator;

  StringMap() = default;
  // If a key occurs several times, the last value counts.
  StringMap(std::initializer_list<value_type> entries) {
    for (const auto& [key, value] : entries) (*this)[key] = value;
  }

  size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }
  void clear() { entries_.clear(); }
  void reserve(size_t n) { entries_.reserve(n); }

  // Iterates in key order. Do not change `first` through a mutable iterator, because this could
  // break the order.
  const_iterator begin() const { return entries_.begin(); }
  const_iterator end() const { return entries_.end(); }
  iterator begin() { return entries_.begin(); }
  iterator end() { return entries_.end(); }
  const value_type& nth(size_t i) const { return entries_[i]; }
  value_type& nth(size_t i) { return entries_[i]; }

  const_iterator find(std::string_view key) const {
    auto at = lower(key);
    return at != end() && at->first == key ? at : end();
  }
  iterator find(std::string_view key) {
    return begin() +
           (static_cast<const StringMap&>(*this).find(key) - std::as_const(*this).begin());
  }
  bool contains(std::string_view key) const { return find(key) != end(); }
  // Returns nullptr if the key does not exist.
  const T* get(std::string_view key) const {
    auto at = find(key);
    return at == end() ? nullptr : &at->second;
  }
  // Returns the value of a key. Inserts a zero value if the key does not exist.
  T& operator[](std::string_view key) {
    // Keys usually arrive in order, so this checks first whether the key can be appended.
    if (entries_.empty() || entries_.back().first < key)
      return entries_.emplace_back(std::string(key), T()).second;
    auto at = begin() + (lower(key) - std::as_const(*this).begin());
    if (at->first != key) at = entries_.emplace(at, std::string(key), T());
    return at->second;
  }
  size_t erase(std::string_view key) {
    auto at = find(key);
    if (at == end()) return 0;
    entries_.erase(at);
    return 1;
  }
  iterator erase(const_iterator at) { return entries_.erase(at); }

  // Not defaulted, because clang would then need T to be complete, and T may contain this map.
  bool operator==(const StringMap& other) const { return entries_ == other.entries_; }

 private:
  const_iterator lower(std::string_view key) const {
    return std::lower_bound(
        entries_.begin(), entries_.end(), key,
        [](const value_type& entry, std::string_view k) { return entry.first < k; });
  }
  Entries entries_;
};

}  // namespace shoal::api
