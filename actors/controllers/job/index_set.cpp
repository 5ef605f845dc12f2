#include "actors/controllers/job/index_set.hpp"

#include <algorithm>
#include <iterator>
#include <optional>

#include "schema/base/invariant.hpp"
#include "schema/base/text.hpp"

namespace shoal::controllers {
namespace {

std::optional<int32_t> parse_number(std::string_view text) {
  const auto number = parse_integer<int32_t>(text);
  return number && *number >= 0 ? number : std::nullopt;
}

}  // namespace

IndexSet IndexSet::parse(std::string_view text, int32_t completions) {
  IndexSet set;
  while (!text.empty()) {
    const size_t comma = std::min(text.find(','), text.size());
    const std::string_view range = text.substr(0, comma);
    text.remove_prefix(std::min(comma + 1, text.size()));
    const size_t hyphen = range.find('-');
    const auto first = parse_number(range.substr(0, hyphen));
    const auto last = hyphen == range.npos ? first : parse_number(range.substr(hyphen + 1));
    if (first && last && *first < completions && *first <= *last)
      set.add(*first, std::min(*last, completions - 1));
  }
  return set;
}

std::string IndexSet::text() const {
  std::string out;
  for (const auto& [first, last] : ranges_) {
    if (!out.empty()) out += ',';
    out += std::to_string(first);
    if (last > first) out += (last == first + 1 ? ',' : '-') + std::to_string(last);
  }
  return out;
}

void IndexSet::add(int32_t first, int32_t last) {
  SHOAL_INVARIANT(0 <= first && first <= last, "a range of indexes is not empty");
  auto next = ranges_.upper_bound(first);
  if (next != ranges_.begin()) {
    const auto before = std::prev(next);
    if (before->second >= first - 1) {
      first = before->first;
      last = std::max(last, before->second);
      next = ranges_.erase(before);
    }
  }
  while (next != ranges_.end() && next->first <= last + 1) {
    last = std::max(last, next->second);
    next = ranges_.erase(next);
  }
  ranges_.emplace_hint(next, first, last);
}

void IndexSet::add(const IndexSet& other) {
  for (const auto& [first, last] : other.ranges_) add(first, last);
}

bool IndexSet::contains(int32_t index) const {
  return first_missing(index) != index;
}

int32_t IndexSet::size() const {
  int32_t size = 0;
  for (const auto& [first, last] : ranges_) size += last - first + 1;
  return size;
}

int32_t IndexSet::size_of_intersection(const IndexSet& other) const {
  int32_t size = 0;
  auto mine = ranges_.begin();
  auto its = other.ranges_.begin();
  while (mine != ranges_.end() && its != other.ranges_.end()) {
    const int32_t last = std::min(mine->second, its->second);
    size += std::max(0, last - std::max(mine->first, its->first) + 1);
    if (mine->second == last) ++mine;
    if (its->second == last) ++its;
  }
  return size;
}

int32_t IndexSet::first_missing(int32_t from) const {
  const auto after = ranges_.upper_bound(from);
  if (after == ranges_.begin()) return from;
  return std::max(from, std::prev(after)->second + 1);
}

}  // namespace shoal::controllers
