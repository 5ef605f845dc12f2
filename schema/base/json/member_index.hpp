#pragma once
// MemberIndex: finds members of a JSON object by name, in logarithmic time also for large objects.
// The object must outlive the index and must not change.

#include <algorithm>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::json {

class MemberIndex {
 public:
  // `value` may be null or not an object. Then nothing is found.
  explicit MemberIndex(const Value* value) : value_(value && value->is_object() ? value : nullptr) {
    if (!value_ || value_->members().size() <= linear_max) return;
    for (const Member& member : value_->members()) sorted_.push_back(&member);
    std::ranges::sort(sorted_, {}, &Member::key);
  }

  const Value* find(std::string_view key) const {
    if (!value_ || sorted_.empty()) return value_ ? value_->find(key) : nullptr;
    const auto at = std::ranges::lower_bound(
        sorted_, key, {}, [](const Member* m) -> std::string_view { return m->key; });
    return at != sorted_.end() && (*at)->key == key ? &(*at)->value : nullptr;
  }

 private:
  static constexpr size_t linear_max = 16;
  const Value* value_;
  std::vector<const Member*> sorted_;
};

}  // namespace shoal::json
