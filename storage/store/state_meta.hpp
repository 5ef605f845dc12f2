#pragma once
// The keys of the state database's family `meta`, and the format of the snapshot head stored there.
// Pure.

#include <optional>
#include <string_view>

#include "storage/store/state_store.hpp"

namespace shoal::store {

namespace meta_key {
// SnapshotHead: the last entry that the state contains.
inline constexpr std::string_view applied = "applied";
// SnapshotHead: an import has begun but not finished.
inline constexpr std::string_view importing = "importing";
}  // namespace meta_key

Bytes print_head(const SnapshotHead& head);
std::optional<SnapshotHead> parse_head(std::string_view value);

// Returns the head of a database. Nothing if the database is empty or an import was interrupted.
[[nodiscard]] Result<std::optional<SnapshotHead>> read_head(const engine::Reader& reader);

}  // namespace shoal::store
