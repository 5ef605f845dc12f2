#pragma once
// Tests whether a list has an element, by a linear search. Pure.

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace shoal {

// Like std::ranges::contains() of C++23.
template <class List, class Element>
bool contains(const List& list, const Element& element) {
  return std::find(std::begin(list), std::end(list), element) != std::end(list);
}

inline bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return contains(words, word);
}

}  // namespace shoal
