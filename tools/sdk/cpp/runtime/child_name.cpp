#include "tools/sdk/cpp/runtime/child_name.hpp"

#include <algorithm>

#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::sdk {

std::string child_name(std::string_view text) {
  constexpr size_t size_max = 52;  // for CronJobs and StatefulSets
  constexpr size_t hash_size = 10;
  if (text.size() <= size_max && schema::check_dns1035_label(text).empty())
    return std::string(text);
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  std::string stem = to_lower(text);
  std::ranges::replace_if(stem, [&](char c) { return !is_letter(c) && (c < '0' || c > '9'); }, '-');
  if (stem.empty() || !is_letter(stem.front())) stem.insert(0, "x");
  return stem.substr(0, size_max - hash_size - 1) + "-" + sha256_hex(text).substr(0, hash_size);
}

}  // namespace shoal::sdk
