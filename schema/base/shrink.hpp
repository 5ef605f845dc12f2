#pragma once
// Shrinks a failing test case: removes items from a list for as long as the rest still fails. The
// simulator, `shoal chaos shrink` and `shoal controller test` use it. Pure: only the caller's
// function runs a test or reads a clock.

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <set>
#include <vector>

namespace shoal {

struct ShrinkOptions {
  // The limit on the calls of `still_fails`. A caller with a time limit returns false from that
  // function, without a test, once the time is up.
  size_t attempts_max = SIZE_MAX;

  // Tries to remove later items before earlier ones. This suits lists in which an item depends on
  // the ones before it.
  bool from_end = false;

  // The removal of one item may make another one needless, so the pass over single items is
  // repeated until it removes nothing. Turn this off if a test is too expensive for that.
  bool repeats_last_pass = true;
};

// Returns the items that the failure needs, in their original order. `items` must fail.
//
// The first pass tries to remove each half, the next one each quarter, and the last one each single
// item. `still_fails` gets the remaining items, and returns whether they show the same failure. It
// never gets an empty list, nor the same selection twice. The result is the last list that it has
// accepted, or `items` if it has accepted none.
//
// With the default options, no single item can be removed from the result, unless it is the only
// one. A smaller failing list may still exist. If one item of n causes the failure, the search
// takes at most 2 * ceil(log2(n)) attempts.
template <class Item, class StillFails>
std::vector<Item> shrink_list(const std::vector<Item>& items, StillFails still_fails,
                              ShrinkOptions options = {}) {
  using Selection = std::vector<size_t>;  // positions in `items`, in the order of their removal
  const auto items_of = [&](Selection selection) {
    std::ranges::sort(selection);
    std::vector<Item> selected;
    for (const size_t position : selection) selected.push_back(items[position]);
    return selected;
  };

  Selection kept(items.size());
  std::iota(kept.begin(), kept.end(), 0);
  if (options.from_end) std::ranges::reverse(kept);

  std::set<Selection> tried;
  size_t part_size = kept.size();
  while (kept.size() > 1) {
    part_size = (std::min(part_size, kept.size()) + 1) / 2;
    const size_t size_before_pass = kept.size();

    for (size_t first = 0; first < kept.size() && tried.size() < options.attempts_max;) {
      Selection rest = kept;
      rest.erase(rest.begin() + first, rest.begin() + std::min(first + part_size, rest.size()));
      const bool is_new = !rest.empty() && !tried.contains(rest);
      if (is_new) tried.insert(rest);

      if (is_new && still_fails(items_of(rest)))
        kept = std::move(rest);
      else
        first += part_size;
    }

    const bool needs_repetition = options.repeats_last_pass && kept.size() < size_before_pass;
    if (part_size == 1 && !needs_repetition) break;
  }
  return items_of(kept);
}

}  // namespace shoal
