#pragma once
// FairQueue holds the queries that wait for the name server. Namespaces take turns, and so do the
// clients within each one. It drops nothing until it is full, and then only queries of the largest
// client of the namespace that has the most. Pure.

#include <deque>
#include <map>
#include <set>

#include "node/dns/shares.hpp"

namespace shoal::dns {

template <class Item>
class FairQueue {
 public:
  static constexpr size_t items_max = 4096;
  static constexpr size_t paused_items_min = 8, paused_max = 256;

  bool empty() const { return size_ == 0; }
  // The addresses of the clients that have lost an item, each until half of its items have had
  // their turn. The caller need not read their queries meanwhile.
  const std::set<uint32_t>& paused() const { return paused_; }

  // Returns false if an item was dropped.
  bool push(const Client& client, Item item) {
    const auto tenant = tenants_.find_or_add(client.namespace_);
    const auto sender = tenant->second.senders.find_or_add(client.ip);
    sender->second.items.push_back(std::move(item));
    tenant->second.senders.count(sender, 1);
    tenants_.count(tenant, 1);
    if (++size_ <= items_max) return true;
    const auto largest = tenants_.largest();
    const auto longest = largest->second.senders.largest();
    if (longest->second.size >= paused_items_min && paused_.size() < paused_max) {
      paused_.insert(longest->first);
      longest->second.resumes_at = longest->second.size / 2;
    }
    take_oldest(largest, longest);
    return false;
  }

  // The queue must not be empty.
  Item pop() {
    const auto tenant = tenants_.next();
    return take_oldest(tenant, tenant->second.senders.next());
  }

 private:
  // The members that have items, in the order of their turns and of their sizes.
  template <class Key, class Member>
  class Ring {
   public:
    using Place = typename std::map<Key, Member>::iterator;

    Place find_or_add(const Key& key) { return members_.try_emplace(key).first; }
    Place largest() { return members_.find(by_size_.rbegin()->second); }
    Place next() {
      auto place = members_.upper_bound(last_served_);
      if (place == members_.end()) place = members_.begin();
      last_served_ = place->first;
      return place;
    }
    // Removes a member whose size becomes 0.
    void count(Place place, int change) {
      size_t& size = place->second.size;
      by_size_.erase({size, place->first});
      if ((size += change) > 0)
        by_size_.insert({size, place->first});
      else
        members_.erase(place);
    }

   private:
    std::map<Key, Member> members_;
    std::set<std::pair<size_t, Key>> by_size_;
    Key last_served_{};
  };
  struct Sender {
    size_t size = 0, resumes_at = 0;
    std::deque<Item> items;
  };
  struct Tenant {
    size_t size = 0;
    Ring<uint32_t, Sender> senders;
  };

  Item take_oldest(auto tenant, auto sender) {
    auto& items = sender->second.items;
    Item item = std::move(items.front());
    items.pop_front();
    if (items.size() <= sender->second.resumes_at) paused_.erase(sender->first);
    tenant->second.senders.count(sender, -1);
    tenants_.count(tenant, -1);
    --size_;
    return item;
  }

  Ring<std::string, Tenant> tenants_;
  std::set<uint32_t> paused_;
  size_t size_ = 0;
};

}  // namespace shoal::dns
