#pragma once
// The keys and values of the log database (docs/internals/formats.md). Pure.

#include <optional>
#include <string>
#include <string_view>

#include "storage/raft/types.hpp"

namespace shoal::log {

namespace meta_key {
// 8 bytes: the member's id, which never changes.
inline constexpr std::string_view member = "member";
inline constexpr std::string_view hard_state = "hard_state";  // raft::HardState
inline constexpr std::string_view first = "first";  // the index of the first entry that is kept
inline constexpr std::string_view start = "start";  // SnapshotMeta as of that index - 1
// The SnapshotMeta of a snapshot whose installation has begun. It is not deleted afterwards, but
// ignored.
inline constexpr std::string_view expected = "expected";
}  // namespace meta_key

std::string entry_key(LogIndex index);  // 8 bytes, big-endian
std::optional<LogIndex> parse_entry_key(std::string_view key);

// Format: term (u64), kind (u8), checksum (u64) over index, term, kind and payload, then the
// payload. Integers are little-endian.
Bytes print_entry(const raft::Entry& entry);
std::optional<raft::Entry> parse_entry(LogIndex index, std::string_view value);

Bytes print_numbers(std::initializer_list<uint64_t> numbers);
// Returns nothing unless there are exactly `count` numbers.
std::optional<std::vector<uint64_t>> parse_numbers(std::string_view value, size_t count);

}  // namespace shoal::log
