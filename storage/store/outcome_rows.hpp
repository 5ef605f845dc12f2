#pragma once
// The storage format of outcomes (docs/internals/formats.md). A row contains the outcomes of
// outcomes_per_row consecutive sequence numbers of one origin, so that a transaction costs a few
// bytes and not a row of its own. Each origin has a fixed number of rows, which are reused in turn;
// outdated outcomes are removed when a row is written. Pure.

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "storage/store/outcome.hpp"

namespace shoal::store {

inline constexpr uint64_t outcomes_per_row = 64;

struct RememberedOutcome {
  uint64_t instance = 0;
  OriginSequence sequence;
  Outcome outcome;
};

// Appends the stored form of an outcome. The state hash uses the same bytes.
void put_outcome(std::string& out, const RememberedOutcome& one);

// `outcome/ORIGIN`, 0x00, and the row's number as 8 bytes, big-endian.
std::string outcome_row_key(std::string_view origin, OriginSequence sequence);
// The common prefix of the keys of all rows of an origin.
std::string outcome_rows_prefix(std::string_view origin);
// The origin's name in such a key. Empty if it is not such a key.
std::string_view origin_of_row(std::string_view row_key);

// Returns false if the row is damaged.
bool read_outcomes(std::string_view row, const std::function<void(const RememberedOutcome&)>& take);

// Returns the row with `news` added, which must belong to this row; their order does not matter.
// Older outcomes stay only if they have the newest instance and belong to the current use of the
// row. Returns nothing if the row is damaged.
std::optional<std::string> update_outcomes(std::string_view row,
                                           std::span<const RememberedOutcome> news);

}  // namespace shoal::store
