#include "node/operations/chaos/actors/actor_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "schema/base/text.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t compared_bytes_max = 64;

// Levenshtein's distance.
size_t edits_between(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (const char letter : a) {
    size_t diagonal = row[0]++;
    for (size_t i = 1; i < row.size(); ++i) {
      const size_t replaced = diagonal + (letter != b[i - 1]);
      diagonal = std::exchange(row[i], std::min({replaced, row[i] + 1, row[i - 1] + 1}));
    }
  }
  return row.back();
}

Status check_message_type(const char* field, const std::string& type,
                          std::span<const std::string_view> known) {
  if (type.empty() || std::ranges::count(known, type) > 0) return {};
  const std::string written = type.substr(0, compared_bytes_max);
  const auto edits = [&](std::string_view name) {
    return edits_between(to_lower(written), to_lower(std::string(name)));
  };
  const auto closest = std::ranges::min_element(known, {}, edits);
  const bool similar = closest != known.end() && 2 * edits(*closest) <= written.size();
  return refuse_field(
      field, fmt::format("there is no type of message \"{}\"; {}", written,
                         similar ? fmt::format("did you mean {}?", *closest)
                                 : "`shoal trace` shows the types that an actor receives"));
}

}  // namespace

Status check_message_types(const live::FaultSpec& spec, std::span<const std::string_view> known) {
  SHOAL_TRY(check_message_type("spec.message", spec.message, known));
  if (!spec.moment) return {};
  return check_message_type("spec.moment.handling", spec.moment->handling, known);
}

}  // namespace shoal::chaos
