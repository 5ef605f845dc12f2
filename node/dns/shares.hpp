#pragma once
// The name server has one thread for all tenants, so it limits their work. The share of a namespace
// grows only while it is smaller than what is left, however many pods the namespace has. Pure.

#include <cstdint>
#include <map>
#include <string>

namespace shoal::dns {

struct Client {
  std::string namespace_;  // empty: the address belongs to no known pod of this node
  uint32_t ip = 0;
};

// Limits the records of large answers in each second.
class AnswerBudget {
 public:
  static constexpr int64_t records_per_second_max = 100'000;

  // `second` comes from a monotonic clock.
  bool allows(const Client& client, int64_t second) {
    if (second != second_) *this = {}, second_ = second;
    return spent_[client.namespace_] < left_;
  }
  void spend(const Client& client, int64_t records) {
    spent_[client.namespace_] += records;
    left_ -= records;
  }

 private:
  int64_t second_ = 0, left_ = records_per_second_max;
  std::map<std::string, int64_t> spent_;
};

// Limits TCP connections and forwarded queries. Clients and namespaces have a limit for each
// purpose: connections, each stub domain, and the upstream servers. So a dead server blocks no
// other one.
class PendingWork {
 public:
  static constexpr size_t total_max = 4096, of_purpose_max = 128;

  bool empty() const { return total_ == 0; }
  // Returns false if a limit is reached.
  bool begin(const Client& client, const std::string& purpose) {
    const size_t free = total_max - total_;
    const bool has_room = by_namespace_[client.namespace_] < free &&
                          2 * by_namespace_purpose_[{client.namespace_, purpose}] < free &&
                          by_purpose_[{client.ip, purpose}] < of_purpose_max;
    count(client, purpose, has_room ? 1 : 0);
    return has_room;
  }
  void end(const Client& client, const std::string& purpose) { count(client, purpose, -1); }

 private:
  void count(const Client& client, const std::string& purpose, int change) {
    total_ += change;
    add(by_namespace_, client.namespace_, change);
    add(by_namespace_purpose_, {client.namespace_, purpose}, change);
    add(by_purpose_, {client.ip, purpose}, change);
  }
  template <class Key>
  static void add(std::map<Key, size_t>& counts, const Key& key, int change) {
    if ((counts[key] += change) == 0) counts.erase(key);
  }

  size_t total_ = 0;
  std::map<std::string, size_t> by_namespace_;
  std::map<std::pair<std::string, std::string>, size_t> by_namespace_purpose_;
  std::map<std::pair<uint32_t, std::string>, size_t> by_purpose_;
};

}  // namespace shoal::dns
