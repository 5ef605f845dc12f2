#pragma once
// State that lives as long as the cache of a node, such as an index that is updated incrementally.

#include "storage/objects/view.hpp"

namespace shoal::objects {

// A derived value without sources is never computed again.
template <class T>
struct CacheLocal {
  static constexpr std::span<const std::string_view> sources{};
  static CacheLocal derive(const View&) { return {std::make_shared<T>()}; }
  std::shared_ptr<T> value;
};

// Returns the T that all views of one cache share. It is default-constructed on first use. Several
// threads use it, so T must do its own locking.
template <class T>
std::shared_ptr<T> cache_local(const View& view) {
  return view.derived<CacheLocal<T>>()->value;
}

}  // namespace shoal::objects
