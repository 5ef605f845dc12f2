#pragma once
// FairQueue holds the queries that wait for the name server, and lets their clients take turns. It
// drops nothing until it is full, and then only queries of the client that has the most. Pure.

#include <cstdint>
#include <deque>
#include <map>
#include <set>

namespace shoal::dns {

template <class Item>
class FairQueue {
 public:
  static constexpr size_t items_max = 4096;
  // Only a client with this many items is paused, which bounds the number of paused ones.
  static constexpr size_t paused_items_min = 64;

  bool empty() const { return size_ == 0; }
  // The clients that have lost an item, each until half of its items have had their turn. The
  // caller need not read their queries meanwhile.
  const std::set<uint32_t>& paused() const { return paused_; }

  // `client` is an IPv4 address. Returns false if an item was dropped.
  bool push(uint32_t client, Item item) {
    auto& items = clients_[client].items;
    by_size_.erase({items.size(), client});
    items.push_back(std::move(item));
    by_size_.insert({items.size(), client});
    if (++size_ <= items_max) return true;
    const auto longest = clients_.find(by_size_.rbegin()->second);
    if (const size_t size = longest->second.items.size(); size >= paused_items_min) {
      paused_.insert(longest->first);
      longest->second.resumes_at = size / 2;
    }
    take_oldest(longest);
    return false;
  }

  // The queue must not be empty.
  Item pop() {
    auto next = clients_.upper_bound(last_served_);
    if (next == clients_.end()) next = clients_.begin();
    last_served_ = next->first;
    return take_oldest(next);
  }

 private:
  struct Client {
    std::deque<Item> items;
    size_t resumes_at = 0;
  };
  using Clients = std::map<uint32_t, Client>;

  Item take_oldest(typename Clients::iterator client) {
    auto& items = client->second.items;
    by_size_.erase({items.size(), client->first});
    Item item = std::move(items.front());
    items.pop_front();
    --size_;
    if (items.size() <= client->second.resumes_at) paused_.erase(client->first);
    if (items.empty())
      clients_.erase(client);
    else
      by_size_.insert({items.size(), client->first});
    return item;
  }

  Clients clients_;
  std::set<std::pair<size_t, uint32_t>> by_size_;
  std::set<uint32_t> paused_;
  size_t size_ = 0;
  uint32_t last_served_ = 0;
};

}  // namespace shoal::dns
